#!/usr/bin/env python3
"""Checks at seeded places that Stopline's time step is the one that a program prints.

Each round draws a printed step. It goes to the statement that printed it, and then to a random MPI call between that
line and the next printed step. The exit code is 1 unless all places are right.
"""
import argparse
import json
import os
import random
import re
import subprocess
import sys
import tempfile
from dataclasses import dataclass
from typing import Any

Reply = dict[str, Any]
PATIENCE = 600  # seconds for one command


@dataclass
class Printed:
    step: int
    text: str
    nth: int  # among the rank's lines that contain the text


class Session:
    """A served run of the job."""

    def __init__(self, stopline: str, folder: str) -> None:
        self.stopline = stopline
        self.environment = {**os.environ, "STOPLINE_RUNS": folder}

    def call(self, *arguments: str) -> "subprocess.CompletedProcess[str]":
        return subprocess.run([self.stopline, *arguments], env=self.environment, stdin=subprocess.DEVNULL,
                              capture_output=True, text=True, timeout=PATIENCE, check=False)

    def ask(self, command: str) -> Reply:
        done = self.call("do", "--json", command)
        replies = [json.loads(line) for line in done.stdout.splitlines() if line.startswith("{")]
        return replies[-1] if replies else {"ok": False, "error": {"message": done.stdout + done.stderr}}

    def require(self, command: str) -> Reply:
        reply = self.ask(command)
        if not reply["ok"]:
            sys.exit(f"`{command}` has failed: {reply['error']['message']}")
        return reply

    def go_to(self, line: Printed, rank: int) -> int:
        """Returns the rank's last event there."""
        self.require(f"goto-output {json.dumps(line.text)} {line.nth} rank {rank}")
        return int(next(one for one in self.require("ranks")["data"]["ranks"] if one["rank"] == rank)["event"])

    def step(self) -> int | str:
        """Returns the time step, or the reason why there is none."""
        reply = self.ask("time-steps")
        step: int | str = reply.get("data", {}).get("step", reply.get("error", {}).get("message", "no step"))
        return step


def printed_steps(session: Session, pattern: str, rank: int) -> list[Printed]:
    """The first line of each step."""
    output = session.require(f"output {rank}")["data"]["output"]
    lines = "\n".join(one["text"].rstrip("\n") for one in output).split("\n")
    found: dict[int, Printed] = {}
    for number, line in enumerate(lines):
        if match := re.search(pattern, line):
            nth = sum(match[0] in earlier for earlier in lines[:number + 1])
            found.setdefault(int(match[1]), Printed(int(match[1]), match[0], nth))
    return list(found.values())


def steps_between(earlier: int, later: int, prints: str) -> range:
    """The steps of the MPI calls between two printed lines."""
    return range(earlier + (prints == "end"), later + (prints != "start"))


def judge(place: str, answer: int | str, truth: range) -> bool:
    expected = str(truth[0]) if len(truth) == 1 else f"{truth[0]} to {truth[-1]}"
    print(f"{'right' if answer in truth else 'WRONG'}: {place}: expected {expected}, got {answer}", flush=True)
    return answer in truth


def examine(session: Session, options: argparse.Namespace) -> list[bool]:
    rank = options.rank
    for command in ("run", "wait exited", f"focus {rank}"):
        session.require(command)
    print(*session.require(f"time-steps {options.choose}")["text"], sep="\n")
    lines = printed_steps(session, options.pattern, rank)
    if len(lines) < 2:
        sys.exit(f"rank {rank} has printed fewer than two steps")
    draw = random.Random(options.seed)
    events: dict[int, int] = {}
    results = []
    for index in draw.sample(range(len(lines)), min(options.places, len(lines))):
        line = lines[index]
        events[index] = session.go_to(line, rank)
        results.append(judge(f"at `{line.text}`", session.step(), range(line.step, line.step + 1)))
        # A step without MPI calls is passed over, so the range can grow.
        first, last = (index, index + 1) if index + 1 < len(lines) else (index - 1, index)
        while True:
            for one in (first, last):
                events[one] = events[one] if one in events else session.go_to(lines[one], rank)
            if events[first] < events[last] or (first == 0 and last + 1 == len(lines)):
                break
            first, last = (first, last + 1) if last + 1 < len(lines) else (first - 1, last)
        event = draw.randint(events[first] + 1, max(events[last], events[first] + 1))
        for command in (f"point {rank} {event} before", "stopline past", "go"):
            session.require(command)
        truth = steps_between(lines[first].step, lines[last].step, options.prints)
        results.append(judge(f"at the call of event {event}", session.step(), truth))
    return results


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--stopline", default="stopline")
    parser.add_argument("--pattern", required=True, help="matches a printed step; its first group is the number")
    parser.add_argument("--prints", choices=("start", "end", "middle"), default="middle",
                        help="whether a step prints before its MPI calls, after them, or between them")
    parser.add_argument("--rank", type=int, default=0, help="the rank that prints")
    parser.add_argument("--places", type=int, default=10, help="the number of printed steps to draw")
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--choose", default="", help="arguments of `time-steps` that choose the loop or the counter")
    parser.add_argument("job", nargs="+", help="as for `stopline serve`")
    options = parser.parse_args()
    with tempfile.TemporaryDirectory() as folder:
        session = Session(options.stopline, folder)
        started = session.call("serve", *options.job)
        if started.returncode != 0:
            sys.exit(started.stdout + started.stderr)
        try:
            results = examine(session, options)
        finally:
            session.call("do", "quit")
    print(f"{sum(results)} of {len(results)} places are right")
    return 0 if all(results) else 1


if __name__ == "__main__":
    sys.exit(main())
