#!/usr/bin/env python3
"""Takes the prompt through the hang of a simulated halo exchange, after 60 s and after ten times as long.

It prints the processor time of the stopline process in each stage, and its peak memory. The exit code is 1 if a
stage misses its target against the job's start, or if the longer job costs half as much again.
"""
import argparse
import os
import re
import subprocess
import sys
import tempfile
import threading
from pathlib import Path

STEPS_PER_MINUTE = 100_000  # A step has 6 calls, and a rank makes 10,000 calls per second.
EVENTS_PER_STEP = 12
MOST_GROWTH = 1.5
PATIENCE_SECONDS = 600
VERDICT = "pause, stacks and verdict"
STOPLINE = "stopline in the last step"
TARGETS = {VERDICT: 1, STOPLINE: 2}


class Prompt:
    """Types lines into a debugger, and reads its output."""

    def __init__(self, process: subprocess.Popen[str]) -> None:
        self.process = process
        self.output: list[str] = []
        self.seconds = 0.0

    def perform(self, *lines: str) -> None:
        assert self.process.stdin is not None
        marker = f"marker-{len(self.output)}"
        self.process.stdin.write("".join(f"{line}\n" for line in (*lines, f"echo {marker}")))
        self.process.stdin.flush()
        self.await_line(rf"(?<!echo ){marker}$")

    def await_line(self, pattern: str) -> None:
        assert self.process.stdout is not None
        found = any(re.search(pattern, line) for line in self.output)
        while not found:
            line = self.process.stdout.readline()
            if not line:
                sys.exit(f"The output lacks {pattern}:\n{''.join(self.output[-20:])}")
            self.output.append(line)
            found = re.search(pattern, line) is not None

    def lap(self) -> float:
        user, system = Path(f"/proc/{self.process.pid}/stat").read_text().rpartition(")")[2].split()[11:13]
        before, self.seconds = self.seconds, (int(user) + int(system)) / os.sysconf("SC_CLK_TCK")
        return self.seconds - before

    def megabytes(self) -> float:
        peak = re.search(r"VmHWM:\s+(\d+)", Path(f"/proc/{self.process.pid}/status").read_text())
        assert peak is not None
        return int(peak[1]) / 1024


def measure(build: Path, ranks: int, steps: int) -> dict[str, float]:
    programs = build / "tests/e2e/scale"
    command = [str(build / "bin/stopline"), "--cli", "--launcher", str(programs / "simulated_launcher"), "-n",
               str(ranks), str(programs / "idle"), "long-halo", str(steps), "hang"]
    last_step = 3 + (steps - 1) * EVENTS_PER_STEP
    with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
                          text=True) as process:
        limit = threading.Timer(PATIENCE_SECONDS, process.kill)
        limit.start()
        try:
            prompt = Prompt(process)
            prompt.perform("run", "wait running")
            costs = {"start": prompt.lap()}
            # The prompt asks for the gdb of the first rank that stops, and no gdb is simulated.
            prompt.perform(f"wait events {ranks - 1} {last_step}", "focus 0", "pause", "focus all", "pause",
                           f"stacks 1-{ranks - 1}")
            prompt.await_line(rf"\[{ranks - 1}\] main solver.c:31")
            prompt.await_line(rf"Deadlock: .*rank {ranks - 1} waits in MPI_Recv")
            costs[VERDICT] = prompt.lap()
            prompt.perform(f"point 0 {last_step} before", "stopline past")
            prompt.await_line(rf"\[{ranks - 1}\] after {last_step - 1} MPI_Allreduce")
            costs[STOPLINE] = prompt.lap()
            costs["peak memory"] = prompt.megabytes()
        finally:
            limit.cancel()
            process.kill()
    return costs


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("build", type=lambda text: Path(text).resolve())
    parser.add_argument("--ranks", type=int, default=16_384)
    options = parser.parse_args()
    with tempfile.TemporaryDirectory() as folder:
        os.environ.update(STOPLINE_GDB_RANKS="0", XDG_CONFIG_HOME=folder, XDG_DATA_HOME=folder, XDG_STATE_HOME=folder)
        short, long = (measure(options.build, options.ranks, minutes * STEPS_PER_MINUTE) for minutes in (1, 10))
    misses = 0
    for stage, cost in short.items():
        unit = "MB" if stage == "peak memory" else "s"
        row = f"{stage:28}{cost:8.1f} {unit} after 60 s, {long[stage]:8.1f} {unit} after 600 s"
        is_missed = long[stage] > MOST_GROWTH * max(cost, 1)
        if stage in TARGETS:
            row += f"; {cost / short['start']:.2f} of the start (target {TARGETS[stage]})"
            is_missed = is_missed or cost > TARGETS[stage] * short["start"]
        print(row + ("  MISSED" if is_missed else ""))
        misses += is_missed
    return 1 if misses else 0


if __name__ == "__main__":
    sys.exit(main())
