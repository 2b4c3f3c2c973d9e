"""The rows of targets.py for large programs, imports of Python, and fine-grained threads."""
import os
import shutil
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path
from statistics import median

from process_tree import own_usage, processor_time
from runs import run, script, spread

HERE = Path(__file__).resolve().parent
DEMO = HERE.parents[1] / "resources/demo/nan_through_halo.c"
COPIES = 250
Row = tuple[str, float, str]  # its name, ratio and details


@dataclass
class Stage:
    wall: float
    cpu: float
    memory: int


def link_programs() -> None:
    """The demo alone, and with unused units of 350 MB."""
    run("g++", "-g", "-O1", "-fno-weak", "-w", "-c", HERE / "targets/large_unit.cpp", "-o", "unit.o")
    run("objcopy", "-G", "nothing", "-R", ".group", "unit.o")
    copies = [f"copy{number}.o" for number in range(COPIES)]
    for name in copies:
        os.link("unit.o", name)
    run("mpicc", "-g", "-c", DEMO, "-o", "program.o")
    run("mpicxx", "program.o", "-o", "small")
    run("mpicxx", "-fuse-ld=gold", *copies, "program.o", "-o", "large",
        "-Wl,--unresolved-symbols=ignore-all,--build-id")


def stages_of(stopline: Path, program: str) -> dict[str, Stage]:
    """The script rests after each stage, so that its usage is read before the next one begins."""
    last = next(number for number, text in enumerate(DEMO.read_text().splitlines(), 1) if "printf(" in text)
    verbs = {"start": f"break {DEMO.name}:{last}; run; wait", "rollback": "rollback", "reverse-next": "reverse-next",
             "sources": "sources"}
    usage = [(0.0, 0)]
    result = script(stopline, "; ".join(f"{one}; print rank; echo; sleep 1" for one in verbs.values()),
                    "mpirun", "--oversubscribe", "-n", 4, program,
                    on_line=lambda text: usage.append(own_usage()) if text.startswith("> echo") else None)
    return {name: Stage(result.between(one.split("; ")[0])[0], after[0] - before[0], after[1])
            for (name, one), before, after in zip(verbs.items(), usage, usage[1:])}


def large_program(stopline: Path, rounds: int) -> Iterator[Row]:
    link_programs()
    os.environ["STOPLINE_INDEX_CACHE"] = cache = os.path.abspath("indexes")
    measured = []
    for _ in range(rounds):
        shutil.rmtree(cache, ignore_errors=True)
        gdb = run("gdb", "-nx", "-batch", "-ex", "break main", "large")
        first, later, small = (stages_of(stopline, program) for program in ("./large", "./large", "./small"))
        plain = Stage(gdb.wall, gdb.cpu, 0)
        measured.append({"first start / plain gdb": (first["start"], plain),
                         "later start / plain gdb": (later["start"], plain),
                         "rollback / small": (later["rollback"], small["rollback"]),
                         "reverse-next / small": (later["reverse-next"], small["reverse-next"]),
                         "sources / plain gdb": (later["sources"], plain),
                         "memory / small": (first["sources"], small["sources"])})
    del os.environ["STOPLINE_INDEX_CACHE"]
    for name in measured[0]:
        pairs = [one[name] for one in measured]
        for unit, field, scale in [("MB", "memory", 1e6)] if "memory" in name else [("s", "wall", 1),
                                                                                    ("CPU s", "cpu", 1)]:
            own, other = ([getattr(pair[side], field) / scale for pair in pairs] for side in (0, 1))
            ratios = [one / two for one, two in zip(own, other)]
            yield f"350 MB: {name}", median(ratios), f"{median(own):.2f} / {median(other):.2f} {unit}; {spread(ratios)}"


def imports(stopline: Path, python: Path, rounds: int) -> Iterator[Row]:
    """The launcher is that of the interpreter's environment."""
    command = python.with_name("mpirun"), "-n", 1, python
    Path("nothing.py").write_text("from mpi4py import MPI\n")
    times = [[processor_time(way) for program in (HERE / "targets/imports.py", "nothing.py")
              for way in (lambda: run(*command, program),
                          lambda: script(stopline, "run; wait exited", *command, program))] for _ in range(rounds + 1)]
    del times[0]  # it fills the caches
    for name, pairs in (("whole job", [(debugged, plain) for plain, debugged, _, _ in times]),
                        ("without the start", [(one[1] - one[3], one[0] - one[2]) for one in times])):
        ratios = [debugged / plain for debugged, plain in pairs]
        debugged, plain = map(median, zip(*pairs))
        details = f"{debugged:.2f} / {plain:.2f} CPU s; {spread(ratios)}"
        yield f"Imports, {name}: debugger / plain", median(ratios), details


def fine_grained(stopline: Path, rounds: int) -> Iterator[Row]:
    run("mpicc", "-g", "-O2", "-fopenmp", HERE / "targets/fine_grained.c", "-o", "fine_grained")
    command = "mpirun", "-x", "OMP_WAIT_POLICY=passive", "-n", 1, "./fine_grained"
    pairs = [(run(stopline, "record", "--data=all", "-o", "run.stopline", *command), run(*command))
             for _ in range(rounds)]
    for kernel, name in ("mutex", "Uncontended mutex"), ("dynamic", "Dynamic chunk"), ("histogram", "Busy atomic"):
        times = [[float(one.find(rf"{kernel} ([\d.]+)")[1]) for one in pair] for pair in pairs]
        ratios = [recorded / plain for recorded, plain in times]
        recorded, plain = map(median, zip(*times))
        yield f"{name}: recorded / plain", median(ratios), f"{recorded:.3f} / {plain:.3f} CPU s; {spread(ratios)}"
