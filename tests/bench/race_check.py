#!/usr/bin/env python3
"""Times `stopline check --threads` beside Archer on one rank of any program. See resources/docs/performance.md.

  OMP_NUM_THREADS=2 race_check.py STOPLINE ./app-with-tsan ./app args

The first program is built with `clang -fopenmp -fsanitize=thread`. The search alone is the time of `check-threads`.
"""
import argparse
import statistics

import runs


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawTextHelpFormatter)
    parser.add_argument("--repeat", type=int, default=1)
    parser.add_argument("--archer", default="libarcher.so", help="the path of Archer's library")
    parser.add_argument("stopline")
    parser.add_argument("sanitized")
    parser.add_argument("program", nargs=argparse.PARSER)
    options = parser.parse_args()
    launcher = ("mpirun", "-n", 1, "--bind-to", "none")
    job = (*launcher, *options.program)
    archer = ("env", "TSAN_OPTIONS=ignore_noninstrumented_modules=1", f"OMP_TOOL_LIBRARIES={options.archer}")
    times: dict[str, list[float]] = {"plain": [], "Archer": [], "check --threads": [], "search alone": []}
    for _ in range(options.repeat):
        times["plain"].append(runs.run(*job).wall)
        times["Archer"].append(runs.run(*launcher, *archer, options.sanitized, *options.program[1:]).wall)
        checked = runs.run(options.stopline, "check", "--threads", *job)
        times["check --threads"].append(checked.wall)
        times["search alone"] += runs.script(options.stopline, "run; wait exited; check-threads; echo",
                                             *job).between("check-threads")
    medians = {name: statistics.median(seconds) for name, seconds in times.items()}
    for name, seconds in medians.items():
        print(f"{name}: {seconds:.2f} s, {seconds / medians['plain']:.1f} times the plain run, "
              f"{seconds / medians['Archer']:.2f} of Archer")
    print(checked.lines[-1][1], end="")


if __name__ == "__main__":
    main()
