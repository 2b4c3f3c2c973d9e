#!/usr/bin/env python3
"""Times `explain --reference` for the 130 MB stencil, with 1 against 2 ranks.

usage: reference.py STOPLINE [OPTION...]
"""
import json
import os
import subprocess
import sys
import tempfile
from pathlib import Path

from explain import timed


def main() -> None:
    stopline = str(Path(sys.argv[1]).resolve())
    source = Path(__file__).resolve().parent / "targets/divided_stencil.f90"
    with tempfile.TemporaryDirectory() as folder:
        os.chdir(folder)
        subprocess.run(["mpif90", "-g", "-O2", source], check=True)
        timed(stopline, "record", "--data=all", "-o", "good.stopline", "-n", "1", "./a.out")
        job = ("mpirun", "-n", "2", "./a.out")
        plain = timed(*job)[0]
        seconds, output = timed(stopline, "explain", "--json", "--reference", "good.stopline", *sys.argv[2:], *job)
    reply = json.loads(output)
    print(f"plain {plain:.1f} s, explain {seconds:.1f} s: {seconds / plain:.1f} times, target 10")
    print(*(one["claim"] for one in reply["verdicts"]), *reply["notes"], reply["incomplete"] or "", sep="\n")


if __name__ == "__main__":
    main()
