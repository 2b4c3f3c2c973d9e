"""Builds the programs of this folder, and runs one debugging story on them."""
import re
import subprocess
import sys
from collections.abc import Callable
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[1] / "foreign"))
import foreign_case  # noqa: E402
import checkpoint_case  # noqa: E402
from foreign_case import FINISH, LIBRARY, MPI, job  # noqa: E402

PROGRAMS = Path(__file__).resolve().parent / "programs"
NO_RERUN = ("--rewind", "checkpoint")
__all__ = ["FINISH", "LIBRARY", "NO_RERUN", "PROGRAMS", "Case", "job", "line"]


def line(marker: str, source: str = "sums.c") -> str:
    lines = (PROGRAMS / source).read_text().splitlines()
    return f"{source}:{next(i for i, text in enumerate(lines, 1) if re.search(rf'[*!#] {marker}', text))}"


class Case(foreign_case.Case):
    def build(self, output: str, source: str, *options: object, compiler: str = f"mpicc.{MPI}") -> None:
        subprocess.run([compiler, "-g", PROGRAMS / source, "-o", output, "-L.", f"-Wl,-rpath,{self.folder}",
                        *map(str, options)], cwd=self.folder, check=True, timeout=120)

    def stopline(self, *arguments: object, code: int | None = 0, meanwhile: Callable[[], None] | None = None) -> str:
        if meanwhile:
            return checkpoint_case.Case.stopline(self, *arguments, code=code, meanwhile=meanwhile)
        return super().stopline(*arguments, code=code)

    def write_script(self, name: str, text: str) -> None:
        (self.folder / name).write_text(f"#!/bin/sh\n{text}\n")
        (self.folder / name).chmod(0o755)

    def debug(self, *command: object, ranks: int = 2) -> str:
        """Stops sums.c, goes back to a call and to a line, and lets it finish."""
        output = self.script(
            f"break {line('PRINT')}; run; wait; expect print total = {6 * ranks}; checkpoints 0; delete all; "
            "point 0 5 before; stopline past; go; expect print step rank 0 = 1; "
            f"expect print total rank 0 = {ranks}; focus 0; reverse-next; reverse-next; "
            f"expect where 0 {line('VALUE')}; ranks; "
            f"present; {FINISH}", *NO_RERUN, *command)
        self.assertEqual(self.results(output), [f"rank {rank} of {ranks}, total {6 * ranks}" for rank in range(ranks)])
        self.assertNotRegex(output, "may differ|warning|not traced|not recorded")
        return output

    def expect_mismatch(self, *command: object) -> None:
        """`command` runs sums.c with the argument "mismatch"."""
        output = self.stopline("check", *command, code=1)
        self.assertRegex(output, "error: .*MPI_INT.*MPI_FLOAT|error: .*MPI_FLOAT.*MPI_INT")
        self.assertIn(line("RECEIVE"), output)
