"""A run has known faults. Whichever ranks, time or budget are missing, no verb gives an unqualified all-clear.

Each verb must find its fault, or refuse, or say what it has not examined.
STOPLINE_TEST_FIRST_SEED chooses other seeds."""
import os
import random
import unittest

from claims_case import ClaimsCase, error, job, text

RANKS, STEPS = 3, 1500
REFERENCE = ("--reference", "good.stopline")
QUALIFIED = (r"examined|in events \d+ to \d+ \(|no history before|starts at (event|MPI_Init)|saved time|"
             r"is incomplete|not checked|has covered .*(a part|nothing)|Note: the comparison .* ends|is not restored")
REFUSED = (r"is not stopped|no rank is stopped|has no process|no longer starts|has lost the start|has discarded|"
           r"cannot be|no message contents|wait or cancel|cannot tell equal lines")


def has_finding(data, name):
    return any(name in one["id"] for one in data["findings"])


def has_visit(data):
    return any(one["values"] for one in data["visits"])


class Tests(ClaimsCase):
    def trace_verbs(self):
        """Each with the sign that it has found its fault."""
        return {"races": lambda data: data["races"],
                "messages": lambda data: data["messages"],
                "matrix": lambda data: data["pairs"],
                "profile": lambda data: len(data["sites"]) > 5,
                "findings": lambda data: has_finding(data, "message-leak")}

    def search_verbs(self, rank):
        place, line = self.at("FAULT"), self.line("FAULT")

        def is_at_fault(places):
            return any((one["location"] or {}).get("line") == line for one in places)

        def reaches_fault(data):
            return is_at_fault(data["links"])

        return {f"why {place} rank all": lambda data: any(one["runs"] for one in data["reasons"]),
                "counts spoil rank all": lambda data: any(any(one["counts"]) for one in data["lines"]),
                f"values field at {place} rank all": has_visit,
                f"walk spoil rank {rank}": lambda data: True,
                f"writes field rank {rank}": lambda data: any(one["count"] for one in data["writes"]),
                "check-memory": lambda data: has_finding(data, "heap-overrun"),
                "check-threads": lambda data: has_finding(data, "data-race"),
                "diff": lambda data: data["differences"],
                f"origin field rank {rank}": reaches_fault,
                "first-nan": reaches_fault,
                f"when 1 at {place} rank all": has_visit,
                "goto-output spoiled": lambda data: True,
                "reverse-continue": lambda data: is_at_fault(data["ranks"]),
                "diff-origin": lambda data: data["difference"],
                f"diff-values load[0:2] at {self.at('SUM')}": lambda data: data["difference"]}

    def missed(self, verbs, *arguments, start="", limit=""):
        """The verbs that have not found their faults."""
        commands = [verb if verb in self.trace_verbs() else verb + limit for verb in verbs]
        lines = "; ".join(f"-{command}; -cancel; -present" for command in commands)
        got = self.ask(f"{start}-break {self.at('FAULT')}; {lines}", *arguments)
        missed = set()
        for verb, finds in verbs.items():
            reply = got[verb.split()[0]]
            # `when` lists its visit even if the time ends on the way there.
            has_answer = reply["ok"] or (reply["verb"] == "when" and "visits" in reply.get("data", {}))
            if has_answer and finds(reply["data"]):
                continue
            missed.add(reply["verb"])
            with self.subTest(verb=verb):
                self.assertNotEqual(reply.get("data", {}).get("coverage", {}).get("extent"), "whole", reply)
                if reply["ok"]:
                    self.assertRegex(text(reply), QUALIFIED, reply)
                elif reply["error"]["code"] != "timeout":
                    self.assertRegex(f"{error(reply)} {text(reply)}", f"{QUALIFIED}|{REFUSED}", reply)
        return missed

    def seeds(self, count):
        self.build("many_faults.c", "-fopenmp")
        self.record_good(-1, -1, ranks=RANKS)
        first = int(os.environ.get("STOPLINE_TEST_FIRST_SEED", 0))
        return range(first, first + count)

    def missed_live(self, rank, step, *options, limit=""):
        return self.missed(self.trace_verbs() | self.search_verbs(rank), *options, *REFERENCE,
                           *job("./app", rank, step, ranks=RANKS), start=f"{self.to_last()}; ", limit=limit)

    def test_nothing_removed(self):
        self.seeds(0)
        self.assertEqual(self.missed_live(1, 5), set())

    def test_lost_start(self):
        missed = set()
        for seed in self.seeds(2):
            chance = random.Random(seed)
            options = chance.choice([["--history-events", 2000], ["--log-size", "4M"],
                                     ["--history-events", 4000, "--log-size", "8M"]])
            with self.subTest(seed=seed):
                missed |= self.missed_live(chance.randrange(RANKS), chance.randint(1, STEPS // 4), *options,
                                           "--checkpoint-interval", "500events")
        self.assertTrue(missed, "no seed has removed a fault")

    def test_short_budget(self):
        missed = set()
        for seed in self.seeds(3):
            chance = random.Random(seed)
            with self.subTest(seed=seed):
                missed |= self.missed_live(chance.randrange(RANKS), chance.randint(1, STEPS),
                                           limit=f" within {0.01 * 20 ** chance.random():.3f}")
        self.assertTrue(missed, "no seed has removed a fault")

    def test_cut_recording(self):
        seeds = self.seeds(8)
        self.stopline("record", "--data=all", "-o", "whole.stopline", *job("./app", 1, STEPS, ranks=RANKS))
        whole = (self.folder / "whole.stopline").read_bytes()
        missed = set()
        for seed in seeds:
            (self.folder / "run.stopline").write_bytes(whole[:int(len(whole) * random.Random(seed).uniform(0.1, 1))])
            with self.subTest(seed=seed):
                verbs = self.trace_verbs() | {"diff": lambda data: data["differences"]}
                missed |= self.missed(verbs, "open", "run.stopline", *REFERENCE)
                self.assertRegex(self.stopline("diff", "good.stopline", "run.stopline", code=None),
                                 f"First difference|{QUALIFIED}|{REFUSED}")
        self.assertLessEqual({"races", "diff"}, missed, "no seed has removed a fault")

    def record_flight(self, chance):
        """Returns the rank with the faults, and the saved ranks."""
        rank, step = chance.randrange(RANKS), chance.choice([0, 1, STEPS - 1, STEPS])
        saved = chance.sample(range(RANKS), chance.randint(1, RANKS))
        self.stopline("record", "--last", chance.choice(["1s", "60s"]), "--save", ",".join(map(str, saved)),
                      "-o", "run.stopline", *job("./app", rank, step, "slow", ranks=RANKS), code=None)
        return rank, saved

    def test_unsaved_ranks(self):
        missed = set()
        for seed in self.seeds(2):
            with self.subTest(seed=seed):
                rank, _ = self.record_flight(random.Random(seed))
                missed |= self.missed(self.search_verbs(rank), "open", "run.stopline", *REFERENCE)
        self.assertIn("why", missed, "no seed has removed the fault")

    def test_explain(self):
        for seed in self.seeds(3):
            chance = random.Random(seed)
            with self.subTest(seed=seed):
                _, saved = self.record_flight(chance)
                reply = self.explain("--budget", chance.choice([1, 60]), "run.stopline", code=None)
                self.assertNotEqual(reply["result"], "no symptom", reply)
                for claim in reply["ruledOut"]:
                    if "operation that made a NaN" in claim or ("memory errors" in claim and len(saved) < RANKS):
                        self.assertRegex(claim, r", on ranks? [\d,-]+ only\.$", reply)


if __name__ == "__main__":
    unittest.main()
