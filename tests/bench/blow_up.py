#!/usr/bin/env python3
"""Times `explain` for a blow-up in the 130 MB stencil. It begins in step 30, and the job aborts near step 60.

usage: blow_up.py STOPLINE [OPTION...]
"""
import json
import os
import subprocess
import sys
import tempfile
from pathlib import Path

from explain import timed

# The limiter would stop the growth, and one cell is overdamped in place of the NaN.
EDITS = {"max(min(a, b + 1), b - 1)": "(a + b) / 2",
         "step == spoilt": "step >= spoilt",
         "sqrt(u(n/2,n/2,n/2) - 5)": "u(n/2,n/2,n/2) - damping * u(n/2,n/2,n/2)",
         ":: change, total": ":: change, total, damping",
         "call MPI_Init()": "call MPI_Init(); open (9, file='stencil.in'); read (9, *) damping",
         "mod(step, 20) == 0) print *, step, total": "total > 1e9) call MPI_Abort(MPI_COMM_WORLD, 1)"}


def main() -> None:
    stopline = str(Path(sys.argv[1]).resolve())
    text = (Path(__file__).resolve().parent / "targets/stencil.f90").read_text()
    for old, new in EDITS.items():
        assert old in text, old
        text = text.replace(old, new)
    with tempfile.TemporaryDirectory() as folder:
        os.chdir(folder)
        Path("stencil.f90").write_text(text)
        Path("stencil.in").write_text("4.9 ! damping\n")
        subprocess.run(["mpif90", "-g", "-O2", "-cpp", "-DCELLS=200", "stencil.f90"], check=True)
        job = ("mpirun", "-n", "2", "./a.out", "100", "30")
        plain = timed(*job)[0]
        seconds, output = timed(stopline, "explain", "--json", *sys.argv[2:], *job)
    reply = json.loads(output)
    print(f"plain {plain:.1f} s, explain {seconds:.1f} s: {seconds / plain:.1f} times, target 5")
    print(*(one["claim"] for one in reply["verdicts"]), *reply["notes"], reply["incomplete"] or "", sep="\n")


if __name__ == "__main__":
    main()
