"""Builds the programs of this folder, and reads the JSON replies of a script."""
import json
import sys
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[1] / "trust"))
from trust_case import BUILD, TrustCase, job, visits  # noqa: E402, F401

SOURCES = Path(__file__).resolve().parent / "programs"


def text(reply):
    return "\n".join(reply["text"])


def error(reply):
    return reply["error"]["message"]


class ClaimsCase(TrustCase):
    def build(self, source, *options):
        super().build(SOURCES / source, *options)

    def to_last(self):
        return f"break {self.at('LAST')}; run; wait"

    def ask(self, verbs, *arguments):
        """The last reply of each verb."""
        self.output = self.script(verbs, "--json", *arguments)
        found = [json.loads(one) for one in self.output.splitlines() if one.startswith("{")]
        return {reply["verb"]: reply for reply in found}

    def record_good(self, *arguments, ranks=2):
        self.stopline("record", "--data=all", "-o", "good.stopline", *job("./app", *arguments, ranks=ranks))

    def explain(self, *arguments, code=1):
        self.output = self.stopline("explain", "--json", *arguments, code=code)
        return next(json.loads(one) for one in self.output.splitlines() if one.startswith('{"'))
