"""The rows of targets.py for a stencil whose ranks rewrite all their memory in each step."""
from collections.abc import Iterator
from pathlib import Path
from statistics import median

from real_sizes import Row
from runs import run, script, spread

SOURCE = Path(__file__).resolve().parent / "targets/stencil.f90"
LAST = next(number for number, text in enumerate(SOURCE.read_text().splitlines(), 1) if "! LAST" in text)


def job(cells: int, *arguments: int) -> tuple[object, ...]:
    program = Path(f"stencil{cells}").absolute()
    if not program.exists():
        run("mpifort", "-g", "-O2", "-cpp", f"-DCELLS={cells}", SOURCE, "-o", program)
    return "mpirun", "--oversubscribe", "-n", 2, program, *arguments


def times_of(stopline: Path, rest: float, verbs: dict[str, str], cells: int, steps: int) -> dict[str, float]:
    """The job first rests at its end. The first verb of each entry is timed, and the others lead to the next."""
    timed = "; ".join(f"{one.split('; ')[0]}; echo; {'; '.join(one.split('; ')[1:] or ['echo'])}"
                      for one in verbs.values())
    result = script(stopline, f"break stencil.f90:{LAST}; run; wait; focus 0; sleep {rest:.1f}; {timed}",
                    *job(cells, steps))
    firsts = [one.split("; ")[0] for one in verbs.values()]
    return {name: result.between(verb)[firsts[:index].count(verb)]
            for index, (name, verb) in enumerate(zip(verbs, firsts))}


def searches(cells: int) -> dict[str, str]:
    return {"first origin": f"origin u({cells // 2},{cells // 2},3)", "next link": "operand 1; present; origin total",
            "into the sum": "operand 1"}


def moves(stopline: Path, rounds: int) -> Iterator[Row]:
    ratios: dict[str, list[float]] = {}
    plains = []
    for _ in range(rounds):
        plains.append(plain := run(*job(200, 60)).wall)
        for when, rest in ("at once", 0), ("after a rest", plain):
            for verbs in {"rollback": "rollback"}, searches(200):
                for name, seconds in times_of(stopline, rest, verbs, 200, 60).items():
                    ratios.setdefault(f"{name}, {when}", []).append(seconds / plain)
    for name, column in ratios.items():
        yield f"Stencil: {name} / plain", median(column), f"plain {median(plains):.2f} s; {spread(column)}"


def scaling(stopline: Path) -> Iterator[Row]:
    """Each job rests for as long as it ran."""
    def measure(cells: int, steps: int) -> dict[str, float]:
        plain = run(*job(cells, steps)).wall
        verbs = {"reverse-next": "reverse-next; present", **searches(cells),
                 "values": f"values total at stencil.f90:{LAST - 2}; present", "rollback": "rollback"}
        return {"plain run": plain, **times_of(stopline, plain, verbs, cells, steps)}

    base = measure(93, 60)
    for factor, times in ("cells", measure(200, 60)), ("steps", measure(93, 600)):
        for name, seconds in times.items():
            yield f"Ten times the {factor}: {name}", seconds / base[name], f"{seconds:.2f} / {base[name]:.2f} s"
