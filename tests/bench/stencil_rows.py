"""The rows of targets.py for a stencil whose ranks rewrite all their memory in each step."""
import re
from collections.abc import Callable, Iterator
from pathlib import Path
from statistics import median

from process_tree import own_usage
from real_sizes import Row
from runs import run, script, spread

SOURCE = Path(__file__).resolve().parent / "targets/stencil.f90"
LAST = next(number for number, text in enumerate(SOURCE.read_text().splitlines(), 1) if "! LAST" in text)


def job(cells: int, *arguments: int) -> tuple[object, ...]:
    program = Path(f"stencil{cells}").absolute()
    if not program.exists():
        run("mpifort", "-g", "-O2", "-cpp", f"-DCELLS={cells}", SOURCE, "-o", program)
    return "mpirun", "--oversubscribe", "-n", 2, program, *arguments


def times_of(stopline: Path, rest: float, verbs: dict[str, str], command: tuple[object, ...],
             on_line: Callable[[str], None] | None = None) -> dict[str, float]:
    """The job first rests at its end. The first verb of each entry is timed, and the others lead to the next."""
    timed = "; ".join(f"{one.split('; ')[0]}; echo; {'; '.join(one.split('; ')[1:] or ['echo'])}"
                      for one in verbs.values())
    result = script(stopline, f"break stencil.f90:{LAST}; run; wait; focus 0; sleep {rest:.1f}; {timed}",
                    *command, on_line=on_line)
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
                for name, seconds in times_of(stopline, rest, verbs, job(200, 60)).items():
                    ratios.setdefault(f"{name}, {when}", []).append(seconds / plain)
    for name, column in ratios.items():
        yield f"Stencil: {name} / plain", median(column), f"plain {median(plains):.2f} s; {spread(column)}"


def rollbacks(stopline: Path, rounds: int) -> Iterator[Row]:
    """A rollback replays the steps since the last checkpoint. More checkpoints slow the job down instead."""
    steps, command = 60, job(200, 60)
    columns: dict[str, list[float]] = {}
    plains = []
    for _ in range(rounds):
        plains.append(plain := run(*command).wall)
        for when, rest, options in (("at once", 0, ()), ("after a rest", plain, ()),
                                    ("a checkpoint every 16 steps", 0, ("--checkpoint-interval", "64events"))):
            result = script(stopline, f"break stencil.f90:{LAST}; run; wait; echo; sleep {rest:.1f}; checkpoints; "
                            "focus 0; rollback; echo", *options, *command)
            start = min(map(int, re.findall(r"checkpoints at events[^;]* (\d+);", result.text())))
            for name, figure in (("rollback / plain", result.between("rollback")[0] / plain),
                                 ("share of the steps that it replays", 1 - (start - 2) / (4 * steps)),
                                 ("debugging run / plain", result.between("run")[0] / plain)):
                columns.setdefault(f"{name}, {when}", []).append(figure)
    for name, column in columns.items():
        yield (f"Stencil: {name}", median(column),
               f"plain {median(plains):.2f} s; " + " ".join(f"{one:.2f}" for one in column))


def long_run(stopline: Path, rounds: int) -> Row:
    """The job runs long enough for periodic and interim checkpoints. The time includes the start of the debugger."""
    command = job(200, 800)
    ratios, plains, counts = [], [], []
    for _ in range(rounds):
        plains.append(run(*command).wall)
        result = script(stopline, f"break stencil.f90:{LAST}; run; wait; echo; checkpoints 0", *command)
        ratios.append(result.between("run")[0] / plains[-1])
        counts.append(len(result.find(r"at events ([\d ]+)")[1].split()))
    return ("Stencil of 800 steps: debugging run / plain", median(ratios),
            f"plain {median(plains):.1f} s; {median(counts)} checkpoints; " + " ".join(f"{one:.2f}" for one in ratios))


def all_searches(cells: int, steps: int) -> dict[str, str]:
    """The first ones end in the last step, and the others cover the whole run."""
    in_loop = f"stencil.f90:{LAST - 2}"
    return {"reverse-next": "reverse-next", "reverse-step": "reverse-step; present; watch change",
            "reverse-continue": "reverse-continue; delete all", "reverse-finish": "reverse-finish; present",
            **searches(cells), "rollback": "rollback; present",
            "goto-output": f'goto-output " {steps} " rank 0; present',
            "values": f"values total at {in_loop}", "when": f"when step == {steps} at {in_loop}; present",
            "verify all": "verify all"}


def scaling(stopline: Path) -> Iterator[Row]:
    """Each job rests for as long as it ran. The memory is the most that is in use after any search."""
    def measure(cells: int, steps: int) -> dict[str, float]:
        plain = run(*job(cells, steps)).wall
        memory: list[int] = []
        times = times_of(stopline, plain, all_searches(cells, steps), job(cells, steps),
                         lambda text: memory.append(own_usage()[1]) if text.startswith("> echo") else None)
        times |= times_of(stopline, plain, {"first-nan": "first-nan"}, job(cells, steps, steps))
        return {"plain run": plain, **times, "memory": max(memory) / 1e6}

    base = measure(93, 60)
    for factor, figures in ("cells", measure(200, 60)), ("steps", measure(93, 600)):
        for name, figure in figures.items():
            yield (f"Ten times the {factor}: {name}", figure / base[name],
                   f"{figure:.2f} / {base[name]:.2f} {'MB' if name == 'memory' else 's'}")
