#!/usr/bin/env python3
"""Measures `stopline check --threads` beside Archer on one rank of any program. See resources/docs/performance.md.

  OMP_NUM_THREADS=2 race_check.py STOPLINE ./app-with-tsan ./app args

The first program is built with `clang -fopenmp -fsanitize=thread`. The memory is the peak of the largest process of the
program, plus that of the seeker.
"""
import argparse
import contextlib
import os
import re
import statistics
import time
import uuid
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import runs


def measure(program: str, *command: object) -> tuple[float, float, float]:
    """Wall time, processor time and MiB. It samples the processes, because checkpoints and replays have no parent."""
    mark = f"RACE_CHECK={uuid.uuid4()}"
    ticks: dict[Path, int] = {}
    peaks = {Path(program).resolve().name: 0, "stopline-seeker": 0}
    others = set(Path("/proc").glob("[0-9]*"))
    with ThreadPoolExecutor() as pool:
        run = pool.submit(runs.run, "env", mark, *command)
        while not run.done():
            for process in set(Path("/proc").glob("[0-9]*")) - others:
                with contextlib.suppress(OSError):
                    if process in ticks or mark.encode() in (process / "environ").read_bytes():
                        ticks[process] = sum(map(int, (process / "stat").read_text().rpartition(")")[2].split()[11:13]))
                        name = (process / "exe").readlink().name
                        if name in peaks and (peak := re.search(r"VmHWM:\s*(\d+)", (process / "status").read_text())):
                            peaks[name] = max(peaks[name], int(peak[1]))
            time.sleep(0.03)
    return run.result().wall, sum(ticks.values()) / os.sysconf("SC_CLK_TCK"), sum(peaks.values()) / 1024


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawTextHelpFormatter)
    parser.add_argument("--repeat", type=int, default=1)
    parser.add_argument("--archer", default="libarcher.so", help="the path of Archer's library")
    parser.add_argument("stopline")
    parser.add_argument("sanitized")
    parser.add_argument("program", nargs=argparse.PARSER)
    options = parser.parse_args()
    launcher = ("mpirun", "-n", 1, "--bind-to", "none")
    program, *arguments = options.program
    archer = ("env", "TSAN_OPTIONS=ignore_noninstrumented_modules=1 exitcode=0", f"OMP_TOOL_LIBRARIES={options.archer}")
    rounds = [{"plain": measure(program, *launcher, *options.program),
               "Archer": measure(options.sanitized, *launcher, *archer, options.sanitized, *arguments),
               "check --threads": measure(program, options.stopline, "check", "--threads", *launcher, *options.program)}
              for _ in range(options.repeat)]
    medians = {name: [statistics.median(column) for column in zip(*(one[name] for one in rounds))]
               for name in rounds[0]}
    for name, (wall, cpu, memory) in medians.items():
        print(f"{name}: {wall:.2f} s; processors {cpu:.2f} s, {cpu / medians['Archer'][1]:.2f} of Archer; "
              f"{memory:.0f} MiB, {memory / medians['plain'][2]:.1f} times the rank")


if __name__ == "__main__":
    main()
