#!/usr/bin/env python3
"""Prints the time of a job's debugging run with one build of Stopline, divided by that with another."""
import argparse
from statistics import median

from runs import median_interval, script


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--pairs", type=int, default=9)
    parser.add_argument("old", help="the program stopline of the first build")
    parser.add_argument("new")
    parser.add_argument("job", nargs=argparse.REMAINDER, help="such as: mpirun -n 2 cg.A.x")
    options = parser.parse_args()
    ratios, processor = [], []
    for pair in range(options.pairs):
        builds = (options.old, options.new) if pair % 2 == 0 else (options.new, options.old)
        runs = {build: script(build, "run; wait exited; output", *options.job) for build in builds}
        ratios.append(runs[options.new].own_time() / runs[options.old].own_time())
        processor.append(runs[options.new].cpu / runs[options.old].cpu)
    for name, values in ("the job's own time", ratios), ("processor time", processor):
        lower, upper = median_interval(values)
        print(f"{name}, new / old: {median(values):.3f}; {len(values)} pairs, interval {lower:.3f} to {upper:.3f}")


if __name__ == "__main__":
    main()
