#!/usr/bin/env python3
"""Times `explain` for a NaN in step 57 of the 130 MB stencil, and measures the memory of a graph of dependences.

usage: dependences.py STOPLINE [OPTION...]
"""
import contextlib
import json
import os
import re
import subprocess
import sys
import tempfile
import time
from pathlib import Path

from explain import timed
from process_tree import descendants
from stencil_rows import job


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


def main() -> None:
    explain = (str(Path(sys.argv[1]).resolve()), "explain", "--json", *sys.argv[2:])
    with tempfile.TemporaryDirectory() as folder:
        os.chdir(folder)
        spoilt = list(map(str, job(200, 60, 57)))
        plain = timed(*spoilt)[0]
        seconds, output = timed(*explain, *spoilt)
        print(f"NaN: plain {plain:.1f} s, explain {seconds:.1f} s: {seconds / plain:.1f} times, target 3")
        print(*(one["claim"] for one in json.loads(output)["verdicts"]), sep="\n")
        for cells, steps in (200, 20), (40, 20), (40, 200):
            peak = seeker_megabytes(*explain, "--budget", "40", "--number", f" {steps}  ", *map(str, job(cells, steps)))
            print(f"Graph for {16 * (cells + 2) ** 3 / 1e6:.0f} MB of arrays and {steps} steps: {peak:.0f} MB")


if __name__ == "__main__":
    main()
