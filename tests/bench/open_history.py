#!/usr/bin/env python3
"""Measures moves in an opened long history.

The first move is compared with the time that the job took from the set to that place (target: 1.3). A move to the next
time step, one to the step before, and a further rank are compared with the first move (target: 0.1).
"""
import argparse
import os
import re
import tempfile
from pathlib import Path
from statistics import median

from runs import run, spread

STEPS = Path(__file__).resolve().parents[1] / "e2e/history/programs/steps.c"
EVENTS_OF_STEP = 4


def move_to(step: int) -> list[str]:
    return [f"point 0 {3 + EVENTS_OF_STEP * step} before", "go nearest", "echo"]


def measure(stopline: Path, ranks: int, steps: int, options: list[str]) -> list[float]:
    """The history has only its first set, and all steps take equally long."""
    recorded = run(stopline, "record", "--history", "1T", "--checkpoint-interval", "100h", "-o", "run.stopline",
                   "mpirun", "-n", ranks, "./steps", f"steps={steps}", *options)
    begin, end = map(float, re.findall(r"reaches from ([\d.]+)s to ([\d.]+)s", recorded.text())[-1])
    step = steps * 3 // 4
    further = f"print step rank {ranks - 1}"
    verbs = [*move_to(step), *move_to(step + 1), *move_to(step - 1), further, "echo"]
    Path("script").write_text("".join(f"{verb}\n" for verb in verbs))
    session = run(stopline, "--wait", 3600, "--batch", "script", "--verbose", "--yes", "open", "run.stopline")
    session.find(rf"step = {step - 1}$")
    if len(re.findall("Replaying all ranks", session.text())) != 1:
        print("a nearby move or the further rank has replayed the interval again")
    first, later, earlier = session.between("go nearest")
    live = (end - begin) * step / steps
    print(f"live {live:.1f} s, first move {first:.1f} s")
    return [first / live, later / first, earlier / first, session.between(further)[0] / first]


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--pairs", type=int, default=5)
    parser.add_argument("--ranks", type=int, default=2, help="above 8, the further rank has to be restored")
    parser.add_argument("--steps", type=int, default=3000)
    parser.add_argument("--option", action="append", default=[], help="for steps.c; the default is mb=16 and ms=0")
    parser.add_argument("bin", type=Path, help="the folder of stopline")
    options = parser.parse_args()
    stopline = options.bin.resolve() / "stopline"
    rows = []
    for _ in range(options.pairs):
        with tempfile.TemporaryDirectory() as folder:
            os.chdir(folder)
            run("mpicc", "-g", "-O2", "-fopenmp", STEPS, "-o", "steps")
            rows.append(measure(stopline, options.ranks, options.steps, options.option or ["mb=16", "ms=0"]))
    names = ("a move over the live time from its set", "the next step over the first move",
             "the step before over the first move", "a further rank over the first move")
    for name, ratios in zip(names, zip(*rows)):
        print(f"{name}: {median(ratios):.2f}; {spread(list(ratios))}")


if __name__ == "__main__":
    main()
