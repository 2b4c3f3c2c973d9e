"""One session with a logpoint and two origins for each random loop. An answer is complete, marked or wrong."""
import collections
import re

from agreement import REFUSAL
from random_loops import BASES, value_of

_ELEMENT = re.compile(r"(?:\w+::|'[\w.]+'::)?(\w+)[\[(](\d+)[\])](?: in \w+)?")
_UNCERTAIN_LINE = "line table"


class LoopAgreement:
    """`totals` counts the verdicts of each command, and `remarks` has a text for each that is not complete."""

    def __init__(self, program):
        self.program = program
        self.totals, self.remarks = collections.Counter(), []
        self._logged = [(one, one.random.choice(one.assignments)) for one in program.kernels]
        self._asked = [(one, assignment, one.random.choice(assignment.visits)) for one in program.kernels
                       for assignment in (2 * one.assignments)[:2]]

    def verbs(self):
        yield from (f'log {self.program.file}:{one.line} "{kernel.seed} {{i}}"' for kernel, one in self._logged)
        yield f"break {self.program.end}; run; wait; logs; delete all"
        for kernel, assignment, i in self._asked:
            yield self.program.spell(f"-origin out{kernel.seed}[{assignment.element(i)}]; -present")

    def judge(self, replies, output):
        messages, = (one["data"]["messages"] for one in replies if one.get("verb") == "logs")
        for kernel, assignment in self._logged:
            own = [one for one in messages if one["text"].split()[0] == str(kernel.seed)]
            warnings = re.findall(rf"{self.program.file}:{assignment.line} can miss stops: (.*?)\. ", output)
            warnings += re.findall(rf"Line {assignment.line} has no code, so breakpoint \d+ stops at line \d+", output)
            counters = " ".join(one["text"].split()[1][:4] + "?" * ("doubts" in one) for one in own)
            self._count("log", self._log(own, assignment.visits, kernel.count, warnings), kernel, assignment,
                        f"{len(own)} messages {warnings} {counters}")
        origins = [one for one in replies if one.get("verb") == "origin"]
        for (kernel, assignment, i), reply in zip(self._asked, origins, strict=True):
            self._count("origin", self._origin(reply, assignment, i), kernel, assignment,
                        f"i = {i}: {reply.get('error') or reply['text'][1:]}")

    def _count(self, verb, verdict, kernel, assignment, text):
        self.totals[verb, verdict] += 1
        if verdict != "complete":
            self.remarks.append(f"{verdict} {verb}, seed {kernel.seed}, line {assignment.line}, "
                                f"{len(assignment.visits)} times {assignment.text}: {text}")

    @staticmethod
    def _log(messages, visits, count, warnings):
        """A complete logpoint has a message for each visit. A counter may be lost or doubtful, but never wrong."""
        shown = [one["text"].split()[1] for one in messages
                 if not one.get("doubts") and not REFUSAL.search(one["text"])]
        if len(set(shown)) != len(shown) or not set(shown) <= set(map(str, range(count) if warnings else visits)):
            return "wrong"
        return "marked" if warnings else "complete" if len(messages) == len(visits) else "wrong"

    def _origin(self, reply, assignment, i):
        """An operand without a name leaves it incomplete. Only a note excuses one that is missing or surplus."""
        if not reply["ok"] or reply["data"]["links"][-1]["what"].startswith("unknown"):
            return "marked"
        data = reply["data"]
        place, notes = data["links"][-1]["location"], " ".join(data["notes"])
        is_at_line = place.get("file", "").endswith(self.program.file) and place["line"] == assignment.line
        listed, is_unnamed = set(), False
        for one in (one for one in data["operands"] if not one["index"]):
            name = _ELEMENT.fullmatch(one["expression"])
            if name and name[1] in BASES and float(one["value"]) != value_of(name[1], int(name[2])):
                return "wrong"
            listed |= {(name[1], int(name[2]))} if name else set()
            is_unnamed = is_unnamed or not name
        wanted, has_gap = assignment.operands(i), "operands of link" in notes
        if not (is_at_line or _UNCERTAIN_LINE in notes) or (not has_gap and (
                listed - wanted or (listed != wanted and not is_unnamed))):
            return "wrong"
        return "complete" if is_at_line and listed == wanted and not is_unnamed and not notes else "marked"
