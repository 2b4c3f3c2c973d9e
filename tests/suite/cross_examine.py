#!/usr/bin/env python3
"""Asks seeded questions about rank 0 of a compiled job, and checks them against plain gdb and against each other.

The job must compute the same numbers in each run. The exit code is 1 if an answer hangs or is wrong without a mark.
"""
import argparse
import json
import math
import random
import re
import subprocess
import sys
import tempfile
from collections import Counter
from dataclasses import dataclass
from pathlib import Path

DESIGNATOR = r"(?<![\w.%>])[A-Za-z_]\w*(?:(?:\.|->|%)\w+|{})*"
OF_C = re.compile(DESIGNATOR.format(r"\[(?:[\w *]|[+-](?![+-]))+\]"))
OF_FORTRAN = re.compile(DESIGNATOR.format(r"\([\w ,+*-]+\)"))
MOST_VISITS = 3000  # plain gdb stops at each

# Runs in gdb. It notes the numbers among a place's expressions, and counts the visits.
WITNESS = """
import gdb, json
class Place(gdb.Breakpoint):
    def stop(self):
        self.facts["visits"] += 1
        for text in self.facts["expressions"] if self.facts["visits"] == self.facts["visit"] else ():
            try:
                value = gdb.parse_and_eval(text)
                kind = value.type.strip_typedefs()
                if kind.code in (gdb.TYPE_CODE_INT, gdb.TYPE_CODE_FLT) and kind.sizeof > 1 and value.address:
                    self.facts["numbers"][text] = str(value)
            except gdb.error:
                pass
        return False
gdb.execute("set may-call-functions off")
for facts in places:
    Place(facts["line"]).facts = facts
gdb.execute("run")
with open(result, "w") as file:
    json.dump(places, file)
"""


@dataclass
class Place:
    line: str
    visit: int
    visits: int
    expression: str
    value: str
    exact: bool


def equal(one, other):
    try:
        return one == other or math.isclose(float(one), float(other), rel_tol=1e-7)
    except (TypeError, ValueError):
        return False


class Examination:
    def __init__(self, options, folder):
        self.options, self.folder = options, folder
        self.random = random.Random(options.seed)
        self.scores = Counter()

    def debug(self, verbs):
        script = self.folder / "script"
        script.write_text("".join(f"-{one}\n" for one in ["run", "wait exited", "focus 0", *verbs]))
        output = subprocess.run(
            [self.options.stopline, "--json", "--wait", "120", "--rewind", "checkpoint", "--batch", script, "mpirun",
             "-n", str(self.options.ranks), *self.options.job], stdout=subprocess.PIPE, stderr=subprocess.DEVNULL,
            stdin=subprocess.DEVNULL, text=True, timeout=3600, check=False).stdout
        replies = [json.loads(line) for line in output.splitlines() if line.startswith("{")][3:]
        if len(replies) != len(verbs):
            sys.exit("Stopline has not answered all verbs:\n" + output)
        return replies

    def candidates(self):
        lines = [line for reply in self.debug([f"counts {name} all" for name in self.options.source])
                 for line in reply["data"]["lines"] if 0 < line["counts"][0] <= MOST_VISITS]
        self.random.shuffle(lines)
        for line in lines[:4 * self.options.places]:
            path = Path(line["file"])
            text = path.read_text(errors="replace").splitlines()[line["line"] - 1]
            fortran = path.suffix.lower().startswith(".f")
            code = re.sub(r"""".*?"|'.*?'|""" + ("!.*" if fortran else r"/[*/].*"), "", text)
            # Only the operands of a plain assignment are sure to have been set.
            found = re.match(r"(?!\s*(?:for|do|if|else|while|call)\b)[^=]*[^=<>!/]=([^=&;]*);?\s*$", code, re.I)
            if found:
                yield {"line": f"{path.name}:{line['line']}", "visit": self.random.randint(1, line["counts"][0]),
                       "expressions": (OF_FORTRAN if fortran else OF_C).findall(found[1]), "visits": 0, "numbers": {},
                       "exact": line["exact"]}

    def places(self):
        result, witness = self.folder / "truth", self.folder / "witness.py"
        witness.write_text(f"places, result = {(list(self.candidates()), str(result))!r}\n" + WITNESS)
        others = [":", "-n", str(self.options.ranks - 1), *self.options.job] if self.options.ranks > 1 else []
        subprocess.run(["mpirun", "-n", "1", "gdb", "-nx", "-batch", "-x", witness, "--args", *self.options.job,
                        *others], capture_output=True, stdin=subprocess.DEVNULL, timeout=3600, check=True)
        return [Place(one["line"], one["visit"], one["visits"], *self.random.choice(sorted(one["numbers"].items())),
                      one["exact"]) for one in json.loads(result.read_text()) if one["numbers"]][:self.options.places]

    def judge(self, place, reply, is_right):
        if not reply["ok"]:
            score = "hung" if reply["error"]["code"] == "timeout" else "refused"
        elif is_right(reply["data"]):
            score = "right"
        else:
            score = "wrong" if place.exact else "differs in optimised code"
        self.scores[score] += 1
        if score != "right":
            print(f"{score}: {reply['command']} at {place}:", reply.get("error") or reply["text"][-4:])

    def check(self, place, replies):
        def has_row(data):
            rows = data["visits"][0]["values"]
            return len(rows) == place.visits and equal(rows[place.visit - 1].get("value"), place.value)

        def starts_at_last_write(data):
            lines = [link["location"].get("line") for link in data["links"][1:]]
            is_argument = any(link["what"].startswith("passed to") for link in data["links"])
            return is_argument or all(row["location"].get("line") in lines for row in last_write)

        writes = replies["writes"]
        last_write = writes["data"]["writes"][0]["rows"][-1:] if writes["ok"] else []
        self.judge(place, replies["why"], lambda data: data["reasons"][0]["runs"] == place.visits)
        self.judge(place, replies["values"], has_row)
        self.judge(place, replies["print"], lambda data: equal(data["values"][0]["value"], place.value))
        self.judge(place, writes, lambda _: all(equal(row["value"], place.value) for row in last_write))
        self.judge(place, replies["walk"], lambda data: not data["calls"][0]["returned"])
        self.judge(place, replies["reverse-next"],
                   lambda data: place.line.endswith(f":{data['ranks'][0]['location']['line']}"))
        self.judge(place, replies["origin"], starts_at_last_write)

    def run(self):
        places = self.places()
        scripts = [[f"why {one.line}", f"values {one.expression} at {one.line}", f"goto-visit {one.visit}",
                    f"print {one.expression}", f"writes {one.expression} rank 0", "walk", "next", "wait",
                    "reverse-next", f"origin {one.expression}"] for one in places]
        replies = iter(self.debug([verb for script in scripts for verb in script]))
        for place, script in zip(places, scripts):
            self.check(place, {verb.split()[0]: next(replies) for verb in script})
        print(f"{len(places)} places:", ", ".join(f"{count} {name}" for name, count in self.scores.most_common()))
        return int(not places or self.scores["wrong"] + self.scores["hung"] > 0)


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--stopline", default="stopline")
    parser.add_argument("--source", action="append", required=True, help="a file or function to pick lines from")
    parser.add_argument("--ranks", type=int, default=2)
    parser.add_argument("--places", type=int, default=20)
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("job", nargs=argparse.REMAINDER)
    with tempfile.TemporaryDirectory() as folder:
        return Examination(parser.parse_args(), Path(folder)).run()


if __name__ == "__main__":
    sys.exit(main())
