"""Builds the programs of this folder, and runs them with and without Stopline."""
import re
import subprocess
import sys
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[1] / "checkpoints"))
import checkpoint_case  # noqa: E402
from checkpoint_case import MPI, STOPLINE, job  # noqa: E402

PROGRAMS = Path(__file__).resolve().parent / "programs"
LIBRARY = ("-shared", "-fPIC")
FINISH = "focus all; delete all; continue; wait exited; expect state all exited with code 0; output"
__all__ = ["FINISH", "LIBRARY", "MPI", "PROGRAMS", "Case", "job", "line"]


def line(source: str, marker: str) -> str:
    lines = (PROGRAMS / source).read_text().splitlines()
    return f"{source}:{next(i for i, text in enumerate(lines, 1) if re.search(rf'[*!] {marker}', text))}"


class Case(checkpoint_case.Case):
    prefix: tuple[object, ...] = ()  # a command that starts the launcher or Stopline

    def build(self, output: str, source: str, *options: object, compiler: str = f"mpicc.{MPI}") -> None:
        subprocess.run([compiler, "-g", "-Wall", PROGRAMS / source, "-o", output, "-L.", f"-Wl,-rpath,{self.folder}",
                        *map(str, options)], cwd=self.folder, check=True, timeout=120)

    def call(self, *command: object, code: int | None = 0) -> str:
        done = subprocess.run(list(map(str, (*self.prefix, *command))), cwd=self.folder, env=self.environment,
                              text=True, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
                              timeout=240)
        if code is not None:
            self.assertEqual(done.returncode, code, f"{command}\n{done.stdout}")
        return done.stdout

    def stopline(self, *arguments: object, code: int | None = 0, meanwhile: object = None) -> str:
        return self.call(STOPLINE, *arguments, code=code)

    def results(self, output: str) -> list[str]:
        """The programs print their results after "result: "."""
        return sorted(re.findall(r"result: (.*)", output))

    def calls_of_rank_0(self) -> list[str]:
        """The names and places of the calls in run.stopline."""
        events = self.script("open run.stopline; events 0")
        return [" ".join(call) for call in re.findall(r"begin +(MPI_\w+).* (\S+:\d+)", events)]
