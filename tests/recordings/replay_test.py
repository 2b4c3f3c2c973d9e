"""Checks that a stored data log still replays. usage: replay_test.py STOPLINE MPICC SAMPLE"""
import re
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path

stopline, mpicc, sample = sys.argv[1:]
SKIPPED = 77

with tempfile.TemporaryDirectory() as folder:
    def run(*command, script=""):
        done = subprocess.run(command, input=script, cwd=folder, stdout=subprocess.PIPE, text=True, timeout=50)
        assert done.returncode == 0, done.stdout
        return done.stdout

    shutil.copy(Path(__file__).with_name("reader.c"), folder)
    Path(folder, "in.txt").write_text("5\n")
    run(mpicc, "-g", f"-ffile-prefix-map={folder}=.", "reader.c", "-o", "reader")
    if re.search(r"Build ID: (\w+)", run("readelf", "-n", "reader"))[1] not in run(stopline, "info", sample):
        print("This compiler does not make the recorded program.")
        sys.exit(SKIPPED)
    alone = (sample, "--rank", "1", "--executable", f"{folder}/reader")
    assert run(stopline, "replay", *alone) == "total 104, first 11\n"
    output = run(stopline, "--batch", "-", "open", *alone,
                 script="break reader.c:26\nreplay\nwait stopped 1\ndelete all\nfocus 1\nrollback\n"
                        "expect print total = 63\nexpect checkpoints 1 contains in the past\n")
    assert "may differ" not in output, output
    assert not Path(folder, "out1.txt").exists()
