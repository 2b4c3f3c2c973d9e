#!/usr/bin/env python3
"""Prints the debugger's processor time for commands to all ranks of a simulated job that hangs.

Each time is also given as a multiple of the job's start. The exit code is 1 if one exceeds its target.
"""
import argparse
import dataclasses
import os
import re
import subprocess
import sys
import tempfile
from pathlib import Path


@dataclasses.dataclass(frozen=True)
class Stage:
    name: str
    verbs: str
    target: float | None = None  # as a multiple of the start


WITHOUT_GDB = (Stage("start", "run\nwait running"),
               Stage("traces", "wait events {last} 12"),
               Stage("pause, stacks, verdict", "pause\nstacks\nexpect findings contains rank {last} is the odd one", 1))
WITH_GDB = (Stage("start of all gdbs", "break solver.c:50"),
            Stage("breakpoint", "break solver.c:51", 2),
            Stage("step", "next\nexpect stack {last} contains solver.c:32", 2),
            Stage("print, equal", "print count", 2),
            Stage("print, distinct", "print rank", 2),
            Stage("continue", "continue\nwait running"))
END = (Stage("kill", "kill"),)
# The shell's parent is the debugger.
AFTER_STAGE = "shell cat /proc/$PPID/stat >> times; cat /proc/$PPID/status > status\n"


def processor_seconds(stat: str) -> float:
    fields = stat.rpartition(")")[2].split()
    return (int(fields[11]) + int(fields[12])) / os.sysconf("SC_CLK_TCK")


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("build", type=lambda text: Path(text).resolve())
    parser.add_argument("--ranks", type=int, default=16_384)
    parser.add_argument("--window", action="store_true", help="use the window instead of --batch")
    parser.add_argument("--no-gdbs", action="store_true", help="leave out the commands that need gdb")
    options = parser.parse_args()
    stages = WITHOUT_GDB + (() if options.no_gdbs else WITH_GDB) + END
    programs = options.build / "tests/e2e/scale"
    with tempfile.TemporaryDirectory() as name:
        folder = Path(name)
        script = "".join(f"{stage.verbs}\n{AFTER_STAGE}" for stage in stages)
        (folder / "script").write_text(script.format(last=options.ranks - 1))
        environment = dict(os.environ, QT_QPA_PLATFORM="offscreen", STOPLINE_GDB_RANKS="0", XDG_CONFIG_HOME=name,
                           XDG_DATA_HOME=name, XDG_STATE_HOME=name)
        done = subprocess.run([options.build / "bin/stopline", "--session-script" if options.window else "--batch",
                               "script", "--wait", "900", "--launcher", programs / "simulated_launcher",
                               "-n", str(options.ranks), programs / "idle", "polls", "3", "hang"],
                              cwd=folder, env=environment, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE,
                              stderr=subprocess.STDOUT, text=True)
        if done.returncode != 0:
            sys.exit(f"stopline has ended with {done.returncode}:\n{done.stdout[-2000:]}")
        ends = list(map(processor_seconds, (folder / "times").read_text().splitlines()))
        peak = int(re.findall(r"VmHWM:\s+(\d+)", (folder / "status").read_text())[0])
    missed = False
    for stage, begin, end in zip(stages, [0.0, *ends], ends):
        seconds = end - begin
        misses = stage.target is not None and seconds > stage.target * ends[0]
        print(f"{stage.name:23} {seconds:6.2f} s {1e6 * seconds / options.ranks:6.0f} us per rank "
              f"{seconds / ends[0]:5.2f} starts{f', above {stage.target}' if misses else ''}")
        missed = missed or misses
    print(f"peak memory {peak // 1024} MB, {peak / options.ranks:.0f} KB per rank")
    return int(missed)


if __name__ == "__main__":
    sys.exit(main())
