#!/usr/bin/env python3
"""Times `debug-build` at the end of any job against a plain job of that build. See resources/docs/performance.md.

  debug_build.py STOPLINE ./app_debug -n 2 ./app args

The ranks of the plain job must have a processor each, so that its time is that of one rank.
"""
import argparse
import statistics

import runs


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawTextHelpFormatter)
    parser.add_argument("--repeat", type=int, default=3)
    parser.add_argument("-n", dest="ranks", default="2")
    parser.add_argument("stopline")
    parser.add_argument("build")
    parser.add_argument("program", nargs=argparse.PARSER)
    options = parser.parse_args()
    launcher = ("mpirun", "-n", options.ranks)
    plain: list[float] = []
    replay: list[float] = []
    for _ in range(options.repeat):
        plain.append(runs.run(*launcher, options.build, *options.program[1:]).wall)
        run = runs.script(options.stopline, "run; wait exited; debug-build; echo; ranks",
                          "--debug-build", options.build, *launcher, *options.program)
        run.find(r"MPI_Finalize.*\(debug build\)")
        replay += run.between("debug-build")
    ratios = [one / base for one, base in zip(replay, plain)]
    print(f"plain job {statistics.median(plain):.2f} s, debug-build {statistics.median(replay):.2f} s, "
          f"ratio {statistics.median(ratios):.2f} ({runs.spread(ratios)})")
    print(run.find("the debug build has sent .*")[0])


if __name__ == "__main__":
    main()
