#!/usr/bin/env python3
"""Times every verb in every interface, divides each time by its floor, and prints the largest ratios first.

Run it on an idle machine. resources/docs/performance.md has the results.
"""
import argparse
import os
import re
import subprocess
import sys
import tempfile
import time
from collections.abc import Iterator
from pathlib import Path
from statistics import median
from typing import NamedTuple

sys.dont_write_bytecode = True
from front_ends import FRONT_ENDS  # noqa: E402
from jobs import SIZES, Job, job_named  # noqa: E402
from plain_gdb import PlainGdbs  # noqa: E402
from tour import UNTIMED, Use, tour  # noqa: E402


class Row(NamedTuple):
    job: str
    use: str
    floor: float
    seconds: dict[str, float]  # The keys are interfaces.

    @property
    def ratio(self) -> float:
        return min(self.seconds.values()) / self.floor


def forgotten_verbs(stopline: Path, job: Job) -> set[str]:
    """Those of the command table that the tour neither times nor excuses."""
    listing = subprocess.run([stopline, "help", "verbs"], check=True, capture_output=True, text=True).stdout
    verbs = set(re.findall(r"^  ([a-z][a-z-]*)\b", listing, re.MULTILINE))
    assert {"run", "undo"} <= verbs, listing
    return verbs - {verb for use in tour(job) for verb in use.verbs} - set(UNTIMED)


def plain_seconds(job: Job) -> float:
    """The time of a plain run, without that of a job that does nothing."""
    began = time.monotonic()
    subprocess.run(job.command(), check=True, stdout=subprocess.DEVNULL)
    middle = time.monotonic()
    subprocess.run([*job.command()[:4], "./empty"], check=True)
    return max(0, (middle - began) - (time.monotonic() - middle))


def floors_of(job: Job) -> list[float]:
    plain, gdbs = plain_seconds(job), PlainGdbs(job, Path.cwd())
    latest: dict[str, float] = {}
    floors = []
    try:
        for use in tour(job):
            if not use.repeats:
                latest[use.gdb] = gdbs.seconds_for(use.gdb)
            floors.append(latest[use.gdb] + use.replayed * plain)
    finally:
        gdbs.close()
    return floors


def times_of(stopline: Path, job: Job, interface: str, uses: list[Use]) -> Iterator[tuple[Use, float]]:
    """A use that fails is reported, and left out."""
    def lines_in(text: str) -> list[str]:
        return text.split("; ") if text else []

    uses = [use for use in uses if interface == "window" or not use.needs_window]
    lines = [line for use in uses for line in lines_in(use.before) + lines_in(use.lines)]
    outcomes = iter(list(FRONT_ENDS[interface](stopline, job, lines)))
    for use in uses:
        own = [next(outcomes) for _ in lines_in(use.before) + lines_in(use.lines)][len(lines_in(use.before)):]
        if error := next((one.error for one in own if one.error), ""):
            print(f"{job.name}, {interface}: `{use.lines}` has failed: {error}", file=sys.stderr)
        else:
            yield use, sum(one.seconds for one in own)


def rows_of(options: argparse.Namespace, job: Job) -> Iterator[Row]:
    uses = tour(job)
    floors = [median(column) for column in zip(*(floors_of(job) for _ in range(options.repeat)))]
    measured: dict[Use, dict[str, list[float]]] = {use: {} for use in uses}
    for interface in options.interfaces * options.repeat:
        for name in ("run.stopline", "good.stopline"):
            Path(name).unlink(missing_ok=True)
        for use, seconds in times_of(options.stopline, job, interface, uses):
            measured[use].setdefault(interface, []).append(seconds)
    for use, floor in zip(uses, floors):
        if measured[use]:
            yield Row(job.name, use.name, floor, {name: median(times) for name, times in measured[use].items()})


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("stopline", type=lambda text: Path(text).resolve(), help="such as build/release/bin/stopline")
    parser.add_argument("jobs", nargs="*", default=list(SIZES), help=f"{', '.join(SIZES)}, or a TOML file; see jobs.py")
    parser.add_argument("--interfaces", nargs="+", choices=FRONT_ENDS, default=list(FRONT_ENDS))
    parser.add_argument("--repeat", type=int, default=3, help="each time is the median of so many sessions")
    parser.add_argument("--check", action="store_true", help="only check that no verb is forgotten")
    options = parser.parse_args()
    with tempfile.TemporaryDirectory() as folder:
        jobs = [job_named(name, Path(folder)) for name in options.jobs]
        if forgotten := forgotten_verbs(options.stopline, jobs[0]):
            sys.exit(f"Add these verbs to tour.py: {', '.join(sorted(forgotten))}")
        if options.check:
            return
        os.environ.update(STOPLINE_RUNS=folder, XDG_CONFIG_HOME=folder, XDG_STATE_HOME=folder, XDG_RUNTIME_DIR=folder)
        (Path(folder) / "job").mkdir()
        os.chdir(Path(folder) / "job")
        subprocess.run(["mpicc", "-x", "c", "-", "-o", "empty"], check=True, text=True,
                       input="#include <mpi.h>\nint main(void) { MPI_Init(0, 0); return MPI_Finalize(); }")
        rows = [row for job in jobs for row in rows_of(options, job)]
    print(f"{'Ratio':>7} {'Floor, ms':>10}", *(f"{name:>9}" for name in options.interfaces), " Use")
    for row in sorted(rows, key=lambda one: -one.ratio):
        times = (f"{1000 * row.seconds[name]:9.1f}" if name in row.seconds else " " * 9 for name in options.interfaces)
        print(f"{row.ratio:7.1f} {1000 * row.floor:10.1f}", *times, f" {row.use} ({row.job})")


if __name__ == "__main__":
    main()
