"""Builds the programs of this folder in the test's own."""
import re
import subprocess
import sys
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[1] / "checkpoints"))
from checkpoint_case import MPI, STOPLINE, Case, job  # noqa: E402

__all__ = ["MPI", "SOURCES", "STOPLINE", "LookingCase", "job", "line"]
SOURCES = Path(__file__).resolve().parent / "programs"


def line(marker: str, source: str) -> str:
    lines = (SOURCES / source).read_text().splitlines()
    return f"{source}:{next(i for i, text in enumerate(lines, 1) if re.search(rf'[*!#] {marker}', text))}"


class LookingCase(Case):
    def compile(self, source: str, *options: str) -> str:
        """Returns the program's path."""
        compiler = f"mpif90.{MPI}" if source.endswith(".f90") else f"mpicc.{MPI}"
        name = Path(source).stem
        subprocess.run([compiler, "-g", *options, SOURCES / source, "-o", name], cwd=self.folder, check=True,
                       timeout=120)
        return f"./{name}"
