#!/usr/bin/env python3
"""Measures a save of the flight recorder, relative to a plain write of as many bytes into the same folder.

The save lasts from the log's line that announces it to the line that reports it. Neither waits for the disk.
"""
import argparse
import os
import tempfile
import time
from pathlib import Path
from statistics import median

from runs import run

SOURCE = Path(__file__).resolve().parents[1] / "e2e/final_state/programs/endings.c"


def plain_write(path: Path, size: int, data: bytes) -> float:
    os.sync()
    begin = time.monotonic()
    with open(path, "wb", buffering=0) as file:
        for at in range(0, size, 1 << 20):
            start = at % len(data)
            file.write(memoryview(data)[start:start + (1 << 20)])
    seconds = time.monotonic() - begin
    path.unlink()
    return seconds


def save(stopline: Path, ranks: int, megabytes: int) -> tuple[float, int]:
    os.sync()
    log = run(stopline, "record", "--last", "60s", "--save", "all", "mpirun", "-n", ranks, "./endings", "abort",
              megabytes, codes=(7,))
    begin, end = (next(at for at, text in log.lines if part in text) for part in ("Saving the", "Saved rank"))
    size = Path("run.stopline").stat().st_size
    Path("run.stopline").unlink()
    return end - begin, size


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("bin", type=Path, help="the folder of stopline")
    parser.add_argument("--ranks", type=int, default=4)
    parser.add_argument("--megabytes", type=int, default=400, help="of each rank")
    parser.add_argument("--pairs", type=int, default=5)
    parser.add_argument("--folder", type=Path, help="on the disk to be measured")
    options = parser.parse_args()
    stopline = options.bin.resolve() / "stopline"
    data = os.urandom(1 << 20) * options.megabytes
    with tempfile.TemporaryDirectory(dir=options.folder) as folder:
        os.chdir(folder)
        run("mpicc", "-g", "-O1", "-pthread", SOURCE, "-o", "endings")
        os.environ["GATE"] = folder
        ratios = []
        for _ in range(options.pairs):
            seconds, size = save(stopline, options.ranks, options.megabytes)
            plain = plain_write(Path("plain"), size, data)
            ratios.append(seconds / plain)
            print(f"{size >> 20} MiB: save {seconds:.2f} s, plain write {plain:.2f} s", flush=True)
        print(f"save / plain write: {median(ratios):.2f} ({min(ratios):.2f} to {max(ratios):.2f})")


if __name__ == "__main__":
    main()
