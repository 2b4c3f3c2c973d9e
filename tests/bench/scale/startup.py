#!/usr/bin/env python3
"""Compares the time to a breakpoint after MPI_Init with the plain job. usage: startup.py BUILD_DIRECTORY [RANKS]"""
import os
import subprocess
import sys
import tempfile
import time
from pathlib import Path

SOURCE = "#include <mpi.h>\nint main(int argc, char **argv) {\nMPI_Init(&argc, &argv);\nreturn MPI_Finalize(); }\n"
SCRIPT = """break trivial.c:4
run within 200
wait within 200
echo reached
gdb 0 python import time; print("CPU seconds of one gdb: %.3f" % time.process_time())
"""

stopline = Path(sys.argv[1]).resolve() / "bin/stopline"
ranks = sys.argv[2] if len(sys.argv) > 2 else "64"
job = ["mpirun", "--oversubscribe", "-n", ranks, "./trivial"]
with tempfile.TemporaryDirectory() as folder:
    os.chdir(folder)
    Path("trivial.c").write_text(SOURCE)
    Path("script").write_text(SCRIPT)
    subprocess.check_call(["mpicc", "-g", "trivial.c", "-o", "trivial"])
    start = time.monotonic()
    subprocess.check_call(job)
    plain = time.monotonic() - start
    target = 1.5 * plain + 0.1 * int(ranks) / os.cpu_count()
    start = time.monotonic()
    with subprocess.Popen([stopline, "--batch", "script", *job], stdout=subprocess.PIPE, text=True) as debugger:
        for line in debugger.stdout:
            if line == "reached\n":
                print(f"plain {plain:.1f} s, to the breakpoint {time.monotonic() - start:.1f} s, target {target:.1f} s")
            elif line.startswith("[0]"):
                print(line[4:], end="")
sys.exit(debugger.returncode)
