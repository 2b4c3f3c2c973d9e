#!/usr/bin/env python3
"""Measures the flight recorder's own memory and time.

memory   the peak memory of the recorder, an agent and a rank, with 10 and 100 million clock readings per rank
time     the steps of two ranks of 200 MiB whose log is full after 64 steps, relative to the plain job
"""
import argparse
import contextlib
import os
import re
import tempfile
from pathlib import Path
from statistics import median

from process_tree import descendants
from runs import run, spread

SOURCE = Path(__file__).resolve().parents[1] / "e2e/flight_budgets/programs/field.c"
JOB = ("mpirun", "-n", 2, "./field")
NAMES = {"stopline": "recorder", "stopline-agent": "agent", "field": "rank"}


def peak_memory(stopline: Path, millions: int) -> dict[str, int]:
    """In KiB, when the steps are over."""
    peaks: dict[str, int] = {}

    def look(text: str) -> None:
        for process in descendants() if text.startswith("ticks") else ():
            with contextlib.suppress(OSError, IndexError, KeyError):
                status = Path(f"/proc/{process}/status").read_text()
                name = NAMES[status.split()[1]]
                peaks[name] = max(peaks.get(name, 0), int(re.findall(r"VmHWM:\s+(\d+)", status)[0]))

    run(stopline, "record", "--last", "1s", *JOB, "clocks=10000", f"steps={100 * millions}", "linger=1", on_line=look)
    return peaks


def measure_memory(stopline: Path) -> None:
    few, many = peak_memory(stopline, 10), peak_memory(stopline, 100)
    for name in NAMES.values():
        print(f"memory of the {name}: {few[name] / 1024:.1f} MiB with 10 million readings, "
              f"{many[name] / 1024:.1f} MiB with 100 million, ratio {many[name] / few[name]:.2f}")


def measure_time(stopline: Path, pairs: int) -> None:
    job = (*JOB, "mb=200", "halo=1024", "steps=400")
    recorder = (stopline, "record", "--last", "60s", "--log-size", "128M", "--checkpoint-memory", "1G")
    runs = [(run(*recorder, *job), run(*job)) for _ in range(pairs)]
    for name, ratios in (("elapsed", [recorded.own_time() / plain.own_time() for recorded, plain in runs]),
                         ("processor", [recorded.cpu / plain.cpu for recorded, plain in runs])):
        print(f"{name} time with a full log: {median(ratios):.2f} of the plain job ({spread(ratios)})")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("stopline", type=lambda path: Path(path).resolve())
    parser.add_argument("--rows", default="memory,time")
    parser.add_argument("--pairs", type=int, default=5)
    options = parser.parse_args()
    with tempfile.TemporaryDirectory() as folder:
        os.chdir(folder)
        run("mpicc", "-g", "-O2", "-pthread", SOURCE, "-o", "field")
        if "memory" in options.rows:
            measure_memory(options.stopline)
        if "time" in options.rows:
            measure_time(options.stopline, options.pairs)


if __name__ == "__main__":
    main()
