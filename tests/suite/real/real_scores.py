"""Scores Stopline's replies against the facts of witnesses.py.

Each function takes the data of a reply and a Place. A reply is right only if all of it that was asked for is confirmed.
A false reply is marked only by a note about that very value. The general note on optimised code excuses missing
visits, stores and values, and no false one.
"""
import itertools
import math
import re
import struct
from collections import defaultdict
from pathlib import Path
from typing import NamedTuple

from answer_scores import MARKED, OPTIMISED_OUT, REFUSED, RIGHT, WRONG, is_subsequence
from statements import BRANCHING, is_directive, loops_ending_at, statement_at

PARTLY_CHECKED = "partly checked"  # The reply is true as far as the witness has looked.
SCORES = RIGHT, PARTLY_CHECKED, OPTIMISED_OUT, MARKED, REFUSED, WRONG
LISTED_VISITS = 100
LISTED_WRITES = 2000  # No list of writes is cut before it has so many rows.
WIDEST_VECTOR = 16
JUMP = re.compile(r"\b(break|continue|return|go ?to|exit|cycle|stop|while|raise|throw|end ?do)\b", re.I)


class Place(NamedTuple):
    verb: str
    rank: int
    task: dict  # with the results of the witness
    lines: dict  # the LineFacts of the rank
    is_optimised: bool

    @property
    def facts(self):
        return self.lines[self.task["file"], self.task["line"]]

    def counts_of(self, file, line):
        """gcov adds the exits of a Fortran DO loop to the last line of its body, so each reading of that is true."""
        count = self.lines[file, line].count
        exits = [self.lines[file, head].branches[1:2] for head in loops_ending_at(file, line)
                 if (file, head) in self.lines]
        return {count, *(count - exit for own in exits for exit in own)}

    @property
    def counts(self):
        """The true numbers of visits. A question about one time step has those of that step."""
        return {len(self.task["visits"]["0"])} if "step" in self.task else self.counts_of(
            self.task["file"], self.task["line"])

    @property
    def operand(self):
        return self.task["operands"][0]

    def numbers(self, thread="0"):
        return [one["numbers"][self.operand] for one in self.task["visits"].get(thread, [])]

    def contains(self, location):
        return location.get("file") == self.task["file"] and self.task["first"] <= location["line"] <= self.task["last"]

    def lacking(self):
        """The score of a reply that is true, but leaves something out."""
        return OPTIMISED_OUT if self.is_optimised else WRONG


def _as_float(number):
    try:
        return struct.unpack("f", struct.pack("f", number))[0]
    except OverflowError:
        return math.inf


def equal(text, number):
    """A real of 4 bytes is shown with nine digits. Threads add in any order, which changes the last ones of 8 bytes."""
    digits = str(text).rpartition(": ")[2]
    try:
        shown = int(digits) if digits.lstrip("-").isdigit() and isinstance(number, int) else float(digits)
    except ValueError:
        return False
    if isinstance(number, int) or number is None:
        return shown == number
    is_short = len(re.sub(r"\D", "", digits.lower().partition("e")[0]).strip("0")) <= 9
    return (math.isclose(shown, number, rel_tol=1e-9) or (is_short and _as_float(shown) == number)
            or (math.isnan(shown) and math.isnan(number)))


def _plain(text):
    return text.replace(" ", "").lower()


def has_note(data, *parts):
    """One note has all these parts."""
    return any(all(_plain(part) in _plain(note) for part in parts) for note in data.get("notes", []))


def _doubts_operand(data, place):
    return has_note(data, f"may give wrong values for {place.operand},")


def _is_pending(data, place):
    """A note says that an assignment to the operand or to a part of it may not have happened yet."""
    names = set(re.findall(r"[a-z_]\w*", place.operand.lower()))
    for note in data.get("notes", []):
        line = re.search(r"at line (\d+) may still be pending", note)
        subject = re.search(r"wrong values for (.*?), because", note)
        if line and subject:
            if _plain(subject[1]) == _plain(place.operand):
                return True
        elif line and names & set(re.findall(r"\w+", statement_at(place.task["file"], int(line[1])).text.lower())):
            return True
    return False


def _score_count(count, is_exact, place):
    """An approximate count must not deny that the line ran, claim that it did, or exceed all counts of its file."""
    if count in place.counts:
        return RIGHT
    most = max(facts.count for (file, _), facts in place.lines.items() if file == place.task["file"])
    is_possible = (count == 0) == (0 in place.counts) and count <= WIDEST_VECTOR * most
    return MARKED if is_possible and not is_exact else WRONG


def _has_false_exact_count(data, place):
    return "step" not in place.task and any(
        one["exact"] and key in place.lines and statement_at(*key).acts and not is_directive(*key)
        and one["counts"][0] not in place.counts_of(*key)
        for one in data["lines"] for key in [(one["file"], one["line"])])


def score_counts(data, place):
    if _has_false_exact_count(data, place):
        return WRONG
    lines = [one for one in data["lines"] if (one["file"], one["line"]) == (place.task["file"], place.task["line"])]
    if not lines:
        return place.lacking() if any(one["file"] == place.task["file"] for one in data["lines"]) else WRONG
    return _score_count(lines[0]["counts"][0], lines[0]["exact"], place)


def _subset_sums(counts):
    counts = [one for one in counts if one][:12]
    return {sum(some) for size in range(len(counts) + 1) for some in itertools.combinations(counts, size)}


def _branch_counts(place, location):
    """The counts that the ways out of a statement can have. None if the statement has no branch."""
    statement = statement_at(location.get("file", ""), location.get("line", 0))
    facts = [place.lines[key] for line in statement.lines if (key := (location.get("file"), line)) in place.lines]
    # The head of a Fortran loop shares its test with its end, and array syntax has loops.
    if not BRANCHING.search(statement.text) and not any(len(one.branches) > 1 for one in facts):
        return None
    return _subset_sums(count for one in facts for count in one.branches) - {0}


def _can_decide(place, location):
    """A later statement of the function decides about the line only through a jump."""
    file, line = location["file"], location["line"]
    facts = place.lines.get((file, line))
    if file != place.task["file"] or line <= place.task["last"] or not facts or facts.function != place.facts.function:
        return True
    return any(JUMP.search(statement_at(file, later).text) for later in range(line, line + 12))


def _has_false_operand(place, branch):
    """The witness has the operands of the test just before the line, as they were at each of its visits."""
    visits = place.task.get("visits", {}).get("0", [])
    is_known = visits and len(visits) in place.counts and branch["towards"] and (
        place.task["first"] - 1 in statement_at(place.task["file"], branch["location"]["line"]).lines)
    for operand in branch.get("operands", []) if is_known else []:
        true = [number for one in visits for text, number in one["numbers"].items()
                if _plain(text) == _plain(operand["expression"])]
        if true and None not in true and "value" in operand and not any(equal(operand["value"], one) for one in true):
            return True
    return False


def score_why(data, place):
    reason = data["reasons"][0]
    branches = reason["branches"]
    if reason["line"] != place.task["line"]:
        return OPTIMISED_OUT if has_note(data, "has no code") and not reason["exact"] else WRONG
    possible = [_branch_counts(place, one["location"]) for one in branches]
    strays = [one["location"]["line"] for one, counts in zip(branches, possible) if counts is None]
    if strays:
        return MARKED if all(has_note(data, f"no condition in line {line},") for line in strays) else WRONG
    if not all(_can_decide(place, one["location"]) and not _has_false_operand(place, one) for one in branches):
        return WRONG
    runs = _score_count(reason["runs"], reason["exact"], place)
    towards = [one["count"] for one in branches if one["towards"]]
    # The head of a loop also runs for the tests that leave it, and a line without a branch as often as its function.
    is_plain = len(place.facts.branches) < 2
    needs_branch = is_plain and place.facts.own_calls not in place.counts
    is_reached = not is_plain or not needs_branch or reason["runs"] in _subset_sums(towards)
    if runs == RIGHT and (branches or not needs_branch) and is_reached and all(
            one["count"] in counts for one, counts in zip(branches, possible)):
        return RIGHT
    return WRONG if reason["exact"] or runs == WRONG else MARKED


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


def _is_part_of_visits(data, place):
    """Each thread has some of its true values, in their order. A visit of a vector loop stands for several."""
    known = sum(len(visits) for visits in place.task["visits"].values())
    for rows in shown_by_thread(data).values():
        # Later visits can lie beyond those of the witness.
        rows = rows if known in place.counts else rows[:len(place.numbers()) // WIDEST_VECTOR]
        shown = [row["value"] for row in rows if "value" in row]
        if not any(is_subsequence(shown, place.numbers(thread), equal) for thread in place.task["visits"]):
            return False
    return True


def score_values(data, place):
    visits = data["visits"][0]
    if visits["location"]["line"] != place.task["line"]:
        return OPTIMISED_OUT if has_note(data, "has no code") and has_note(data, "optimised code") else WRONG
    shown = [one.get("value") for one in visits["values"]]
    if (has_true_visits(data, place) and None not in shown) or _has_true_values_in_any_order(data, place):
        return RIGHT if len(shown) <= sum(map(len, place.task["visits"].values())) else PARTLY_CHECKED
    if 0 in place.counts:
        return WRONG
    if not shown:
        return MARKED if has_note(data, "without a visit") else WRONG
    is_short = len(shown) < max(place.counts) and _is_part_of_visits(data, place)
    if shown.count(None) == len(shown) or has_true_visits(data, place) or is_short:
        return OPTIMISED_OUT if has_note(data, "optimised code") else WRONG
    return MARKED if _doubts_operand(data, place) else WRONG


def score_print(data, place):
    shown, true = data["values"][0], place.numbers()[place.task["visit"] - 1]
    if equal(shown.get("value"), true):
        return RIGHT
    last, *others = shown.get("lastValues") or [{}]
    if not others and "value" in last and _plain(last.get("name", place.operand)) == _plain(place.operand):
        if equal(last["value"], true):
            return RIGHT
        return MARKED if last["earlierIteration"] or "may have changed it" in last.get("remark", "") else WRONG
    if "optimi" in shown.get("value", "") + str(shown.get("error", "")):
        return place.lacking()
    return MARKED if "doubt" in shown or "mergedWith" in shown else WRONG


def _is_in_statement(location, file, line):
    return Path(location.get("file", "")).name == file and line in statement_at(
        location.get("file", ""), location.get("line", 0)).lines


def _is_at(location, write):
    """MPI receives in any of its calls, so the witness cannot tell which one completes the message."""
    if write["by_mpi"] and "mpi" in statement_at(location.get("file", ""), location.get("line", 0)).text.lower():
        return True
    return _is_in_statement(location, *write["lines"][0])


def _is_at_caller(location, write):
    """An inlined callee can count as a part of its caller's statement."""
    return any(_is_in_statement(location, *caller) for caller in write["lines"][1:])


def _has_other_line(data, location, write, other_lines=()):
    """The true line is among those that a mark offers for this one."""
    subject = f"{location.get('line')} may be at line "
    offered = [int(number) for note in data.get("notes", []) if subject in note
               for number in re.findall(r"\d+", note.partition(subject)[2])]
    return any(_is_at({**location, "line": line}, write) for line in (*offered, *other_lines))


def score_writes(data, place):
    def has_value(row, write):
        return equal(row["value"], write["number"])

    def matches(row, write):
        return has_value(row, write) and _is_at(row["location"], write) and (
            write.get("step") is None or row.get("step") in (None, write["step"]))

    def is_coarse(row, write):
        return matches(row, write) or (has_value(row, write) and _is_at_caller(row["location"], write))

    def is_doubted(row, write):
        return is_coarse(row, write) or (has_value(row, write) and _has_other_line(data, row["location"], write))

    answer, true = data["writes"][0], place.task["writes"]
    rows = answer["rows"]
    events = [row["event"] for row in rows if "event" in row]
    if answer["since"] == "limit" and len(rows) >= LISTED_WRITES:
        true = true[-len(rows):] if is_subsequence(rows, true[-len(rows):], matches) else true
    elif answer["count"] != len(rows) or events != sorted(events) or min(events, default=0) < 0:
        return WRONG

    def ends_alike(fits):
        return rows and is_subsequence(rows, true, fits) and fits(rows[-1], true[-1])

    if ends_alike(matches) and len(rows) == len(true):
        return RIGHT
    if ends_alike(is_coarse):
        return place.lacking()
    is_raced = len(place.task["visits"]) > 1 and has_note(data, "of a later write")
    return MARKED if ends_alike(is_doubted) or _is_pending(data, place) or is_raced else WRONG


def has_run(place, link):
    """The witness knows only the lines of the place's own rank, and only those in the program's sources."""
    file, line = link["location"].get("file"), link["location"].get("line", 0)
    if link.get("rank", place.rank) != place.rank or not any(one == file for one, _ in place.lines):
        return line == 0 or not Path(file or "").is_file() or bool(statement_at(file, line).text)
    statement = statement_at(file, line)
    counts = [place.lines[file, one].count for one in statement.lines if (file, one) in place.lines]
    return bool(statement.text) and (not counts or any(counts))


def score_origin(data, place):
    """The links of one search all carry the same value."""
    links, last = data["links"], place.task["writes"][-1]
    if len(links) == 2 and links[1]["what"].startswith("unknown: "):  # as before a recording's saved time
        return REFUSED
    known = [one for one in links if not one["what"].startswith("unknown: ")]
    if len(known) < 2 or not all(equal(one["value"], last["number"]) for one in known):
        return MARKED if _is_pending(data, place) else WRONG
    writer = links[1]
    if writer.get("rank", place.rank) != place.rank or any(one.get("event", 0) < 0 for one in known):
        return WRONG
    if not all(has_run(place, one) or one.get("otherLines") for one in known[1:]):
        return WRONG
    if _is_at(writer["location"], last):
        return RIGHT
    if _has_other_line(data, writer["location"], last, writer.get("otherLines", ())):
        return MARKED
    return place.lacking() if _is_at_caller(writer["location"], last) else WRONG


def score_chain(data, place):
    """`task["assigned"]` has, by the number of a link, all values that its statement has assigned, and whether the
    witness has seen all of its visits."""
    first = score_origin({**data, "links": data["links"][:data["first"]]}, place)
    if first != RIGHT:
        return first
    scores = {RIGHT}
    for link in data["links"][data["first"]:]:
        numbers, is_whole = place.task["assigned"].get(link["number"], (None, False))
        if has_run(place, link) and numbers is not None and any(equal(link["value"], one) for one in numbers):
            continue
        if not has_run(place, link) or is_whole:
            scores.add(MARKED if link.get("otherLines") else WRONG)
        elif link["what"].startswith("assigned"):
            scores.add(PARTLY_CHECKED)
    return max(scores, key=SCORES.index)


def score_walk(data, place, ends=None):
    """The call is the first one that runs the statement. With `ends`, it is shown up to one of these visits."""
    call, visits = data["calls"][0], place.task["visits"]["0"]
    line, shown = next(((line, one) for line in call["lines"] if place.contains(line["location"])
                        for one in line["assigned"] if _plain(one["expression"]) == _plain(place.task["target"])),
                       (None, None))
    if shown is None:
        return OPTIMISED_OUT if call["lines"] and not call["exact"] else WRONG
    count, values = shown["count"], shown["values"]
    if ends:
        parts = [visits[end - count:end] for end in ends if count <= end]
    else:
        parts = [[one for one in visits if one["call"] == visits[0]["call"]]]
    is_cut = not ends and len(parts[0]) == place.task["most"] <= count
    if call["exact"] and line["count"] not in (count, count + 1):  # the last visit can be under way
        return WRONG
    for part in parts:
        true = [one["assigned"] for one in part[:3] + ([] if is_cut else part[3:][-1:])]
        if (is_cut or (count, len(values)) == (len(part), len(true))) and all(map(equal, values, true)):
            return PARTLY_CHECKED if is_cut else RIGHT
    known = values if len(visits) < place.task["most"] or ends else values[:3]
    is_part = count <= max(place.counts) and is_subsequence(known, [one["assigned"] for one in visits], equal)
    return OPTIMISED_OUT if is_part and not call["exact"] else WRONG
