#!/usr/bin/env python3
"""Prints the longest stalls of the window in each stage of a simulated job that hangs.

A stall is the processor time of one turn of the event loop. The exit code is 1 if one exceeds 0.2 s.
"""
import argparse
import os
import subprocess
import sys
import tempfile
from pathlib import Path

MOST_SECONDS = 0.2
STAGES = {"start": "run\nwait events 1 12", "pause": "pause", "stacks": "stacks 1-{last}",
          "show": "show {last}",
          "stopline": "point {last} call 6 after\nstopline nearest", "zoom": "zoom all\nzoom 4",
          "end": "kill"}
# Each stage leaves the window some time for its deferred work, and then notes its own end.
AFTER_STAGE = f"sleep 2\nshell {sys.executable} -c 'import time; print(time.monotonic())' >> ends\n"


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("build", type=lambda text: Path(text).resolve())
    parser.add_argument("--ranks", type=int, default=16_384)
    parser.add_argument("--pattern", default="polls")
    parser.add_argument("--rounds", type=int, default=3)
    options = parser.parse_args()
    programs = options.build / "tests/e2e/scale"
    with tempfile.TemporaryDirectory() as name:
        folder = Path(name)
        script = "".join(f"{verbs}\n{AFTER_STAGE}" for verbs in STAGES.values())
        (folder / "script").write_text(script.format(last=options.ranks - 1))
        environment = dict(os.environ, QT_QPA_PLATFORM="offscreen", STOPLINE_GDB_RANKS="0", XDG_CONFIG_HOME=name,
                           XDG_DATA_HOME=name, XDG_STATE_HOME=name, STOPLINE_STALLS="stalls",
                           LD_PRELOAD=str(options.build / "bin/libstall_clock.so"))
        done = subprocess.run([options.build / "bin/stopline", "--session-script", "script", "--wait", "900",
                               "--launcher", programs / "simulated_launcher", "-n", str(options.ranks),
                               programs / "idle", options.pattern, str(options.rounds), "hang"],
                              cwd=folder, env=environment, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE,
                              stderr=subprocess.STDOUT, text=True)
        if done.returncode != 0:
            sys.exit(f"stopline has ended with {done.returncode}:\n{done.stdout[-2000:]}")
        stalls = [tuple(map(float, line.split())) for line in (folder / "stalls").read_text().splitlines()]
        ends = list(map(float, (folder / "ends").read_text().split()))
    longest = 0.0
    for stage, begin, end in zip(STAGES, [0.0, *ends], ends):
        own = sorted((seconds for seconds, at in stalls if begin < at <= end), reverse=True)
        print(f"{stage:9} longest {own[0] if own else 0:5.2f} s, {sum(one > MOST_SECONDS for one in own):3} above "
              f"{MOST_SECONDS} s, {sum(own):5.1f} s in turns above 0.02 s")
        longest = max([longest, *own])
    return int(longest > MOST_SECONDS)


if __name__ == "__main__":
    sys.exit(main())
