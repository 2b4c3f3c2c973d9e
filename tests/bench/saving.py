#!/usr/bin/env python3
"""Measures a save of the flight recorder, relative to a plain write of as many bytes into the same folder.

The save lasts from the log's line that announces it to the line that reports it. Both are timed until the kernel has
the data, and until the disk has it. The plain write runs while the ranks wait, so it has the same free memory.
A virtual machine writes far slower into memory that it has not used lately, so an unmeasured write comes first.
"""
import argparse
import os
import tempfile
import time
from pathlib import Path
from statistics import median
from typing import NamedTuple

from runs import run

SOURCE = Path(__file__).resolve().parents[1] / "e2e/final_state/programs/endings.c"
MIB = 1 << 20


class Seconds(NamedTuple):
    cache: float
    disk: float


def seconds_since(begin: float) -> Seconds:
    cache = time.monotonic() - begin
    os.sync()
    return Seconds(cache, time.monotonic() - begin)


def plain_write(size: int, data: bytes) -> Seconds:
    os.sync()
    begin = time.monotonic()
    with open("plain", "wb", buffering=0) as file:
        for at in range(0, size, MIB):
            start = at % len(data)
            file.write(memoryview(data)[start:start + MIB])
    seconds = seconds_since(begin)
    os.unlink("plain")
    return seconds


def measure_pair(stopline: Path, ranks: int, data: bytes, size: int) -> tuple[Seconds, Seconds, int]:
    """Returns the times of the save and of a plain write of `size` bytes, and the size of the recording."""
    gate = Path("go").absolute()
    gate.unlink(missing_ok=True)
    os.environ["GATE"] = str(gate)
    times: dict[str, Seconds] = {}
    begin = 0.0

    def on_line(text: str) -> None:
        nonlocal begin
        if text.startswith("pid"):
            plain_write(size, data)
            times["plain"] = plain_write(size, data)
            gate.touch()
        elif "Saving the" in text:
            begin = time.monotonic()
        elif "Saved rank" in text:
            times["save"] = seconds_since(begin)

    run(stopline, "record", "--last", "60s", "--save", "all", "mpirun", "-n", ranks, "./endings", "abort",
        len(data) // MIB, codes=(7,), on_line=on_line)
    saved_bytes = Path("run.stopline").stat().st_size
    Path("run.stopline").unlink()
    return times["save"], times["plain"], saved_bytes


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("bin", type=Path, help="the folder of stopline")
    parser.add_argument("--ranks", type=int, default=4)
    parser.add_argument("--megabytes", type=int, default=400, help="of each rank")
    parser.add_argument("--pairs", type=int, default=5)
    parser.add_argument("--folder", type=Path, help="on the disk to be measured")
    options = parser.parse_args()
    stopline = options.bin.resolve() / "stopline"
    data = os.urandom(MIB) * options.megabytes
    with tempfile.TemporaryDirectory(dir=options.folder) as folder:
        os.chdir(folder)
        run("mpicc", "-g", "-O1", "-pthread", SOURCE, "-o", "endings")
        _, _, size = measure_pair(stopline, options.ranks, data, 0)
        pairs = [measure_pair(stopline, options.ranks, data, size)[:2] for _ in range(options.pairs)]
    for index, goal in enumerate(Seconds._fields):
        ratios = [save[index] / plain[index] for save, plain in pairs]
        print(f"{size // MIB} MiB to the {goal}: save {median(save[index] for save, _ in pairs):.2f} s, "
              f"plain write {median(plain[index] for _, plain in pairs):.2f} s, "
              f"ratio {median(ratios):.2f} ({min(ratios):.2f} to {max(ratios):.2f})")


if __name__ == "__main__":
    main()
