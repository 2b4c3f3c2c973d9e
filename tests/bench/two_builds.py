#!/usr/bin/env python3
"""Prints the time of a job's debugging run with one build of Stopline, divided by that with another."""
import argparse
from statistics import median

from runs import script, spread


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--pairs", type=int, default=9)
    parser.add_argument("old", help="the program stopline of the first build")
    parser.add_argument("new")
    parser.add_argument("job", nargs=argparse.REMAINDER, help="such as: mpirun -n 2 cg.A.x")
    options = parser.parse_args()
    ratios = []
    for pair in range(options.pairs):
        builds = (options.old, options.new) if pair % 2 == 0 else (options.new, options.old)
        times = {build: script(build, "run; wait exited; output", *options.job).own_time() for build in builds}
        ratios.append(times[options.new] / times[options.old])
    print(f"new / old: {median(ratios):.3f}; {spread(ratios)}")


if __name__ == "__main__":
    main()
