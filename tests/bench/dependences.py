#!/usr/bin/env python3
"""Times `explain` for a NaN in step 57 of the 130 MB stencil, and measures the memory and speed of searches.

usage: dependences.py STOPLINE [OPTION...]
"""
import contextlib
import json
import os
import re
import subprocess
import sys
import tempfile
import threading
import time
from pathlib import Path

from explain import timed
from process_tree import descendants, own_usage
from runs import script
from stencil_rows import LAST, job


def seeker_megabytes(*command: str) -> float:
    """The peak of the largest seeker. Checkpoints and replays have a budget of their own."""
    peak, quiet = 0, subprocess.DEVNULL
    with subprocess.Popen(command, stdin=quiet, stdout=quiet, stderr=quiet) as run:
        while run.poll() is None:
            time.sleep(0.2)
            for process in descendants():
                with contextlib.suppress(OSError):
                    status = Path(f"/proc/{process}/status").read_text()
                    peak = max([peak, *map(int, re.findall(r"\AName:\sstopline-seeker.*VmHWM:\s+(\d+)", status, re.S))])
    return peak * 1024 / 1e6


def chain_cost(stopline: str, steps: int, *options: str) -> tuple[float, float]:
    """The seconds of two links, and the megabytes that they add at most, with all replays and snapshots."""
    sizes: list[int] = []
    done = threading.Event()

    def sample() -> None:
        sizes.append(own_usage()[1])
        while not done.wait(0.3):
            sizes.append(own_usage()[1])

    sampler = threading.Thread(target=sample, daemon=True)
    first = "origin u(100,100,3)"
    result = script(stopline, f"break stencil.f90:{LAST}; run; wait; focus 0; {first}; operand 1; echo", *options,
                    *job(200, steps), on_line=lambda text: sampler.start() if first in text else None)
    done.set()
    sampler.join()
    return result.between(first)[0], (max(sizes) - sizes[0]) / 1e6


def main() -> None:
    explain = (str(Path(sys.argv[1]).resolve()), "explain", "--json", *sys.argv[2:])
    with tempfile.TemporaryDirectory() as folder:
        os.chdir(folder)
        spoilt = list(map(str, job(200, 60, 57)))
        plain = timed(*spoilt)[0]
        seconds, output = timed(*explain, *spoilt)
        print(f"NaN: plain {plain:.1f} s, explain {seconds:.1f} s: {seconds / plain:.1f} times, target 4")
        print(*(one["claim"] for one in json.loads(output)["verdicts"]), sep="\n")
        for steps, options in (30, ()), (300, ()), (30, ("--checkpoint-memory", "800M")):
            seconds, peak = chain_cost(explain[0], steps, *options)
            print(f"Two links after {steps} steps", *options, f"take {seconds:.1f} s and {peak:.0f} MB")
        for cells, steps in (40, 20), (40, 200):
            peak = seeker_megabytes(*explain, "--budget", "40", "--number", f" {steps}  ", *map(str, job(cells, steps)))
            print(f"Graph for {16 * (cells + 2) ** 3 / 1e6:.0f} MB of arrays and {steps} steps: {peak:.0f} MB")


if __name__ == "__main__":
    main()
