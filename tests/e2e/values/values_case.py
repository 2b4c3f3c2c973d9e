"""Builds the programs of this folder, and returns Stopline's replies as JSON."""
import json
import re
import subprocess
import sys
from collections.abc import Iterable
from pathlib import Path
from typing import Any

sys.path.append(str(Path(__file__).resolve().parents[1] / "checkpoints"))
from checkpoint_case import MPI, NO_RERUN, PATIENCE, Case, job  # noqa: E402

PROGRAMS = Path(__file__).resolve().parent / "programs"
Reply = dict[str, Any]
_COMPILERS = {".c": "mpicc", ".cpp": "mpicxx", ".f90": "mpifort"}


def line_of(marker: str, source: str) -> int:
    lines = (PROGRAMS / source).read_text().splitlines()
    return next(number for number, text in enumerate(lines, 1) if re.search(rf"[*!/] {marker}\b", text))


def at(marker: str, source: str) -> str:
    return f"{source}:{line_of(marker, source)}"


class ValuesCase(Case):
    maxDiff = None

    def build(self, source: str, *options: str) -> Path:
        program = self.gates / "program"
        subprocess.run([f"{_COMPILERS[Path(source).suffix]}.{MPI}", "-g", "-DOMPI_SKIP_MPICXX", PROGRAMS / source,
                        "-o", program, *options], cwd=self.gates, check=True, timeout=PATIENCE)
        return program

    def plain_output(self, program: Path, ranks: int) -> str:
        return subprocess.run(list(map(str, job(program, ranks=ranks))), cwd=self.folder, check=True, text=True,
                              stdout=subprocess.PIPE, timeout=PATIENCE).stdout

    def replies(self, verbs: Iterable[str], program: Path, ranks: int) -> dict[str, Reply]:
        """The last reply to each command. A command that begins with a dash may fail."""
        output = self.script("; ".join(verbs), "--json", *NO_RERUN, *job(program, ranks=ranks))
        found = (json.loads(one) for one in output.splitlines() if one.startswith("{"))
        return {reply["command"].lstrip("-"): reply for reply in found}

    def data(self, reply: Reply) -> Any:
        self.assertNotIn("error", reply)
        return reply["data"]

    def printed(self, reply: Reply) -> list[str]:
        """The values of `print`, in the order of the ranks."""
        return [one.get("value", one) for one in self.data(reply)["values"]]

    def rows(self, reply: Reply) -> dict[str, str]:
        """The values of `locals` or `parts` on the first rank, by name."""
        return {one["name"]: one["value"] for one in self.data(reply)["ranks"][0]["variables"]}

    def visited(self, reply: Reply) -> list[list[str]]:
        """The values of `values` at a line, for each rank."""
        return [[one.get("value", one) for one in rank["values"]] for rank in self.data(reply)["visits"]]
