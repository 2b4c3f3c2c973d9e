#!/usr/bin/env python3
"""The wall time of `stopline check` against that of the plain job, in alternating runs.

  measure.py STOPLINE mpirun -n 4 ./app
"""
import argparse
import statistics
import subprocess
import time


def seconds(*command: str) -> float:
    begin = time.monotonic()
    subprocess.run(command, stdin=subprocess.DEVNULL, capture_output=True, check=True)
    return time.monotonic() - begin


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawTextHelpFormatter)
    parser.add_argument("--repeat", type=int, default=3)
    parser.add_argument("stopline")
    parser.add_argument("job", nargs=argparse.REMAINDER)
    options = parser.parse_args()
    pairs = [(seconds(*options.job), seconds(options.stopline, "check", *options.job)) for _ in range(options.repeat)]
    plain, checked = (statistics.median(times) for times in zip(*pairs))
    print(f"plain {plain:.2f} s, check {checked:.2f} s, ratio {checked / plain:.2f}")


if __name__ == "__main__":
    main()
