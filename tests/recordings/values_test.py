"""Checks that a stored process id, processor time and sample of sent data still apply.

usage: values_test.py STOPLINE MPICC SAMPLE
The sample ran `mpirun -n 1 seeded` in /tmp/sample, and a replay needs that directory.
"""
import os
import subprocess
import sys
import tempfile
from pathlib import Path

stopline, mpicc, sample = sys.argv[1:]
Path("/tmp/sample").mkdir(exist_ok=True)
with tempfile.TemporaryDirectory() as folder:
    def replay(**variables):
        done = subprocess.run([stopline, "--batch", "-", "open", sample, "--yes"],
                              input="replay\nwait exited\noutput\ncompared\n",
                              env=dict(os.environ, PATH=f"{folder}:{os.environ['PATH']}", **variables), text=True,
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT, timeout=50)
        assert done.returncode == 0, done.stdout
        return done.stdout

    subprocess.run([mpicc, "-g", Path(sample).with_suffix(".c"), "-o", f"{folder}/seeded"], check=True)
    pid, time = Path(sample).with_suffix(".out").read_text().splitlines()
    output = replay()
    assert time in output, output
    # A rank keeps its real id while another process has the recorded one, and says so.
    assert (pid in output) != ("gets another one than in the recording" in output), output
    assert ("identical" in output) == (pid in output), output
    assert "identical" not in replay(SALT="1")
