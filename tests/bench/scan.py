"""The costs of scans, relative to the plain job: scan.py STOPLINE [ROUNDS [THREADS]]. It needs two free cores.

The floors are the same questions about tiny arrays.
"""
import os
import sys
import tempfile
from pathlib import Path
from statistics import median

from runs import run, script, spread
from stencil_rows import LAST, SOURCE

INNER = next(number for number, text in enumerate(SOURCE.read_text().splitlines(), 1) if "v(i,j,k) =" in text)


def times_of(stopline: Path, job: tuple[object, ...], verbs: list[str], prepare: str = "focus all") -> list[float]:
    result = script(stopline, f"break stencil.f90:{LAST}; run; wait; {prepare}; "
                    + "; ".join(f"{one}; echo" for one in verbs), *job)
    return [result.between(one)[verbs[:index].count(one)] for index, one in enumerate(verbs)]


def one_round(stopline: Path, job: tuple[object, ...]) -> dict[str, float]:
    plain = run(*job).wall
    first, again, other = times_of(stopline, job, ["counts stencil.f90", "counts stencil.f90", "counts sweep"])
    steps, *values = times_of(stopline, job, ["time-steps search", *(
        f"values u(3,j,k) at stencil.f90:{INNER} steps {step}" for step in (57, 38, 19))], "focus 0")
    two_cores, = times_of(stopline, job, ["counts sweep rank 0"])
    # The job is as before, and only then do its processes lose a core.
    one_core, = times_of(stopline, job, ["counts sweep rank 0"],
                         f"shell {sys.executable} -B {Path(__file__).resolve()} --confine {os.getpid()}")
    tiny_counts, _, tiny_values = times_of(stopline, ("mpirun", "-n", 2, "./tiny", 60), [
        "counts stencil.f90", "time-steps search", f"values u(3,j,k) at stencil.f90:{INNER} steps 38 rank 0"])
    return {"floor of counts": tiny_counts / plain, "floor of values": tiny_values / plain,
            "plain job, in seconds": plain, "counts of all lines": first / plain, "the same again": again / plain,
            "counts of one function after that": other / plain, "finding the time steps, once": steps / plain,
            "values of the inner line in one step": median(values) / plain,
            "one rank on two cores / one core": two_cores / one_core}


def confine_children(pid: int, core: int) -> None:
    for task in Path(f"/proc/{pid}/task").iterdir():
        for child in map(int, (task / "children").read_text().split()):
            try:
                os.sched_setaffinity(child, {core})
                confine_children(child, core)
            except (ProcessLookupError, FileNotFoundError):
                continue  # it has ended


def main(stopline: str, rounds: str = "5", threads: str = "1") -> None:
    program = Path(stopline).resolve()
    with tempfile.TemporaryDirectory() as folder:
        os.chdir(folder)
        for name, cells in ("stencil", 200), ("tiny", 20):
            run("mpifort", "-g", "-O2", "-cpp", f"-DCELLS={cells}", *["-fopenmp"] * (threads != "1"), SOURCE,
                "-o", name)
        os.environ.update(OMP_NUM_THREADS=threads, OMP_WAIT_POLICY="passive")
        measured = [one_round(program, ("mpirun", "-n", 2, "./stencil", 60)) for _ in range(int(rounds))]
    for name in measured[0]:
        column = [one[name] for one in measured]
        print(f"{name:40} {median(column):6.3f}  {spread(column)}")


if __name__ == "__main__":
    if sys.argv[1] == "--confine":
        confine_children(int(sys.argv[2]), min(os.sched_getaffinity(0)))
    else:
        main(*sys.argv[1:])
