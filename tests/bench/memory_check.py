#!/usr/bin/env python3
"""Times `stopline check --memory` beside valgrind's memcheck on any job. See resources/docs/performance.md.

  memory_check.py STOPLINE -n 2 ./app args

Both tools run the whole job. The search alone is the time of `check-memory` after a debugging run.
"""
import argparse
import statistics

import runs


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawTextHelpFormatter)
    parser.add_argument("--repeat", type=int, default=1)
    parser.add_argument("--launcher", default="mpirun")
    parser.add_argument("--origins", action="store_true", help="let memcheck name the allocations of unset values too")
    parser.add_argument("-n", dest="ranks", default="2")
    parser.add_argument("stopline")
    parser.add_argument("program", nargs=argparse.PARSER)
    options = parser.parse_args()
    launcher = (options.launcher, "-n", options.ranks)
    job = (*launcher, *options.program)
    memcheck = ("valgrind", "-q", "--log-file=/dev/null", f"--track-origins={'yes' if options.origins else 'no'}")
    times: dict[str, list[float]] = {"plain": [], "memcheck": [], "check --memory": [], "search alone": []}
    for _ in range(options.repeat):
        times["plain"].append(runs.run(*job).wall)
        times["memcheck"].append(runs.run(*launcher, *memcheck, *options.program).wall)
        checked = runs.run(options.stopline, "check", "--memory", *job, codes=(0, 1))
        checked.find("has covered the whole history of ranks? [-,0-9]+( [(].*[)])?[.]$")
        times["check --memory"].append(checked.wall)
        times["search alone"] += runs.script(options.stopline, "run; wait exited; check-memory; echo",
                                             *job).between("check-memory")
    medians = {name: statistics.median(seconds) for name, seconds in times.items()}
    for name, seconds in medians.items():
        print(f"{name}: {seconds:.2f} s, {seconds / medians['plain']:.1f} times the plain run, "
              f"{seconds / medians['memcheck']:.2f} of memcheck")
    print(checked.lines[-1][1], end="")


if __name__ == "__main__":
    main()
