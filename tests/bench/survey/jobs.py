"""The jobs of the survey. A TOML file with the fields of Job describes any other one."""
import subprocess
import tomllib
from dataclasses import dataclass
from pathlib import Path

ROD = Path(__file__).resolve().parent / "rod.c"
# The ranks, the time steps, and the cells of each rank.
SIZES = {"small": (2, 50, 1000), "many-ranks": (32, 50, 1000), "large-arrays": (2, 50, 8_000_000),
         "long-run": (2, 300_000, 1000)}


@dataclass(frozen=True)
class Job:
    name: str
    ranks: int
    program: list[str]  # The arguments follow it.
    steps: int
    loop: str  # FILE:LINE of a call in the time loop. The next three lines make no MPI call.
    function: str  # That line calls it.
    inner: str  # FILE:LINE of a statement in a loop of that function.
    # These are expressions at the line `loop`.
    counter: str
    scalar: str
    element: str
    array: str
    structure: str
    printed: str  # Rank 0 prints this text in an early time step.

    @property
    def stop(self) -> int:
        """The tour begins in this time step."""
        return self.steps * 4 // 5

    @property
    def file(self) -> str:
        return self.loop.split(":")[0]

    def command(self, *prefix: str) -> list[str]:
        return ["mpirun", "--oversubscribe", "-n", str(self.ranks), *prefix, *self.program]


def _place(marker: str) -> str:
    return f"rod.c:{next(i for i, text in enumerate(ROD.read_text().splitlines(), 1) if marker in text)}"


def job_named(name: str, folder: Path) -> Job:
    """A built-in job is compiled in the folder."""
    if name not in SIZES:
        return Job(name=Path(name).stem, **tomllib.loads(Path(name).read_text()))
    ranks, steps, cells = SIZES[name]
    subprocess.run(["mpicc", "-g", ROD, "-o", folder / "rod"], check=True)
    return Job(name=name, ranks=ranks, program=[str(folder / "rod"), str(steps), str(cells)], steps=steps,
               loop=_place("LOOP"), function="sweep", inner=_place("INNER"), counter="step", scalar="residual",
               element="rod.now[5]", array=f"rod.now[0:{cells + 2}]", structure="rod", printed="residual")
