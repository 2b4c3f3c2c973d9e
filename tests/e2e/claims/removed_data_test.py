"""A run has a known fault. Whichever ranks, time or budget are missing, no verb gives an unqualified all-clear."""
import os
import random
import unittest

from claims_case import ClaimsCase, error, job, text

RANKS = 3


class Tests(ClaimsCase):
    def expect_found_or_qualified(self, reply, is_found):
        if reply["ok"] and not is_found:
            self.assertNotEqual(reply["data"]["coverage"]["extent"], "whole", reply)
            self.assertRegex(text(reply), "examined|in events|no history|note: .*rank")
        return is_found

    def examine(self, seed):
        """Returns whether the saved part has the fault."""
        chance = random.Random(seed)
        bad_rank, bad_step = chance.randrange(RANKS), chance.choice([0, 1, 29, 30])
        saved = ",".join(map(str, chance.sample(range(RANKS), chance.randint(1, RANKS))))
        self.stopline("record", "--last", chance.choice(["1s", "60s"]), "--save", saved, "-o", "run.stopline",
                      *job("./app", bad_rank, bad_step, ranks=RANKS), code=None)
        place = self.at("FAULT")
        got = self.ask(f"-why {place} rank all; -values field at {place} rank all; -counts spoil rank all; "
                       f"-when 1 at {place} rank all; -first-nan", "open", "run.stopline")
        data = {verb: reply.get("data", {}) for verb, reply in got.items()}
        found = self.expect_found_or_qualified(got["why"], any(one["runs"] for one in data["why"].get("reasons", [])))
        self.expect_found_or_qualified(got["counts"],
                                       any(any(one["counts"]) for one in data["counts"].get("lines", [])))
        for verb in "values", "when":
            self.expect_found_or_qualified(got[verb], any(one["values"] for one in data[verb].get("visits", [])))
        if not got["first-nan"]["ok"]:
            self.assertRegex(error(got["first-nan"]), "a NaN or an infinity in (the examined part|events)")

        reply = self.explain("--budget", chance.choice([1, 60]), "run.stopline", code=None)
        self.assertNotEqual(reply["result"], "no symptom", reply)
        for claim in reply["ruledOut"]:
            if "operation that made a NaN" in claim or ("memory errors" in claim and len(saved) < 2 * RANKS - 1):
                self.assertRegex(claim, r", on ranks? [\d,-]+ only\.$", reply)
        return found

    def test_seeded(self):
        self.build("one_nan.c")
        first = int(os.environ.get("STOPLINE_TEST_FIRST_SEED", 0))
        outcomes = set()
        for seed in range(first, first + 6):
            with self.subTest(seed=seed):
                outcomes.add(self.examine(seed))
        self.assertIn(False, outcomes, "no seed has removed the fault")


if __name__ == "__main__":
    unittest.main()
