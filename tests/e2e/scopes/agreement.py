"""One session that asks every command about a random program, and compares the answers with the program's log."""
import collections
import random
import re

from random_program import ROUNDS, Undescribed

# Stopline's ways to say that it has no value, or no certain one.
REFUSAL = re.compile(r"optimi[sz]ed out|pending|already be done|not have stored|No symbol|No frame|synthetic pointer|"
                     r"not (located )?in memory|Location address is not set|Cannot access memory|unreadable memory")


class Agreement:
    """Rank 0 stops at each site. Rank 1 has no gdb at first, and waits in the barrier after the site.

    `truth` has the value for each site's number, expression and round. Each step has a verb, and perhaps a function
    that judges its reply.
    """

    def __init__(self, program, truth, seed, optimised):
        self._optimised = optimised
        self.program, self.truth, self.random = program, truth, random.Random(seed)
        self.steps = []
        self.right, self.refused, self.wrong = collections.Counter(), [], []
        self._doubtful = set()  # sites with the expressions for which a logpoint had no certain value
        self._turn = 0  # the round of the rank that is being asked
        self._plan()

    def _do(self, verbs, judge=None, *arguments):
        """The function judges the last verb."""
        *first, last = verbs.split("; ")
        self.steps += [*((verb, None, ()) for verb in first), ("-" * bool(judge) + last, judge, arguments)]

    def _equals(self, site, text, turn):
        return f"({text} == {self.truth[site, text, turn]:.0f} {self.program.AND} turn == {turn})"

    def _some(self, site, count):
        """The logpoints show all expressions. A sample for each other command keeps a seed cheap."""
        return self.random.sample(site.expressions, min(count, len(site.expressions)))

    def _plan(self):
        sites, either = self.program.sites, self.program.OR
        for number, site in enumerate(sites):
            fields = "|".join(f"{{{text}}}" for text in ["turn", *site.expressions])
            self._do(f'log {site.location} "{number}|{fields}" rank 0')
        # A condition that is refused before the run would hold the job at its start.
        self._do(f"break {sites[0].location} rank 0; run; focus 0; wait; focus 1; pause; delete {len(sites) + 1}")
        for number, site in enumerate(sites):
            text = self.random.choice(site.expressions)
            self._do(f"break {site.location} rank 0 if {self._equals(number, text, 2)} {either} turn == {ROUNDS}",
                     self._set, number, text)
            self._do(f"break {site.location} rank 0 if turn == {ROUNDS}")
            self._do("focus all; continue; focus 0; wait; focus 1; pause; focus 0")
            self._do("print turn", self._stopped, "condition", number, text, 2)
            for point in (2, 3):
                self._do(f"-delete {len(sites) + 2 * number + point}")
            for text in self._some(site, 3):
                self._do(f"print {text}", self._answer, "print", number, text)
                self._do(rf'printf "%f\n", 1.0 * {text}', self._answer, "printf", number, text)
                self._do(f"across {text} rank 0", self._answer, "across", number, text)
            self._do("where 1", self._waits, site)
            self._do("across turn rank 1", self._other_turn)
            for text in self._some(site, 3):
                self._do(f"across {text} rank 1", self._answer, "across on demand", number, text)
        self._do("focus all; continue; wait exited; focus 0; logs", self._logs)
        self._do("delete all")
        for number, site in enumerate(sites):
            for text in self._some(site, 2):
                self._do(f"values {text} at {site.location}", self._values, number, text)
        self._plan_past(*self.random.choice(list(enumerate(sites))))

    def _plan_past(self, number, site):
        one, other = self.random.choices(site.expressions, k=2)
        self._do(f"when {self._equals(number, one, 2)} at {site.location}", self._when, number, one)
        self._do(f"when turn == {ROUNDS} at {site.file}:{site.line + 2}; print turn",
                 self._stopped, "when", 0, "", ROUNDS)
        self._do("origin outcome", self._operands, number)
        self._do(f"break {site.location} rank 0 if {self._equals(number, other, 2)}", self._set, number, other)
        self._do(f"break {site.location} rank 0 if turn == 1; reverse-continue; print turn",
                 self._stopped, "reverse condition", number, other, 2)

    def judge(self, replies):
        pairs = list(zip(self.steps, replies, strict=True))
        for (_, judge, arguments), reply in sorted(pairs, key=lambda pair: pair[0][1] != self._logs):
            if judge:
                judge(reply, *arguments)

    def _count(self, verb, site, text, shown, wanted, may_refuse):
        number = re.fullmatch(r"(?:.*@0x\w+: )?(-?[\d.]+(?:e[-+]\d+)?)\s*", str(shown))
        if number and float(number[1]) == wanted:
            self.right["marked" if may_refuse and verb != "operand" else verb] += 1
        else:
            may_refuse = may_refuse and (self._optimised or isinstance(text, Undescribed))
            is_aggregate = isinstance(shown, str) and shown.startswith(("{", "("))  # so it is another variable
            (self.refused if may_refuse and not is_aggregate else self.wrong).append(
                f"{verb}: {text} at {self.program.sites[site].location} gives {shown}, not {wanted}")

    def _logs(self, reply):
        messages = [(one.get("doubts", {}), *one["text"].split("|")) for one in reply["data"]["messages"]]
        self._count("log", 0, "the number of messages", len(messages), len(self.program.sites) * ROUNDS, False)
        for doubts, site, turn, *values in messages:
            for text, shown in zip(self.program.sites[int(site)].expressions, values, strict=True):
                wanted = self.truth[int(site), text, int(turn)]
                is_doubtful = text in doubts or REFUSAL.search(shown)
                self._count("log", int(site), text, shown, wanted, is_doubtful)
                if is_doubtful:
                    self._doubtful.add((int(site), text))

    def _set(self, reply, site, text):
        if not reply["ok"]:
            self._count("break", site, text, reply["error"]["message"], None, (site, text) in self._doubtful)

    def _stopped(self, reply, verb, site, text, wanted):
        self._turn = int(reply["data"]["values"][0]["value"])
        self._count(verb, site, text, self._turn, wanted, (site, text) in self._doubtful)

    def _waits(self, reply, site):
        state = reply["data"]["ranks"][0]
        self._turn *= state["side"] == "inside" and state.get("location", {}).get("line") == site.line + 1

    def _other_turn(self, reply):
        self._turn = self._turn and int(reply["data"]["answers"][0]["value"])

    def _answer(self, reply, verb, site, text):
        answer, = reply["data"].get("values") or reply["data"].get("answers") or [reply["error"]]
        if self._turn:
            self._count(verb, site, text, answer.get("value", answer), self.truth[site, text, self._turn],
                        REFUSAL.search(str(reply)))

    @staticmethod
    def _visits(reply):
        return [one for rank in reply["data"].get("visits", []) for one in rank.get("values", [])]

    def _values(self, reply, site, text):
        shown = [one.get("value", one) for one in self._visits(reply)]
        for turn in range(1, ROUNDS + 1):
            self._count("values", site, text, shown[turn - 1] if len(shown) == ROUNDS else reply.get("error", shown),
                        self.truth[site, text, turn], REFUSAL.search(str(reply)))

    def _when(self, reply, site, text):
        found = next((one["visit"] for one in self._visits(reply)), reply["text"])
        self._count("when", site, text, found, 2, REFUSAL.search(str(reply)))

    def _operands(self, reply, site):
        """An operand can be shown under another name of its variable. Optimised code can add earlier operands."""
        own = self.program.sites[site]
        values = [self.truth[site, text, ROUNDS] for text in own.operands]
        for link in reply["data"].get("links", [])[:1]:
            self._count("origin", site, "outcome", link["value"], sum(values), False)
        for one in reply["data"].get("operands", []):
            if one["expression"] in own.operands and reply["data"]["links"][-1]["location"].get("file", "").endswith(
                    own.file):
                wanted = self.truth[site, one["expression"], ROUNDS]
                # Optimised code loads a variable once, before the statement that adds the round to it.
                adds = one["expression"] in own.changed or "turn = " in str(reply["text"])
                additions = (1, 2, 3) if one["remark"].startswith("before line") else (1,)  # under several names
                is_earlier = adds and (wanted - float(one["value"])) / ROUNDS in additions
                self._count("operand", site, one["expression"], one["value"], wanted, is_earlier)
