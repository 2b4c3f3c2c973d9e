#!/usr/bin/env python3
"""Measures the time that `stopline do` adds to a verb, against the target of 50 ms.

  served_verbs.py STOPLINE mpirun -n 2 ./app args

The same run performs the verb many times in one request, and once in each of many commands.
"""
import os
import statistics
import subprocess
import sys
import tempfile
import time

REPEATS = 50


def timed(*arguments: str) -> float:
    begin = time.monotonic()
    subprocess.run([sys.argv[1], *arguments], stdout=subprocess.PIPE, check=True, timeout=300)
    return 1000 * (time.monotonic() - begin)


def main() -> None:
    if len(sys.argv) < 3:
        sys.exit(__doc__)
    with tempfile.TemporaryDirectory() as os.environ["STOPLINE_RUNS"]:
        timed("serve", *sys.argv[2:])
        try:
            timed("do", "break main", "run", "wait", "print 1")
            for verb in ("ranks", "print 1"):
                alone = statistics.median(timed("do", verb) for _ in range(REPEATS))
                own = max(0, timed("do", "--all", *[verb] * (REPEATS + 1)) - alone) / REPEATS
                print(f"{verb}: the verb takes {own:.1f} ms, and do adds {alone - own:.1f} ms (target 50 ms)")
            print(f"--version takes {statistics.median(timed('--version') for _ in range(REPEATS)):.1f} ms")
        finally:
            timed("do", "quit")


if __name__ == "__main__":
    main()
