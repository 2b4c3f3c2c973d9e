#!/usr/bin/env python3
"""Times reverse steps and origin steps until the variables show, against a rollback of one rank.

usage: measure.py BUILD
"""
import os
import statistics
import subprocess
import sys
import time
from pathlib import Path

BUILD = Path(sys.argv[1]).resolve()
LOOPS = BUILD / "tests/e2e/reverse/openmpi/loops_c"
SOURCE = (Path(__file__).resolve().parents[2] / "e2e/reverse/programs/loops.c").read_text().splitlines()
STORE, TURN = (next(f"loops.c:{i}" for i, text in enumerate(SOURCE, 1) if f"/* {mark}" in text)
               for mark in ("STORE", "TURN"))


def timed(verb: str, rank: int = 0) -> str:
    return f"echo begin; {verb}; locals {rank}; echo end; "


def times(verbs: str, *job: object, perf: bool = True) -> list[float]:
    environment = dict(os.environ, **({} if perf else {"STOPLINE_NO_PERF_EVENTS": "1"}))
    command = [str(word) for word in (BUILD / "bin/stopline", "--rewind", "checkpoint", "--batch", "-", *job)]
    with subprocess.Popen(command, text=True, env=environment, stdin=subprocess.PIPE, stdout=subprocess.PIPE,
                          stderr=subprocess.STDOUT) as process:
        assert process.stdin and process.stdout
        process.stdin.write(verbs.replace("; ", "\n"))
        process.stdin.close()
        lines = [(time.monotonic(), text) for text in process.stdout]
    if process.returncode != 0:
        sys.exit("".join(text for _, text in lines))
    marks = [moment for moment, text in lines if text in ("begin\n", "end\n")]
    return [end - begin for begin, end in zip(marks[::2], marks[1::2])]


def in_turns(stop: str, moves: str, length: int, perf: bool = True) -> list[float]:
    """Each measurement is in a new turn of the program, so no snapshot of the one before helps."""
    verbs = f"break {stop}; run; wait; " + f"sleep 0.6; {moves}present; continue; wait; " * 3
    return times(verbs, "-n", 1, LOOPS, "plain", length + 2, perf=perf)


def main() -> None:
    rollback = statistics.median(in_turns(TURN, timed("rollback"), 10))
    print(f"rollback: {rollback:.2f} s")

    def report(name: str, seconds: list[float]) -> None:
        middle = statistics.median(seconds)
        print(f"{name}: {middle:.2f} s, at most {max(seconds):.2f} s, {middle / rollback:.1f} rollbacks", flush=True)

    for length, perf in ((10, True), (10_000, True), (10_000, False), (100_000, True)):
        seconds = in_turns(TURN, timed("reverse-step") * 2, length, perf)
        report(f"into a loop of {length}{'' if perf else ', no perf events'}", seconds[::2])
        report("  the next step", seconds[1::2])
    for perf in (True, False):
        report(f"from a conditional breakpoint in iteration 10000{'' if perf else ', no perf events'}",
               in_turns(f"{STORE} if i == 10000", timed("reverse-step"), 10_000, perf))
    report("origin of element 900000", in_turns(TURN, timed("origin cells[900000]"), 1_000_000))
    report("the 41 steps through nan_through_halo",
           times("break nan_through_halo.c:23; run; wait; sleep 1; " + timed("origin u[1]") + timed("operand") * 40
                 + "expect where 3 nan_through_halo.c:12", "-n", 4, BUILD / "demo/nan_through_halo"))
    for build in "cpp", "O2":
        report(f"first-nan in nan_from_root_{build}",
               times("run; wait exited; " + timed("first-nan", 2) * 3,
                     "-n", 3, LOOPS.with_name(f"nan_from_root_{build}")))


main()
