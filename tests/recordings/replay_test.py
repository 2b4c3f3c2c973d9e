"""Checks that a stored data log still replays. usage: replay_test.py STOPLINE MPICC SAMPLE

The sample's source lies beside it. The log fits only that code, compiled by Debian's GCC 12 in /tmp/sample, so
it must not change. The replay uses the present OpenMP runtime, which can be newer than the recorded one.
"""
import os
import re
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path

stopline, mpicc, sample = sys.argv[1:]
SKIPPED = 77
# By program: the output of rank 1, a line after its loop, and a value one call before that line.
EXPECTED = {"ring": ("rank 1 sum 5790\n", 79, "step = 4"), "reader": ("total 104, first 11\n", 26, "total = 63"),
            "seeded": ("rank 1 total 64\n", 18, "total = 48"),
            "threaded": ("rank 1 hash 1646989789\n", 35, "total = 2335414268"),
            "neighbours": ("rank 1 total 27\n", 18, "total = 16"),
            "neighbours-present": ("rank 1 total 27\n", 18, "total = 16"),
            "removed": ("rank 1 total 48\n", 20, "total = 48"),
            "fortified": ("rank 1 total 16\n", 20, "total = 16"),
            "early": ("rank 1 total 10\n", 17, "total = 10"),
            "posting": ("rank 1 total 14\n", 23, "total = 14"),
            "atomics": ("rank 1 hash 3876183320\n", 24, "total = 3876183320"),
            "draws": ("rank 1 hash 283091402\n", 23, "total = 283091402"),
            "draws-any-site": ("rank 1 hash 4271838360\n", 23, "total = 4271838360"),
            "draws-hooked-mappings": ("rank 1 hash 3474912626\n", 23, "total = 3474912626"),
            "draws-spared-heap": ("rank 1 hash 1694081176\n", 23, "total = 1694081176"),
            "draws-late-locks": ("rank 1 hash 2388923416\n", 23, "total = 2388923416"),
            "tasks": ("rank 1 hash 2372329088\n", 23, "total = 2391155873"),
            "tasks-observed": ("rank 1 hash 2653364798\n", 23, "total = 379287713"),
            "tasks-unordered": ("rank 1 hash 4242196496\n", 23, "total = 3234527256")}

name = Path(sample).stem
source = Path(sample).with_name(name.partition("-")[0] + ".c")
options = ["-fopenmp"] if source.stem in ("tasks", "atomics", "draws") else []
printed, line, earlier = EXPECTED[name]
with tempfile.TemporaryDirectory() as folder:
    def run(*command, script=""):
        done = subprocess.run(command, input=script, cwd=folder, stdout=subprocess.PIPE, text=True, timeout=50)
        assert done.returncode == 0, done.stdout
        return done.stdout

    shutil.copy(source, folder)
    compiler = shutil.which("gcc-12") or "gcc"
    run("env", f"OMPI_CC={compiler}", mpicc, "-g", *options, "-Wl,--build-id",
        f"-ffile-prefix-map={folder}=/tmp/sample", source.name, "-o", "program")
    if re.search(r"Build ID: (\w+)", run("readelf", "-n", "program"))[1] not in run(stopline, "info", sample):
        print("This compiler does not make the recorded program.")
        sys.exit(SKIPPED)
    alone = (sample, "--rank", "1", "--executable", f"{folder}/program", "--yes")
    assert run(stopline, "replay", *alone) == printed
    if source.stem == "threaded":  # the first sample with hashes
        assert run(stopline, "verify", *alone) == "[1] is verified at MPI_Finalize\n"
    output = run(stopline, "--batch", "-", "open", *alone,
                 script=f"break {source.name}:{line}\nreplay\nwait stopped 1\ndelete all\nfocus 1\nrollback\n"
                        f"expect print {earlier}\nexpect checkpoints 1 contains in the past\n")
    assert "may differ" not in output, output
    assert {path.name for path in Path(folder).iterdir()} == {source.name, "program"}
    if source.stem == "neighbours":  # the older trace counts the bytes of MPI_PROC_NULL, unlike a re-execution
        Path("/tmp/sample").mkdir(exist_ok=True)
        os.environ["PATH"] = f"{folder}:{os.environ['PATH']}"
        run(stopline, "--batch", "-", "open", sample, "--yes", script="replay\nwait\nexpect state all exited\n")
