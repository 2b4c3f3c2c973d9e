"""The processor time and memory of all processes that this one has started, including orphans."""
import contextlib
import ctypes
import os
import re
import resource
from collections.abc import Callable
from pathlib import Path

PR_SET_CHILD_SUBREAPER = 36


def processor_time(work: Callable[[], object]) -> float:
    """Nobody waits for a gdb that dies with its agent, so this process adopts it."""
    libc = ctypes.CDLL(None)
    before = sum(resource.getrusage(resource.RUSAGE_CHILDREN)[:2])
    libc.prctl(PR_SET_CHILD_SUBREAPER, 1, 0, 0, 0)
    work()
    libc.prctl(PR_SET_CHILD_SUBREAPER, 0, 0, 0, 0)
    with contextlib.suppress(ChildProcessError):
        while True:
            os.wait()
    return sum(resource.getrusage(resource.RUSAGE_CHILDREN)[:2]) - before


def descendants(process: str = "self") -> list[str]:
    found = []
    for children in Path(f"/proc/{process}").glob("task/*/children"):
        with contextlib.suppress(OSError):
            found += [one for child in children.read_text().split() for one in (child, *descendants(child))]
    return found


def own_usage() -> tuple[float, int]:
    """Seconds and bytes of Stopline's running processes and their gdbs. A shared page counts once."""
    ticks = kilobytes = 0
    for process in descendants():
        with contextlib.suppress(OSError):
            name, _, fields = Path(f"/proc/{process}/stat").read_text().partition("(")[2].rpartition(")")
            if name.startswith(("stopline", "gdb")) and name != "stopline-copier":  # it has its replay's memory
                ticks += sum(map(int, fields.split()[11:15]))
                sizes = re.findall(r"^Pss: +(\d+)", Path(f"/proc/{process}/smaps_rollup").read_text(), re.M)
                kilobytes += sum(map(int, sizes))
    return ticks / os.sysconf("SC_CLK_TCK"), kilobytes << 10
