"""Checks that stored hashes of sent data still compare. usage: sent_test.py STOPLINE MPICC SAMPLE

The sample ran `mpirun -n 2 sender` in /tmp/sample, and a replay needs that directory.
"""
import os
import subprocess
import sys
import tempfile
from pathlib import Path

stopline, mpicc, sample = sys.argv[1:]
Path("/tmp/sample").mkdir(exist_ok=True)
with tempfile.TemporaryDirectory() as folder:
    def replay(state: str, **variables: str) -> str:
        done = subprocess.run([stopline, "--batch", "-", "open", sample, "--yes"],
                              input=f"replay\nwait\nexpect state 0 {state}\n",
                              env=dict(os.environ, PATH=f"{folder}:{os.environ['PATH']}", **variables), text=True,
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT, timeout=50)
        assert done.returncode == 0, done.stdout
        return done.stdout

    subprocess.run([mpicc, "-g", Path(sample).with_suffix(".c"), "-o", f"{folder}/sender"], check=True)
    DIFFERS = "What rank 0 sends is not what it sent in the recording"
    assert DIFFERS not in replay("exited")
    assert DIFFERS in replay("stopped: departs from the recording", SALT="1")
