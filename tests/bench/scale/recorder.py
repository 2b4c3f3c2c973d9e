#!/usr/bin/env python3
"""Prints what `record` takes while a simulated job is busy, and for its end after SIGTERM.

The exit code is 1 if the running job costs more than a tenth of a core, or 64 KB per rank.
"""
import argparse
import os
import re
import signal
import struct
import subprocess
import sys
import tempfile
import time
from pathlib import Path

MOST_SHARE_OF_CORE = 0.1
MOST_KILOBYTES_PER_RANK = 64
HEADER_CHUNK = 4
CHUNK = struct.Struct("<4xIi8xI16x")  # the type, the rank and the stored bytes
FILE_HEADER_BYTES = 16


def processor_seconds(pid: int) -> float:
    fields = Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split()
    return (int(fields[11]) + int(fields[12])) / os.sysconf("SC_CLK_TCK")


def fetched_ranks(path: Path) -> int:
    data = path.read_bytes() if path.exists() else b""
    ranks = set()
    at = FILE_HEADER_BYTES
    while at + CHUNK.size <= len(data):
        kind, rank, stored = CHUNK.unpack_from(data, at)
        if kind == HEADER_CHUNK:
            ranks.add(rank)
        at += CHUNK.size + stored
    return len(ranks)


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("build", type=lambda text: Path(text).resolve())
    parser.add_argument("--ranks", type=int, default=16_384)
    parser.add_argument("--seconds", type=int, default=20, help="the time in which the share of a core is measured")
    options = parser.parse_args()
    programs = options.build / "tests/e2e/scale"
    with tempfile.TemporaryDirectory() as name, subprocess.Popen(
            [options.build / "bin/stopline", "record", "-o", "run.stopline", "--launcher",
             programs / "simulated_launcher", "-n", str(options.ranks), programs / "idle", "polls", "3", "busy"],
            cwd=name, env=dict(os.environ, XDG_CONFIG_HOME=name), stdin=subprocess.DEVNULL) as recorder:
        started = time.monotonic()
        while fetched_ranks(Path(name) / "run.stopline.part") < options.ranks:
            if recorder.poll() is not None:
                sys.exit(f"stopline has ended with {recorder.returncode}")
            time.sleep(1)
        print(f"all ranks are fetched {time.monotonic() - started:.1f} s after the start")
        before = processor_seconds(recorder.pid)
        time.sleep(options.seconds)
        at_signal = processor_seconds(recorder.pid)
        share = (at_signal - before) / options.seconds
        peak = int(re.findall(r"VmHWM:\s+(\d+)", Path(f"/proc/{recorder.pid}/status").read_text())[0])
        print(f"{share:.1%} of a core, {peak // 1024} MB, {peak / options.ranks:.0f} KB per rank")
        signalled = time.monotonic()
        recorder.send_signal(signal.SIGTERM)
        os.waitid(os.P_PID, recorder.pid, os.WEXITED | os.WNOWAIT)
        print(f"the end takes {time.monotonic() - signalled:.1f} s, with "
              f"{processor_seconds(recorder.pid) - at_signal:.1f} s of processor time")
    return int(share > MOST_SHARE_OF_CORE or peak > MOST_KILOBYTES_PER_RANK * options.ranks)


if __name__ == "__main__":
    sys.exit(main())
