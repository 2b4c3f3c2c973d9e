"""Checks that a recording of an earlier release opens whole. usage: released_test.py STOPLINE SAMPLE"""
import re
import subprocess
import sys
from pathlib import Path

stopline, sample = sys.argv[1:]


def run(*arguments, script=""):
    return subprocess.run([stopline, *arguments], input=script, stdout=subprocess.PIPE, text=True, check=True,
                          timeout=50).stdout


# A later release may add lines. Every released line must still be there, in order.
released = Path(sample).with_suffix(".info").read_text()
printed = run("info", sample)
remaining = iter(printed.splitlines())
for line in released.splitlines():
    assert line in remaining, f"`info` lacks {line!r}:\n{printed}"

ranks = re.findall(r"^  (\d+) +(\d+) events", released, re.MULTILINE)
assert ranks
for rank, count in ranks:
    events = run("--batch", "-", "open", sample, script=f"events {rank} 1 {count}\n")
    lines = [line for line in events.splitlines() if "MPI_" in line]
    assert len(lines) == int(count), f"rank {rank} should have {count} events:\n{events}"
    assert re.search(r"\.(c|f90):\d+", lines[0]), f"no source line: {lines[0]}"
