#!/usr/bin/env python3
"""Multiplies the events, and then the ranks, of simulated jobs by ten, and prints how Stopline's cost grows.

It counts the processor time and the peak memory of the stopline process alone, less those of a tiny job.
The exit code is 1 if one of them grows more than fifteenfold.
"""
import argparse
import contextlib
import dataclasses
import os
import re
import subprocess
import sys
import tempfile
import time
from pathlib import Path

MOST_GROWTH = 15
# A smaller cost is noise, and counts as this much.
LEAST_SECONDS = 0.05
LEAST_MEGABYTES = 4
# The calls of one rank in a round of each pattern of tests/e2e/scale/simulated/patterns.cpp.
CALLS_PER_ROUND = {"probes": 3, "polls": 5, "wildcards": 4, "tags": 3, "communicators": 4, "requests": 4,
                   "collectives": 5, "one-sided": 11}
TOOLS = ("session", "window", "record", "info", "check")
QUESTIONS = "messages\nraces\nfindings wait\npoint 1 call 6 after\nstopline past\nstopline future\n"
SCRIPTS = {"exit": "run\nwait exited\n" + QUESTIONS, "hang": "run\nwait events 1 12\npause\nstacks\n" + QUESTIONS}


@dataclasses.dataclass(frozen=True)
class Job:
    pattern: str
    ranks: int
    calls: int  # of one rank
    end: str


@dataclasses.dataclass(frozen=True)
class Cost:
    seconds: float
    megabytes: float


def command_of(tool: str, job: Job, build: Path) -> list[str]:
    stopline = str(build / "bin/stopline")
    programs = build / "tests/e2e/scale"
    rounds = job.calls // CALLS_PER_ROUND[job.pattern]
    launch = ["--launcher", str(programs / "simulated_launcher"), "-n", str(job.ranks), str(programs / "idle"),
              job.pattern, str(rounds), job.end]
    recording = f"{job.pattern}-{job.ranks}-{job.calls}.stopline"
    Path("script").write_text(SCRIPTS[job.end])
    return {"session": [stopline, "--batch", "script", "--wait", "900", *launch],
            "window": [stopline, "--session-script", "script", "--wait", "900", *launch],
            "record": [stopline, "record", "-o", recording, *launch],
            "info": [stopline, "info", recording],
            "check": [stopline, "check", *launch]}[tool]


def measure(tool: str, job: Job, build: Path) -> Cost:
    """wait() would add the simulated hosts to the figures, so they are read before the process is reaped."""
    command = command_of(tool, job, build)
    kilobytes = 0
    with open("output", "w") as output, subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=output,
                                                         stderr=output) as process:
        folder = Path(f"/proc/{process.pid}")
        while os.waitid(os.P_PID, process.pid, os.WEXITED | os.WNOHANG | os.WNOWAIT) is None:
            with contextlib.suppress(ProcessLookupError):
                if peak := re.search(r"VmHWM:\s+(\d+)", (folder / "status").read_text()):
                    kilobytes = int(peak[1])
            time.sleep(0.01)
        user, system = (folder / "stat").read_text().rpartition(")")[2].split()[11:13]
    has_findings = tool == "check" and (job.end == "hang" or job.pattern == "probes")
    if process.returncode != int(has_findings):
        sys.exit(f"{' '.join(command)} has ended with {process.returncode}:\n{Path('output').read_text()[-2000:]}")
    return Cost((int(user) + int(system)) / os.sysconf("SC_CLK_TCK"), kilobytes / 1024)


def compare(tool: str, axis: str, jobs: tuple[Job, Job], fixed: Cost, build: Path) -> bool:
    """Prints one row, and returns whether the growth is within the limit."""
    small, large = (measure(tool, job, build) for job in jobs)
    time_growth = (large.seconds - fixed.seconds) / max(small.seconds - fixed.seconds, LEAST_SECONDS)
    memory_growth = (large.megabytes - fixed.megabytes) / max(small.megabytes - fixed.megabytes, LEAST_MEGABYTES)
    is_within = max(time_growth, memory_growth) <= MOST_GROWTH
    print(f"{jobs[0].pattern:14}{axis:7}{tool:8}{small.seconds:6.2f} to {large.seconds:6.2f} s (x{time_growth:5.1f}) "
          f"{small.megabytes:5.0f} to {large.megabytes:5.0f} MB (x{memory_growth:5.1f})"
          f"{'' if is_within else '  TOO FAST'}", flush=True)
    return is_within


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("build", type=lambda text: Path(text).resolve())
    parser.add_argument("--patterns", nargs="+", choices=CALLS_PER_ROUND, default=list(CALLS_PER_ROUND))
    parser.add_argument("--tools", nargs="+", choices=TOOLS, default=TOOLS, help="info needs record")
    parser.add_argument("--axes", nargs="+", choices=("events", "ranks"), default=("events", "ranks"))
    parser.add_argument("--end", choices=SCRIPTS, default="exit", help="with hang, the jobs are not recorded")
    parser.add_argument("--calls", type=int, default=15_000, help="of each of 4 ranks, before they are multiplied")
    parser.add_argument("--ranks", type=int, default=256, help="with 100 calls each, before they are multiplied")
    options = parser.parse_args()
    sizes = {"events": ((4, options.calls), (4, 10 * options.calls)),
             "ranks": ((options.ranks, 100), (10 * options.ranks, 100))}
    tools = [tool for tool in options.tools if options.end == "exit" or tool not in ("record", "info")]
    with tempfile.TemporaryDirectory() as folder, contextlib.chdir(folder):
        os.environ.update(QT_QPA_PLATFORM="offscreen", STOPLINE_GDB_RANKS="0", XDG_CONFIG_HOME=folder,
                          XDG_DATA_HOME=folder, XDG_STATE_HOME=folder)
        fixed = {tool: measure(tool, Job("polls", 4, 100, options.end), options.build) for tool in tools}
        results = []
        for pattern in options.patterns:
            for axis in options.axes:
                small, large = (Job(pattern, ranks, calls, options.end) for ranks, calls in sizes[axis])
                results += [compare(tool, axis, (small, large), fixed[tool], options.build) for tool in tools]
    return 0 if all(results) else 1


if __name__ == "__main__":
    sys.exit(main())
