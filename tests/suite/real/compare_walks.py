#!/usr/bin/env python3
"""Counts the assignments that `walk` shows in an optimised build, out of those that it shows in an unoptimised one.

Both builds must compute the same numbers, so compile them without fused operations. Loop counters and pointers do not
count. The exit code is 1 if the lists of an assignment contradict each other.
"""
import argparse
import json
import re
import subprocess
import sys
import tempfile
from collections import Counter
from pathlib import Path

from statements import statement_at
from witnesses import PATIENCE

EQUAL, PARTLY, UNCONFIRMED, MISSING, DIFFERENT = OUTCOMES = "equal", "in part", "unconfirmed", "missing", "different"


def walks(options, program):
    """For each call, the assignments by their file, line and target."""
    verbs = ["catch MPI_Finalize", "run", "wait", *(f"walk {call} all rank 0" for call in options.call)]
    with tempfile.NamedTemporaryFile("w") as script:
        print(*verbs, sep="\n", file=script, flush=True)
        output = subprocess.run(
            [options.stopline, "--json", "--wait", str(PATIENCE), "--rewind", "checkpoint", "--batch", script.name,
             "mpirun", "-n", str(options.ranks), program, *options.arguments], stdin=subprocess.DEVNULL,
            capture_output=True, text=True, timeout=2 * PATIENCE, check=False)
    replies = [json.loads(line) for line in output.stdout.splitlines() if line.startswith("{")]
    if output.returncode != 0:
        sys.exit(output.stdout[-2000:] + output.stderr[-2000:])
    return [{(line["location"]["file"], line["location"]["line"], one["expression"]): one
             for line in reply["data"]["calls"][0]["lines"] for one in line["assigned"]}
            for reply in replies if reply["verb"] == "walk"]


def is_counted(key, assignment):
    """An argument of a call is shown only if it has changed, which can depend on its unset value."""
    text = statement_at(*key[:2]).text.lower()
    is_counter = text.startswith(("for ", "for(", "do "))
    return not is_counter and re.search(r"=|\+\+|--", text) and not assignment["values"][0].startswith("0x")


def outcome(true, shown):
    """A list has its first three values and its last one, so a shorter list can have those of other passes."""
    if shown is None or true is None:
        return MISSING if shown is None else UNCONFIRMED
    if (shown["count"], shown["values"]) == (true["count"], true["values"]):
        return EQUAL
    if shown["count"] >= true["count"]:
        return DIFFERENT
    if set(shown["values"]) <= set(true["values"]):
        return PARTLY
    return UNCONFIRMED if true["count"] > len(true["values"]) else DIFFERENT


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--call", action="append", required=True, help="a function, and the number of its call")
    parser.add_argument("--verbose", action="store_true", help="list the missing assignments too")
    parser.add_argument("--stopline", default="stopline")
    parser.add_argument("--ranks", type=int, default=1)
    parser.add_argument("unoptimised")
    parser.add_argument("optimised")
    parser.add_argument("arguments", nargs=argparse.REMAINDER)
    options = parser.parse_args()
    differs = False
    for call, true, shown in zip(options.call, walks(options, options.unoptimised), walks(options, options.optimised)):
        table = Counter()
        for key in sorted(true.keys() | shown.keys()):
            if not is_counted(key, true.get(key) or shown[key]):
                continue
            result = outcome(true.get(key), shown.get(key))
            table[result] += 1
            if result in (UNCONFIRMED, DIFFERENT) or (options.verbose and result != EQUAL):
                lists = [(one[key]["count"], one[key]["values"]) for one in (true, shown) if key in one]
                print(f"{result}: {key[2]} at {Path(key[0]).name}:{key[1]}", *lists)
        print(f"{call}:", ", ".join(f"{table[one]} {one}" for one in OUTCOMES))
        differs = differs or table[DIFFERENT] > 0
    return int(differs)


if __name__ == "__main__":
    sys.exit(main())
