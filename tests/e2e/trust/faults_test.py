"""No past value or line of a random program differs from the live run without a doubt, and a correct one gets none.

FAULT_SEEDS=FIRST-LAST chooses the seeds.
"""
import array
import os
import unittest

from random_faults import FaultyProgram
from trust_case import TrustCase, visits


def is_doubted(reply):
    return reply["data"].get("trust", {}).get("state") in ("incomplete", "different")


class Tests(TrustCase):
    def check(self, program):
        (self.folder / "random.c").write_text(program.text)
        self.build(self.folder / "random.c", program.level, "-fopenmp")
        end = f"break {self.at('AFTER')}; run; wait" if program.ending == "normal" else "run; wait stopped 0; -pause"
        more = "" if program.is_faulty else "; -verify all 0"
        got = self.replies(f"{end}; focus 0; ranks; -values used at {self.at('TELL')} rank 0; -reverse-next; "
                           f"-goto-visit 2 rank 0; -print used{more}")
        values, step = got["values"], got["reverse-next"]
        truth = list(array.array("i", (self.folder / "truth").read_bytes()))
        is_true = visits(values) == truth and got["print"]["text"] == [f"[0] used = {truth[1]}"]
        if not program.is_faulty:
            self.expect_no_doubt(values, step, got["print"], got["verify"])
            self.assertTrue(is_true and step["ok"] and got["verify"]["ok"], self.output)
            self.assertNotRegex(self.output, "may differ|may not be exact")
        self.assertTrue(is_true or is_doubted(values), f"{truth}\n{self.output}")
        if step["ok"] and program.ending != "normal" and program.level == "-O0":
            live, past = (reply["data"]["ranks"][0]["location"]["line"] for reply in (got["ranks"], step))
            self.assertIn(past, (live, self.line("if (sum &")), self.output)
        return "true" if is_true else "doubted"

    def test_seeds(self):
        first, last = map(int, os.environ.get("FAULT_SEEDS", "1-20").split("-"))
        for seed in range(first, last + 1):
            program = FaultyProgram(seed)
            with self.subTest(seed=seed, kind=program.kind, faulty=program.is_faulty, ending=program.ending):
                print(seed, program.kind, "faulty" if program.is_faulty else "correct", self.check(program), flush=True)


if __name__ == "__main__":
    unittest.main()
