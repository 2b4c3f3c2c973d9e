"""Scores Stopline's replies against the log of a witness; see generated_programs.py.

A reply that differs from the log is "marked" only if it has a mark about the part that differs. The general note on
optimised code covers counts and the number of visits, but no value and no statement.
"""
import math
from collections import Counter, defaultdict
from pathlib import Path
from typing import NamedTuple

from generated_programs import LOG_BRANCH, LOG_STEP, LOG_VALUE, LOG_VISIT

RIGHT, OPTIMISED_OUT, MARKED, REFUSED, WRONG = SCORES = "right", "optimised out", "marked", "refused", "wrong"


class Event(NamedTuple):
    statement: int
    step: int
    index: int
    value: float


class Truth:
    """What one rank has done."""

    def __init__(self, statements, log):
        self.statements = statements
        self.visits, self.outcomes, self.assigned = defaultdict(list), defaultdict(Counter), []
        step = 0
        for line in log.splitlines():
            number, kind, index, value = line.split()
            event = Event(int(number), step, int(index), float(value))
            if int(kind) == LOG_STEP:
                step = int(event.value)
            elif int(kind) == LOG_VISIT:
                self.visits[event.statement].append(event)
            elif int(kind) == LOG_BRANCH:
                self.outcomes[event.statement][int(event.value)] += 1
            elif int(kind) == LOG_VALUE:
                self.assigned.append(event)

    def statement_at(self, location):
        place = Path(location.get("file", "")).name, location.get("line")
        return next((number for number, one in enumerate(self.statements) if (one.file, one.line) == place), None)

    def writes(self, array, index):
        return [one for one in self.assigned
                if one.index == index and self.statements[one.statement].target[:2] in (f"{array}[", f"{array}(")]


def equal(text, number):
    try:
        return math.isclose(float(str(text).rpartition(": ")[2]), number, rel_tol=1e-13)
    except ValueError:
        return False


def has_note(reply, words):
    return any(words in note for note in reply["data"].get("notes", []))


def is_subsequence(rows, events, matches):
    rest = iter(events)
    return all(any(matches(row, event) for event in rest) for row in rows)


def score_counts(reply, truth, number):
    lines = [one for one in reply["data"]["lines"] if truth.statement_at(one) == number]
    if not lines:
        return OPTIMISED_OUT if any(not one["exact"] for one in reply["data"]["lines"]) else WRONG
    if lines[0]["counts"][0] == len(truth.visits[number]):
        return RIGHT
    return WRONG if lines[0]["exact"] else MARKED


def _ways(truth, branch, leading):
    outcomes = truth.outcomes[branch]
    there = sum(count for outcome, count in outcomes.items() if outcome in leading)
    return {(branch, towards, count) for towards, count in ((True, there), (False, outcomes.total() - there)) if count}


def score_why(reply, truth, number):
    """The nearest branch that ran must be named, and each named one must lie on the way and have its true counts."""
    reason, statement = reply["data"]["reasons"][0], truth.statements[number]
    if reason["line"] != statement.line:
        return OPTIMISED_OUT if has_note(reply, "has no code") and not reason["exact"] else WRONG
    required = _ways(truth, number, {1}) if statement.kind == "if" and statement.target else set()
    allowed = required | (_ways(truth, number, {1}) if statement.kind == "if" else set())
    is_nearest, guard = True, statement.guard
    while guard:
        ways = _ways(truth, *guard)
        required |= ways if is_nearest else set()
        allowed |= ways
        is_nearest, guard = is_nearest and not ways, truth.statements[guard[0]].guard
    named = {(truth.statement_at(one["location"]), one["towards"], one["count"]) for one in reason["branches"]}
    loops = {one for one in named if one[0] is not None and truth.statements[one[0]].kind == "loop"
             and truth.statements[one[0]].kernel == statement.kernel}
    # The caller of a lambda, and the sharing of a loop among threads, have branches that the witness lacks.
    unknown = {one for one in named if statement.kind == "return" or (statement.is_parallel and one[0] is None)}
    if reason["runs"] == len(truth.visits[number]) and required <= named <= allowed | loops | unknown:
        return RIGHT
    return WRONG if reason["exact"] else MARKED


def score_values(reply, truth, number):
    visits, statement = reply["data"]["visits"][0], truth.statements[number]
    if visits["location"]["line"] != statement.line:
        return OPTIMISED_OUT if has_note(reply, "has no code") and has_note(reply, "optimised code") else WRONG
    shown = [one.get("value") for one in visits["values"]]
    true = [one.value for one in truth.visits[number]]
    if (statement.is_parallel or statement.kind == "return") and None not in shown:  # the order is free
        shown, true = sorted(shown, key=float), sorted(true)
    if len(shown) == len(true) and all(one is None or equal(one, other) for one, other in zip(shown, true)):
        if None not in shown:
            return RIGHT
        return OPTIMISED_OUT if has_note(reply, "optimised code") else WRONG
    if has_note(reply, "may give wrong values"):
        return MARKED
    are_true = all(one is None or any(equal(one, other) for other in true) for one in shown)
    is_merged = shown and len(shown) != len(true) and has_note(reply, "visits can be merged")
    return MARKED if are_true and is_merged else WRONG


def score_print(reply, expected):
    shown = reply["data"]["values"][0]
    if equal(shown.get("value"), expected):
        return RIGHT
    if "optimi" in shown.get("value", "") + str(shown.get("error", "")):
        return OPTIMISED_OUT
    return MARKED if "doubt" in shown else WRONG


def score_writes(reply, truth, writes, is_optimised):
    """An optimiser drops the stores that later ones replace, but never the last."""
    def matches(row, event):
        return equal(row["value"], event.value) and truth.statement_at(row["location"]) == event.statement

    rows = reply["data"]["writes"][0]["rows"]
    if rows and is_subsequence(rows, writes, matches) and matches(rows[-1], writes[-1]):
        if len(rows) == len(writes):
            return RIGHT
        return OPTIMISED_OUT if is_optimised else WRONG
    values_are_true = rows and is_subsequence(rows, writes, lambda row, event: equal(row["value"], event.value))
    return MARKED if values_are_true and has_note(reply, "may be at line") else WRONG


def score_origin(reply, truth, writes):
    links = reply["data"]["links"]
    if len(links) < 2 or not all(equal(one["value"], writes[-1].value) for one in links):
        return WRONG
    if truth.statement_at(links[-1]["location"]) == writes[-1].statement:
        return RIGHT
    return MARKED if has_note(reply, "may be at line") else WRONG


def score_walk(reply, truth, number, step):
    call = reply["data"]["calls"][0]
    true = [one.value for one in truth.assigned if (one.statement, one.step) == (number, step)]
    shown = [one for line in call["lines"] if truth.statement_at(line["location"]) == number
             for one in line["assigned"] if one["expression"] == truth.statements[number].target]
    if not shown:
        if not true:
            return RIGHT
        return WRONG if call["exact"] else OPTIMISED_OUT
    values, expected = shown[0]["values"], true[:3] + true[3:][-1:]
    if shown[0]["count"] == len(true) and len(values) == len(expected) and all(map(equal, values, expected)):
        return RIGHT
    are_true = all(any(equal(one, other) for other in true) for one in values)
    return MARKED if are_true and not call["exact"] else WRONG
