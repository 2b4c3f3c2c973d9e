"""Sends what it reads from files, a listing, a command and the user database."""
import os
import pwd
import shutil
import subprocess
import tempfile
from pathlib import Path

from mpi4py import MPI

for step in range(4):
    with tempfile.TemporaryDirectory(dir=".") as folder:
        copy = Path(shutil.copy("in.txt", folder))
        seen = [copy.read_text(), copy.stat().st_mtime_ns, os.listdir("."), pwd.getpwuid(os.getuid()).pw_name,
                subprocess.run(["date", "+%N"], capture_output=True, check=True).stdout]
    MPI.COMM_WORLD.bcast(seen)
MPI.COMM_WORLD.Barrier()
os.abort()
