"""Counts the wake-ups, the processor time and the page faults of each process while a job runs.

Unlike a ratio of run times, these counts hardly depend on the load of the machine.
"""
import contextlib
import re
import threading
import time
from collections import Counter
from collections.abc import Callable
from pathlib import Path

from process_tree import descendants
from runs import Run

MINOR_FAULTS = 7  # among the fields of /proc/PID/stat after the name

Sample = dict[tuple[str, str], Counter[str]]  # by the name of a process and the id of one of its threads


def counts_of(thread: Path) -> Counter[str]:
    running, waiting, _ = map(int, (thread / "schedstat").read_text().split())
    sleeps = re.findall(r"^voluntary_ctxt_switches:\s*(\d+)", (thread / "status").read_text(), re.M)
    faults = (thread / "stat").read_text().rpartition(")")[2].split()[MINOR_FAULTS]
    return Counter(running=running, waiting=waiting, wakes=int(sleeps[0]), faults=int(faults))


def sample() -> Sample:
    found = {}
    for process in descendants():
        with contextlib.suppress(OSError):
            name = Path(f"/proc/{process}/comm").read_text().strip()
            for thread in Path(f"/proc/{process}/task").iterdir():
                found[name, thread.name] = counts_of(thread)
    return found


def census(job: Callable[[], Run], begin: float, end: float) -> tuple[Run, list[str]]:
    """Runs the job, and describes the time between two of its seconds. Processes of one name are added up."""
    samples: list[tuple[float, Sample]] = []
    timers = [threading.Timer(seconds, lambda: samples.append((time.monotonic(), sample())))
              for seconds in (begin, end)]
    for timer in timers:
        timer.start()
    try:
        result = job()
    finally:
        for timer in timers:
            timer.cancel()
            timer.join()
    if len(samples) < 2:
        return result, ["no counts: the job has ended too early"]
    (start, before), (stop, after) = samples
    totals: dict[str, Counter[str]] = {}
    for key, counts in after.items():
        totals.setdefault(key[0], Counter()).update(counts - before.get(key, Counter()))
    seconds = stop - start
    lines = [f"{name:16} {one['wakes'] / seconds:7.1f} wake-ups/s {one['faults'] / seconds:7.0f} faults/s "
             f"{one['running'] / seconds / 1e7:7.2f}% of a core, waits for one {one['waiting'] / seconds / 1e7:6.2f}%"
             for name, one in sorted(totals.items())]
    return result, lines
