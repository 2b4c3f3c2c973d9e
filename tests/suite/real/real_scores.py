"""Scores Stopline's replies against the facts of witnesses.py, by the rules of answer_scores.py.

Each function takes the data of a reply and a Place.
"""
import itertools
import math
from collections import defaultdict
from pathlib import Path
from typing import NamedTuple

from answer_scores import MARKED, OPTIMISED_OUT, REFUSED, RIGHT, WRONG, is_subsequence
from statements import BRANCHING, loops_ending_at, statement_at

LISTED_VISITS = 100


class Place(NamedTuple):
    verb: str
    rank: int
    task: dict  # with the results of the witness
    lines: dict  # the LineFacts of the rank
    is_optimised: bool

    @property
    def facts(self):
        return self.lines[self.task["file"], self.task["line"]]

    @property
    def counts(self):
        """gcov adds the exits of a Fortran DO loop to the last line of its body, so each reading of that is true."""
        file, line = self.task["file"], self.task["line"]
        exits = [self.lines[file, head].branches[1:2] for head in loops_ending_at(file, line)
                 if (file, head) in self.lines]
        return {self.facts.count, *(self.facts.count - count for own in exits for count in own)}

    @property
    def operand(self):
        return self.task["operands"][0]

    def numbers(self, thread="0"):
        return [one["numbers"][self.operand] for one in self.task["visits"].get(thread, [])]

    def contains(self, location):
        return location.get("file") == self.task["file"] and self.task["first"] <= location["line"] <= self.task["last"]


def equal(text, number):
    """A real of 4 bytes is shown with fewer digits. Threads add in any order, which changes the last ones."""
    digits = str(text).rpartition(": ")[2]
    try:
        shown = int(digits) if digits.lstrip("-").isdigit() and isinstance(number, int) else float(digits)
    except ValueError:
        return False
    if isinstance(number, int) or number is None:
        return shown == number
    return math.isclose(shown, number, rel_tol=1e-7) or (math.isnan(shown) and math.isnan(number))


def has_note(data, words):
    return any(words in note for note in data.get("notes", []))


def score_counts(data, place):
    lines = [one for one in data["lines"] if (one["file"], one["line"]) == (place.task["file"], place.task["line"])]
    if not lines:
        has_file = any(one["file"] == place.task["file"] for one in data["lines"])
        return OPTIMISED_OUT if place.is_optimised and has_file else WRONG
    if lines[0]["counts"][0] in place.counts:
        return RIGHT
    return WRONG if lines[0]["exact"] else MARKED


def _branch_counts(place, location):
    """The counts that the ways out of a statement can have. None if the statement has no branch."""
    statement = statement_at(location.get("file", ""), location.get("line", 0))
    facts = [place.lines[key] for line in statement.lines if (key := (location.get("file"), line)) in place.lines]
    taken = [count for one in facts for count in one.branches if count][:12]
    # The head of a Fortran loop shares its test with its end, and array syntax has loops.
    if not BRANCHING.search(statement.text) and not any(len(one.branches) > 1 for one in facts):
        return None
    return {sum(some) for size in range(len(taken) + 1) for some in itertools.combinations(taken, size)}


def score_why(data, place):
    reason = data["reasons"][0]
    if reason["line"] != place.task["line"]:
        return OPTIMISED_OUT if has_note(data, "has no code") and not reason["exact"] else WRONG
    possible = [_branch_counts(place, one["location"]) for one in reason["branches"]]
    strays = [one["location"]["line"] for one, counts in zip(reason["branches"], possible) if counts is None]
    if strays:
        return MARKED if all(has_note(data, f"no condition in line {line},") for line in strays) else WRONG
    needs_branch = place.facts.own_calls not in place.counts and len(place.facts.branches) < 2
    if reason["runs"] in place.counts and (possible or not needs_branch) and all(
            one["count"] in counts for one, counts in zip(reason["branches"], possible)):
        return RIGHT
    return WRONG if reason["exact"] else MARKED


def _begins(shown, true):
    agree = all(one is None or equal(one, other) for one, other in zip(shown, true))
    return agree and len(shown[:LISTED_VISITS]) <= len(true)


def shown_by_thread(data):
    threads = defaultdict(list)
    for row in data["visits"][0]["values"]:
        threads[row.get("thread", 0)].append(row)
    return threads


def has_true_visits(data, place):
    """The visits are as many as those of the source, and each thread begins with the true values."""
    visits = data["visits"][0]
    return visits["location"]["line"] == place.task["line"] and len(visits["values"]) in place.counts and all(
        any(_begins([row.get("value") for row in rows], place.numbers(thread)) for thread in place.task["visits"])
        for rows in shown_by_thread(data).values())


def _has_true_values_in_any_order(data, place):
    """A dynamic schedule gives the iterations to other threads in each run."""
    visits = data["visits"][0]
    if len(place.task["visits"]) < 2 or len(visits["values"]) not in place.counts:
        return False
    rest = [row.get("value") for row in visits["values"]]
    for number in (one for thread in place.task["visits"] for one in place.numbers(thread)):
        index = next((at for at, one in enumerate(rest) if equal(one, number)), None)
        if index is None:
            return False
        del rest[index]
    return None not in rest


def score_values(data, place):
    visits = data["visits"][0]
    if visits["location"]["line"] != place.task["line"]:
        return OPTIMISED_OUT if has_note(data, "has no code") and has_note(data, "optimised code") else WRONG
    shown = [one.get("value") for one in visits["values"]]
    if (has_true_visits(data, place) and None not in shown) or _has_true_values_in_any_order(data, place):
        return RIGHT
    if shown and shown.count(None) == len(shown) or has_true_visits(data, place):
        return OPTIMISED_OUT if has_note(data, "optimised code") else WRONG
    if not shown:
        return MARKED if has_note(data, "without a visit") else WRONG
    if has_note(data, "may give wrong values"):
        return MARKED
    true = [number for thread in place.task["visits"] for number in place.numbers(thread)]
    # A visit of a vector loop stands for several, so the later ones lie beyond those of the witness.
    known = shown if len(true) in place.counts else shown[:len(place.numbers()) // 8]
    are_true = all(one is None or any(equal(one, other) for other in true) for one in known)
    return MARKED if are_true and has_note(data, "visits can be merged") else WRONG


def score_print(data, place):
    shown, true = data["values"][0], place.numbers()[place.task["visit"] - 1]
    if equal(shown.get("value"), true):
        return RIGHT
    last, *others = shown.get("lastValues") or [{}]
    if not others and "value" in last and not last["earlierIteration"] and "remark" not in last:
        return RIGHT if equal(last["value"], true) else WRONG  # it is given as unchanged since its line
    if "optimi" in shown.get("value", "") + str(shown.get("error", "")):
        return OPTIMISED_OUT
    return MARKED if "doubt" in shown or "mergedWith" in shown else WRONG


def _is_at(location, write):
    """A callee that is inlined can count as a part of its caller's statement. MPI receives in any of its calls."""
    lines = statement_at(location.get("file", ""), location.get("line", 0)).lines
    name = Path(location.get("file", "")).name
    return write["by_mpi"] or any(file == name and line in lines for file, line in write["lines"])


def score_writes(data, place):
    def has_value(row, write):
        return equal(row["value"], write["number"])

    def matches(row, write):
        return has_value(row, write) and _is_at(row["location"], write)

    answer, true = data["writes"][0], place.task["writes"]
    rows = answer["rows"]
    if answer["since"] == "limit":
        true = true[-max(len(rows), 1):] if is_subsequence(rows, true[-len(rows):], matches) else true
    if rows and is_subsequence(rows, true, matches) and matches(rows[-1], true[-1]):
        if len(rows) == len(true):
            return RIGHT
        return OPTIMISED_OUT if place.is_optimised else WRONG
    if has_note(data, "may still be pending") or has_note(data, "later write"):
        return MARKED
    return MARKED if rows and is_subsequence(rows, true, has_value) and has_note(data, "may be at line") else WRONG


def score_origin(data, place):
    links, last = data["links"], place.task["writes"][-1]
    if len(links) == 2 and links[1]["what"].startswith("unknown: "):  # as before a recording's saved time
        return REFUSED
    if len(links) < 2 or not all(equal(one["value"], last["number"]) for one in links[:2]):
        return MARKED if has_note(data, "may still be pending") else WRONG
    if _is_at(links[1]["location"], last):
        return RIGHT
    return MARKED if has_note(data, "may be at line") else WRONG


def _plain(text):
    return text.replace(" ", "").lower()


def score_walk(data, place, ends=None):
    """The call is the first one that runs the statement. With `ends`, it is shown up to one of these visits."""
    call, visits = data["calls"][0], place.task["visits"]["0"]
    shown = next((one for line in call["lines"] if place.contains(line["location"]) for one in line["assigned"]
                  if _plain(one["expression"]) == _plain(place.task["target"])), None)
    if shown is None:
        return WRONG if call["exact"] else OPTIMISED_OUT
    count, values = shown["count"], shown["values"]
    if ends:
        parts = [visits[end - count:end] for end in ends if count <= end]
    else:
        parts = [[one for one in visits if one["call"] == visits[0]["call"]]]
    is_cut = not ends and len(parts[0]) == place.task["most"] <= count
    for part in parts:
        true = [one["assigned"] for one in part[:3] + ([] if is_cut else part[3:][-1:])]
        if (is_cut or (count, len(values)) == (len(part), len(true))) and all(map(equal, values, true)):
            return RIGHT
    known = values if len(visits) < place.task["most"] or ends else values[:3]
    are_true = all(any(equal(one, visit["assigned"]) for visit in visits) for one in known)
    return MARKED if are_true and not call["exact"] else WRONG
