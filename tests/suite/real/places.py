"""Draws the places of a real program, with one question and its true answer for each."""
import itertools
import math
import random
import re
from collections import Counter
from pathlib import Path

from real_scores import LISTED_VISITS, Place
from statements import BRANCHING, is_directive, statement_at

# `unrun` asks about a line that did not run, `steps` about one time step, and `chain` follows several operands.
KINDS = "counts", "why", "values", "print", "writes", "origin", "walk", "unrun", "steps", "chain"
WITH_CELL = "writes", "origin", "chain"
WALKED_VISITS = 400
LINK_VISITS = 1000
ROUNDS = 5
STACK = 0x7fff_ff00_0000  # the main one lies above this in gdb, which turns off random addresses
STORED = re.compile(r"[\[(.%]|->")


def _agree(one, other):
    if isinstance(one, dict) and isinstance(other, dict):
        return one.keys() == other.keys() and all(_agree(one[key], other[key]) for key in one)
    if isinstance(one, list) and isinstance(other, list):
        return len(one) == len(other) and all(map(_agree, one, other))
    return one == other or (isinstance(one, float) and isinstance(other, float) and math.isclose(one, other))


class Draw:
    """A line is drawn again if the witness has no number for it, or if two of its runs disagree."""

    def __init__(self, options, witness):
        self.options, self.witness = options, witness
        self.random = random.Random(options.seed)
        self.lines = witness.lines()
        self.is_python = options.unoptimised is None
        self.used, self.dropped = set(), Counter()

    def operands(self, verb, statement):
        """In compiled code, only elements and members are sure to be in memory."""
        if verb in WITH_CELL:
            return [one for one in statement.operands if bool(STORED.search(one)) != self.is_python]
        return statement.operands if verb in ("values", "print", "steps") else []

    def suits(self, verb, file, line):
        statement = statement_at(file, line)
        if not statement.acts or is_directive(file, line) or not re.search(self.options.files, file):
            return False
        if line != statement.lines[0] and not Path(file).suffix.lower().startswith(".f") and not self.is_python:
            return False  # gcov counts only that part of the statement, such as the second operand of ||
        if verb == "walk":
            return bool(statement.target)
        if verb == "why" and self.is_python and len(statement.lines) > 1:  # its first line can be reported twice
            return False
        return verb in ("counts", "why", "unrun") or bool(self.operands(verb, statement))

    @staticmethod
    def has_fitting_count(verb, facts):
        """A line that did not run lies in a function that did. One step needs all of its visits from the witness."""
        if verb == "unrun":
            return facts.count == 0 and facts.own_calls > 0
        return facts.count > 0 and (verb != "steps" or facts.count <= 10 * WALKED_VISITS)

    def candidate(self, verb, is_weighted):
        free = [(rank, *place) for rank, lines in enumerate(self.lines) for place, facts in sorted(lines.items())
                if self.has_fitting_count(verb, facts) and (verb, rank, *place) not in self.used
                and self.suits(verb, *place)]
        if not free:
            return None
        (rank, file, line), = self.random.choices(
            free, [self.lines[rank][file, line].count + 1 if is_weighted else 1 for rank, file, line in free])
        self.used.add((verb, rank, file, line))
        statement, count = statement_at(file, line), self.lines[rank][file, line].count
        operands = self.operands(verb, statement)
        if verb == "why" and BRANCHING.search((test := statement_at(file, statement.lines[0] - 1)).text):
            operands = test.operands
        task = {"file": file, "line": line, "first": statement.lines[0], "last": statement.lines[-1],
                "operands": self.random.sample(operands, len(operands)), "is_weighted": is_weighted,
                "target": statement.target * (verb == "walk"),
                "most": WALKED_VISITS if verb in ("walk", "values", "steps") else LISTED_VISITS,
                "visit": self.random.randint(1, max(1, min(count, LISTED_VISITS) // self.options.threads))}
        return Place(verb, rank, task, self.lines[rank], self.options.is_optimised)

    def by_rank(self, places, observe):
        results = [iter(one) for one in observe(
            [[one.task for one in places if one.rank == rank] for rank in range(self.options.ranks)])]
        return [next(results[one.rank]) for one in places]

    def with_numbers(self, place, task, again):
        """The place with its first usable operand, or None."""
        visits = task["visits"].get("0", [])
        if place.verb == "why":  # the operands of its test are checked only if they are known
            return place._replace(task=task) if _agree(task["visits"], again["visits"]) else place
        is_whole = len(visits) == task["most"] or sum(map(len, task["visits"].values())) in place.counts
        if not is_whole or len(visits) < task["visit"] or len(visits) != len(again["visits"].get("0", [])):
            return None
        pairs = list(zip(visits, again["visits"]["0"]))
        if place.verb == "walk":
            is_known = all(one.get("assigned") is not None and _agree(one, other) for one, other in pairs)
            return place._replace(task=task) if is_known else None
        for text in task["operands"]:
            has_cell = place.verb not in WITH_CELL or text in task.get("cells", {})
            # The witness cannot tell the writes of a stack slot's earlier owners apart.
            if has_cell and place.verb == "writes" and not self.is_python:
                has_cell = task["cells"][text][0] < STACK
            if has_cell and all(one["numbers"][text] is not None
                                and _agree(one["numbers"][text], other["numbers"][text])
                                for one, other in pairs):
                place = place._replace(task={**task, "operands": [text]})
                return self.in_one_step(place) if place.verb == "steps" else place
        return None

    def in_one_step(self, place):
        """The place with the visits of one time step, or None. The witness cannot tell where the last step ends."""
        task, visits = place.task, place.task["visits"]["0"]
        whole = {one["step"] for one in visits} - {None, task["last_step"]}
        if len(visits) == task["most"]:
            whole.discard(visits[-1]["step"])
        if not whole or len(task["visits"]) > 1:
            return None
        step = self.random.choice(sorted(whole))
        own = [one for one in visits if one["step"] == step]
        return place._replace(task={**task, "step": step, "visits": {"0": own}})

    def observed(self, places):
        ready = [one for one in places if not one.task["operands"] and not one.task["target"]]
        places = [one for one in places if one.task["operands"] or one.task["target"]]
        runs = [self.by_rank(places, self.witness.exchange) for _ in range(2)] if places else []
        numbered = [one for one in map(self.with_numbers, places, *runs) if one] if places else []
        watched = [one for one in numbered if one.verb in WITH_CELL]
        for place, writes in zip(watched, self.by_rank(watched, self.witness.writes)):
            # Python passes objects on, so the origin is known only for a statement that computes.
            if writes and (place.verb == "writes" or writes[-1].get("computes", True)):
                ready.append(place._replace(task={**place.task, "writes": writes}))
        return ready + [one for one in numbered if one.verb not in WITH_CELL]

    def assigned_at(self, chains):
        """Takes pairs of a place and the links of its chain. For each, it returns what score_chain() needs."""
        wanted = []
        for number, (place, links) in enumerate(chains):
            for link in links:
                file, line = link["location"].get("file", ""), link["location"].get("line", 0)
                statement = statement_at(file, line)
                if link["what"].startswith("assigned") and statement.target and file.startswith(self.options.sources):
                    task = {"file": file, "line": statement.lines[0], "first": statement.lines[0],
                            "last": statement.lines[-1], "operands": [], "target": statement.target,
                            "most": LINK_VISITS, "visit": 0}
                    wanted.append((number, link["number"], place._replace(rank=link["rank"], task=task)))
        found = [{} for _ in chains]
        tasks = self.by_rank([place for *_, place in wanted], self.witness.exchange) if wanted else []
        for (number, link, place), task in zip(wanted, tasks):
            numbers = [one.get("assigned") for visits in task["visits"].values() for one in visits]
            facts = self.lines[place.rank].get((task["file"], task["line"]))
            found[number][link] = numbers, facts is not None and len(numbers) == facts.count and None not in numbers
        return found

    def places(self, verbs):
        kinds = itertools.cycle([(verb, is_weighted) for is_weighted in (True, False) for verb in verbs])
        lacking, places = Counter(itertools.islice(kinds, self.options.places)), []
        for spare in range(ROUNDS):
            wanted = [kind for kind in lacking.elements() for _ in range(1 + spare)]
            candidates = [one for one in itertools.starmap(self.candidate, wanted) if one]
            usable = self.observed(candidates)
            self.dropped.update(Counter(one.verb for one in candidates) - Counter(one.verb for one in usable))
            for place in usable:
                if lacking[place.verb, place.task["is_weighted"]] > 0:
                    lacking[place.verb, place.task["is_weighted"]] -= 1
                    places.append(place)
        return places
