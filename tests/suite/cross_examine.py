#!/usr/bin/env python3
"""Asks seeded questions about rank 0 of a job, and checks the answers against a live run and against each other.

Plain gdb or Python's trace function observes that run, so the job must compute the same numbers each time. Lines that
read clocks can be left out. The exit code is 1 if an answer hangs or is wrong without a mark. gdb shares the line table
with Stopline, so examine_generated.py is the stricter judge of lines.
"""
import argparse
import json
import math
import os
import random
import re
import subprocess
import sys
import tempfile
from collections import Counter
from dataclasses import dataclass
from pathlib import Path

HERE = Path(__file__).resolve().parent
DESIGNATOR = r"(?<![\w.%>])[A-Za-z_]\w*(?:(?:\.|->|%)\w+|{})*"
# The operands and the comments of each language.
C = DESIGNATOR.format(r"\[(?:[\w *]|[+-](?![+-]))+\]"), r"/[*/].*"
FORTRAN = DESIGNATOR.format(r"\([\w ,+*-]+\)"), "!.*"
PYTHON = DESIGNATOR.format(r"\[[\w ,+*-]+\]"), "#.*"
# Only the operands of a plain assignment are sure to have been set.
ASSIGNMENT = re.compile(r"(?!\s*(?:for|do|if|elif|else|while|call|def|return)\b)"
                        r"((?:[^=(]|\([^=]*\))*?)(?<![<>!])[-+*]?=([^=&;]*[^=&;,(\\\s]);?\s*$", re.I)
INTRINSIC = re.compile(r"(abs|mod|modulo|size|[lu]bound|floor|ceiling|kind)\(", re.I)
CONDITION = re.compile(r"\b(if|elif|elseif|else|for|while|do|switch|select|case|where|except|match|try)\b|\?|&&|\|\||"
                       r"\.and\.|\.or\.", re.I)
STORE = re.compile(r"=|\+\+|--|[({]|\b(for|import|read|return)\b", re.I)
MOST_VISITS = 3000  # plain gdb stops at each


@dataclass
class Place:
    file: str
    line: int
    exact: bool
    target: str
    expressions: list
    visit: int
    visits: int
    numbers: dict
    unstored: list
    expression: str = ""

    def verbs(self):
        at = f"{'/'.join(Path(self.file).parts[-2:])}:{self.line}"
        return {"focus": "focus 0", "counts": f"counts {self.file} all", "why": f"why {at}",
                "values": f"values {self.expression} at {at}",
                "go": f"goto-visit {self.visit}", "print": f"print {self.expression}", "locals": "locals",
                "writes": f"writes {self.expression} rank 0", "next": "next", "wait": "wait",
                "result": f"print {self.target}", "walk": "walk all", "back": "reverse-next",
                "again": f"values {self.expression} at {at}", "return": f"goto-visit {self.visit}",
                "origin": f"origin {self.expression}", "operand": "operand 1"}


def number_in(text):
    try:
        return float(str(text).rpartition(": ")[2])  # a reference has its address first
    except ValueError:
        return None


def equal(one, other):
    pair = number_in(one), number_in(other)
    return one == other or (None not in pair and math.isclose(*pair, rel_tol=2e-7))


def is_marked(verb, data):
    """The reply doubts its own answer. The general note on optimised code counts only for counts and visits."""
    if verb in ("counts", "why", "walk"):
        return any(one.get("exact") is False for key in ("lines", "reasons", "calls") for one in data.get(key, []))
    return any("doubt" in one for one in data.get("values", [])) or any(
        re.search("may give wrong values|visits can be merged|may be at line|may not be exact|without an instruction",
                  note) for note in data.get("notes", []))


def line_has(pattern, location):
    """Of a line that continues a statement, the lines before it count too."""
    path, line = Path(location.get("file", "")), location.get("line", 0)
    lines = path.read_text(errors="replace").split("\n") if path.is_file() else []
    first = line
    while 1 < first <= len(lines) and re.search(r"[-+*/,&(\\]\s*$", lines[first - 2]):
        first -= 1
    return any(pattern.search(text) for text in lines[max(first, 1) - 1:line])


class Judge:
    """Each check returns None if it does not apply."""

    def __init__(self, place, replies, coverage):
        self.place, self.replies = place, replies
        self.value = place.numbers[place.expression]
        self.count = coverage.get((Path(place.file).name, place.line), place.visits)

    def data(self, name):
        return self.replies[name]["data"] if self.replies.get(name, {}).get("ok") else None

    def last_write(self):
        return self.data("writes")["writes"][0]["rows"][-1:] if self.data("writes") else []

    def counts(self, data):
        # gcov adds the exit of a Fortran loop to its last line.
        truths = [self.count, self.place.visits] if Path(self.place.file).suffix[:2] in (".f", ".F") else [self.count]
        return any(one["counts"][0] in truths for one in data["lines"] if one["line"] == self.place.line)

    def why(self, data):
        reason = data["reasons"][0]
        return reason["runs"] in (self.count, self.place.visits) and all(
            line_has(CONDITION, one["location"]) for one in reason["branches"])

    def values(self, data):
        rows = data["visits"][0]["values"]
        return len(rows) == self.place.visits and equal(rows[self.place.visit - 1].get("value"), self.value)

    def print(self, data):
        return equal(data["values"][0].get("value"), self.value)

    def locals(self, data):
        shown = {one["name"]: one.get("value") for one in reversed(data["ranks"][0]["variables"])}
        known = [equal(shown[name], value) for name, value in self.place.numbers.items() if name in shown]
        return all(known) if known else None

    def is_initial(self):
        """The value may never have been written."""
        links = (self.data("origin") or {}).get("links", [])
        return number_in(self.value) == 0 or any(link["what"].startswith("never written") for link in links)

    def writes(self, _):
        if not self.last_write():
            return None if self.is_initial() else False
        return all(equal(row["value"], self.value) and line_has(STORE, row["location"]) for row in self.last_write())

    def walk(self, data):
        call = data["calls"][0]
        before, after = (self.data(one)["ranks"][0]["location"].get("function") for one in ("go", "wait"))
        if before != after:
            return None
        lines = [one for one in call["lines"] if one["location"]["line"] == self.place.line]
        printed = self.data("result")["values"][0] if self.data("result") else {}
        result = None if "doubt" in printed else printed.get("value")
        assigned = [one["values"][-1] for line in lines for one in line["assigned"]
                    if one["expression"] == self.place.target and number_in(result) is not None]
        return bool(lines) and not call["returned"] and all(equal(one, result) for one in assigned)

    def back(self, data):
        before, after = (self.data(one)["ranks"][0]["location"].get("function") for one in ("go", "wait"))
        return data["ranks"][0]["location"].get("line") == self.place.line if before == after else None

    def origin(self, data):
        lines = [link["location"].get("line") for link in data["links"][1:]]
        # A Python float is followed to where it was computed, and an argument into the caller.
        is_passed_on = any(link["what"].startswith("passed to") for link in data["links"]) or (
            self.place.file.endswith(".py") and not self.value.lstrip("-").isdigit())
        begins_there = is_passed_on or all(row["location"].get("line") in lines for row in self.last_write())
        stores = all(line_has(STORE, link["location"]) for link in data["links"] if link["what"].startswith("assigned"))
        return bool(lines) and begins_there and stores and equal(data["links"][0]["value"], self.value)

    def operand(self, data):
        known = self.data("origin")
        return any(equal(link["value"], known["operands"][0]["value"])
                   for link in data["links"] if link["number"] > known["links"][-1]["number"])

    def score(self, name):
        reply = self.replies[name]
        if name == "operand" and not (self.data("origin") or {}).get("operands"):
            return None
        if not reply["ok"] and reply["error"]["code"] == "timeout":
            return "hung"
        if name in ("writes", "origin") and not reply["ok"] and self.place.expression in self.place.unstored:
            return "optimised out"
        if not reply["ok"] or (name not in ("counts", "why", "values") and not (self.data("go") and self.data("wait"))):
            return "refused"
        verdicts = {True: "right", False: "marked" if is_marked(name, reply["data"]) else "wrong", None: None}
        return verdicts[getattr(self, name)(reply["data"])]


class Examination:
    def __init__(self, options, folder):
        self.options, self.folder = options, folder
        self.random = random.Random(options.seed)

    def debug(self, verbs):
        script = self.folder / "script"
        script.write_text("".join(f"-{one}\n" for one in ["run", "wait exited", "focus 0", *verbs]))
        output = subprocess.run(
            [self.options.stopline, "--json", "--wait", "120", "--rewind", "checkpoint", "--batch", script, "mpirun",
             "-n", str(self.options.ranks), *self.options.job], stdout=subprocess.PIPE, stderr=subprocess.DEVNULL,
            stdin=subprocess.DEVNULL, text=True, timeout=3600, check=False).stdout
        if self.options.log:
            self.options.log.write_text(output)
        replies = [json.loads(line) for line in output.splitlines() if line.startswith("{")][3:]
        if len(replies) != len(verbs):
            sys.exit("Stopline has not answered all verbs:\n" + output)
        return replies

    def launch(self, first_rank, **variables):
        others = [":", "-n", str(self.options.ranks - 1), *self.options.job] if self.options.ranks > 1 else []
        subprocess.run(["mpirun", "-n", "1", *first_rank, *others], stdout=subprocess.DEVNULL, stdin=subprocess.DEVNULL,
                       env={**os.environ, **variables}, timeout=3600, check=True)

    def candidates(self):
        lines = [line for reply in self.debug([f"counts {name} all" for name in self.options.source or ["executed"]])
                 for line in reply["data"]["lines"] if 0 < line["counts"][0] <= MOST_VISITS]
        self.random.shuffle(lines)
        for line in lines:
            path = Path(line["file"])
            text = path.read_text(errors="replace").split("\n")[line["line"] - 1] if path.is_file() else ""
            operand, comment = {".f": FORTRAN, ".p": PYTHON}.get(path.suffix.lower()[:2], C)
            found = ASSIGNMENT.match(re.sub(r"""".*?"|'.*?'|""" + comment, "", text))
            if not found or text.count("(") != text.count(")") or re.search(self.options.skip, path.name + text, re.I):
                continue
            targets = re.findall(operand, found[1])
            expressions = [one for one in re.findall(operand, found[2]) if not INTRINSIC.match(one)]
            if targets and expressions:
                yield Place(line["file"], line["line"], line["exact"], targets[-1], expressions,
                            self.random.randint(1, line["counts"][0]), 0, {}, [])

    def places(self):
        exchange, job = self.folder / "places", self.options.job
        exchange.write_text(json.dumps([vars(one) for one in self.candidates()][:6 * self.options.places + 30]))
        if Path(job[0]).name.startswith("python"):
            witness = [job[0], HERE / "witness_python.py", *job[1:]]
        else:
            witness = ["gdb", "-nx", "-batch", "-x", HERE / "witness_gdb.py", "--args", *job]
        self.launch(witness, WITNESS_PLACES=str(exchange))
        return [Place(**{**one, "expression": self.random.choice(sorted(one["numbers"]))})
                for one in json.loads(exchange.read_text()) if one["numbers"]][:self.options.places]

    def coverage(self):
        counts = Counter()
        if self.options.coverage:
            self.launch([self.options.coverage, *self.options.job[1:]], GCOV_PREFIX=str(self.folder))
        for data in self.folder.rglob("*.gcda"):
            data.with_suffix(".gcno").symlink_to("/" / data.relative_to(self.folder).with_suffix(".gcno"))
            report = json.loads(subprocess.check_output(["gcov", "--json-format", "--stdout", data], timeout=600))
            for file in report["files"]:
                for line in file["lines"]:
                    counts[Path(file["file"]).name, line["line_number"]] += line["count"]
        return counts

    def run(self):
        places, coverage, scores = self.places(), self.coverage(), Counter()
        answers = iter(self.debug([verb for place in places for verb in place.verbs().values()]))
        for place in places:
            judge = Judge(place, {name: next(answers) for name in place.verbs()}, coverage)
            for name in "counts why values print locals writes walk back origin operand".split():
                score, reply = judge.score(name), judge.replies[name]
                scores.update([score] if score else [])
                if score not in (None, "right", "optimised out"):
                    print(f"{score}: {reply['command']} at {Path(place.file).name}:{place.line}, visit {place.visit} "
                          f"of {place.visits}, {place.numbers}:", reply.get("error") or reply["text"][-4:])
        print(f"{len(places)} places:", ", ".join(f"{count} {name}" for name, count in scores.most_common()))
        return int(not places or scores["wrong"] + scores["hung"] > 0)


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--stopline", default="stopline")
    parser.add_argument("--source", action="append", help="a file or function to pick lines from (default: all)")
    parser.add_argument("--skip", default="time|clock|elapsed", help="a pattern for the lines and files to leave out")
    parser.add_argument("--coverage", help="the program built with -O0 --coverage; gcov then judges the counts")
    parser.add_argument("--log", type=Path, help="a file for all replies")
    parser.add_argument("--ranks", type=int, default=2)
    parser.add_argument("--places", type=int, default=20)
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("job", nargs=argparse.REMAINDER)
    with tempfile.TemporaryDirectory() as folder:
        return Examination(parser.parse_args(), Path(folder)).run()


if __name__ == "__main__":
    sys.exit(main())
