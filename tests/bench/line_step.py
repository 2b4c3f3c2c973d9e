#!/usr/bin/env python3
"""Compares a step over a Fortran array statement with running to the next line."""
import argparse
import os
import tempfile
from pathlib import Path
from statistics import median

from runs import run, script, spread

SOURCE = Path(__file__).resolve().parents[1] / "e2e/line_steps/programs/array.f90"


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("stopline", type=lambda text: Path(text).resolve(), help="such as build/release/bin/stopline")
    parser.add_argument("--repeat", type=int, default=5, help="the number of pairs")
    options = parser.parse_args()
    first = next(number for number, text in enumerate(SOURCE.read_text().splitlines(), 1) if "FIRST" in text)

    def seconds(verb: str, side: int) -> float:
        verbs = f"tbreak {SOURCE.name}:{first}; run; wait; {verb}; wait; expect where 0 {SOURCE.name}:{first + 1}; echo"
        return script(options.stopline, verbs, "-n", 1, "./array", side).between(verb)[0]

    with tempfile.TemporaryDirectory() as folder:
        os.chdir(folder)
        run("mpif90", "-g", SOURCE, "-o", "array")
        for side in (80, 3000):
            pairs = [(seconds("next", side), seconds(f"runto {SOURCE.name}:{first + 1}", side))
                     for _ in range(options.repeat)]
            ratios = [step / floor for step, floor in pairs]
            print(f"{side * side:9} elements: step / run to the next line {median(ratios):.2f}; "
                  f"step {median(step for step, _ in pairs):.3f} s; {spread(ratios)}", flush=True)


if __name__ == "__main__":
    main()
