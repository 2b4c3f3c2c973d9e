"""Checks that a recording of an earlier release opens whole. usage: released_test.py STOPLINE SAMPLE"""
import os
import re
import shutil
import struct
import subprocess
import sys
import tempfile
from pathlib import Path

stopline, sample = sys.argv[1:]

# A history opens only with the key that has signed it.
if (settings := Path(sample).with_name("settings")).exists():
    home = tempfile.TemporaryDirectory()
    shutil.copytree(settings, home.name, dirs_exist_ok=True)
    os.environ["XDG_CONFIG_HOME"] = home.name


def run(*arguments, script=""):
    return subprocess.run([stopline, *arguments], input=script, stdout=subprocess.PIPE, text=True, check=True,
                          timeout=50).stdout


def stored_trace_bytes():
    """By rank, the stored size of its Staging, Dictionary, Comms and Blocks chunks."""
    data, at, sizes = Path(sample).read_bytes(), 16, {}
    while at < len(data):
        _, kind, owner, _, _, stored = struct.unpack_from("<IIiIII", data, at)
        if kind in (5, 6, 7, 9):
            sizes[str(owner)] = sizes.get(str(owner), 0) + stored
        at += 40 + stored
    return sizes | {"all": sum(sizes.values())}


# Release 0.1 counted some chunks before compression here, so these figures are checked against the file.
SIZES = re.compile(r"(?<=Bytes of the recording, and a call\n)(?:  .*\n)+")

# A later release may add lines. Every released line must still be there, in order.
released = Path(sample).with_suffix(".info").read_text()
# A note on a missing program, and its heading, hold only while this machine has no file of that name.
for note, program in re.findall(r"^(  (\S+) is not there any more: .*\n)", released, re.MULTILINE):
    if Path(program).exists():
        released = released.replace(note, "").replace("\nNotes\n", "")
printed = run("info", sample)
# Without the program, a recording that lacks the layout of its variables gets one more note.
if "so buffers were not compared with its variables" in printed:
    totals = re.search(r"^  ((?:\d+ (?:error|warning)s?(?:, )?)*)(?:(\d+) notes?)?$(?<=[a-z])", released, re.MULTILINE)
    notes = int(totals[2] or 0) + 1
    counts = [*filter(None, totals[1].split(", ")), f"{notes} note" + "s" * (notes > 1)]
    released = released[:totals.start()] + "  " + ", ".join(counts) + released[totals.end():]
remaining = iter(printed.splitlines())
for line in SIZES.sub("", released).splitlines():
    assert line in remaining, f"`info` lacks {line!r}:\n{printed}"
rows = [row.split() for row in SIZES.search(printed)[0].splitlines()]
assert {row[0]: int(row[1]) for row in rows} == stored_trace_bytes(), printed

ranks = re.findall(r"^  (\d+) +(\d+) events(?:.*history starts at event (\d+))?", released, re.MULTILINE)
assert ranks
for rank, count, dropped in ranks:
    events = run("--batch", "-", "open", sample, script=f"events {rank} 1 {count}\n")
    lines = [line for line in events.splitlines() if "MPI_" in line]
    assert len(lines) == int(count) - int(dropped or 0), f"rank {rank} should have {count} events:\n{events}"
    assert re.search(r"\.(c|f90|py):\d+", lines[0]), f"no source line: {lines[0]}"
