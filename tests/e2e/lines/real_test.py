"""The judges in tests/suite/real, on the model applications and on falsified answers."""
import copy
import os
import sys
import unittest
from pathlib import Path
from unittest import mock

TESTS = Path(__file__).resolve().parents[2]
sys.path += [str(TESTS / "e2e/questions"), str(TESTS / "suite/real")]
from compare_walks import DIFFERENT, EQUAL, MISSING, PARTLY, UNCONFIRMED, outcome  # noqa: E402
from examine_real import PARTLY_CHECKED, RIGHT, WRONG, examine_all, kinds_of, parse_options  # noqa: E402
from question_case import BUILD, QuestionCase  # noqa: E402
from witnesses import CompiledWitness  # noqa: E402

MODELS = TESTS / "e2e/endings/models"
GENERAL_NOTE = "rank 0 runs optimised code here, in which visits can be merged and stores can be moved"
FALSE_NUMBER = "-98765"
FIRST_LINE_OF_STEP = 54


def moved(location):
    location["line"] += 1000


def falsifications(verb):
    """Each spoils the data of a right reply."""
    return {
        "chain": [lambda data: data["links"][1].update(value=FALSE_NUMBER),
                  lambda data: moved(data["links"][-1]["location"])],
        "counts": [lambda data: [one.update(counts=[one["counts"][0] + 1]) for one in data["lines"]],
                   lambda data: data["lines"].clear()],
        "why": [lambda data: data["reasons"][0].update(runs=987654), lambda data: moved(data["reasons"][0]),
                lambda data: data["reasons"][0]["branches"].append(
                    {"location": {"file": __file__, "line": 2}, "towards": True, "count": 1})],
        "values": [lambda data: data["visits"][0]["values"][0].update(value=FALSE_NUMBER),
                   lambda data: moved(data["visits"][0]["location"]),
                   lambda data: data["visits"][0]["values"].clear()],
        "print": [lambda data: data["values"][0].update(value=FALSE_NUMBER),
                  lambda data: data["values"][0].update(
                      value="<optimized out>", lastValues=[{"value": FALSE_NUMBER, "earlierIteration": False}])],
        "writes": [lambda data: data["writes"][0]["rows"].clear(), lambda data: data["writes"][0]["rows"].pop(),
                   lambda data: data["writes"][0]["rows"][-1].update(value=FALSE_NUMBER),
                   lambda data: moved(data["writes"][0]["rows"][-1]["location"])],
        "origin": [lambda data: data.update(links=data["links"][:1]),
                   lambda data: data["links"][1].update(value=FALSE_NUMBER),
                   lambda data: moved(data["links"][1]["location"])],
        "walk": [lambda data: data["calls"][0]["lines"].clear(),
                 lambda data: [one["values"].__setitem__(0, FALSE_NUMBER) for line in data["calls"][0]["lines"]
                               for one in line["assigned"]]]}[verb]


class Tests(QuestionCase):
    def answers(self, sources, *arguments):
        """One answer of each kind."""
        (self.folder / "model.in").write_text("8 3 0 1\n")
        options = parse_options(["--stopline", str(BUILD / "bin/stopline"), "--sources", str(sources),
                                 *map(str, arguments)])
        # A single rank runs every line of the functions that it calls.
        self.kinds = options.verb = [one for one in kinds_of(options) if one != "unrun" or options.ranks > 1]
        options.places = len(self.kinds)
        self.addCleanup(os.chdir, os.getcwd())
        os.chdir(self.folder)
        with mock.patch.dict(os.environ, {**self.environment, "OMP_NUM_THREADS": "1"}):
            return examine_all(options, self.folder)

    def expect_strict_scores(self, answers):
        self.assertCountEqual([(one.place.verb, one.score.replace(PARTLY_CHECKED, RIGHT)) for one in answers],
                              [(one, RIGHT) for one in self.kinds])
        for place, _, data, score, _ in answers:
            for number, falsify in enumerate(falsifications(score.__name__.removeprefix("score_"))
                                             if place.verb != "walk" else falsifications("walk")):
                with self.subTest(verb=place.verb, falsification=number):
                    false = copy.deepcopy(data)
                    falsify(false)
                    self.assertEqual(score(false, place), WRONG)
                    false["notes"] = [GENERAL_NOTE]
                    self.assertIn(score(false, place._replace(is_optimised=True)), (WRONG, "optimised out"))

    def compiled_answers(self, *arguments):
        for program, *flags in ("app",), ("counted", "--coverage"):
            self.tool("mpicc", "-g", *flags, *MODELS.glob("c/*.c"), "-lm", "-o", program)
        return self.answers(MODELS / "c", *arguments, "--unoptimised", "./app", "--coverage", "./counted", "./app")

    def test_c(self):
        self.expect_strict_scores(self.compiled_answers("--ranks", "1", "--time-loop",
                                                        f"{MODELS}/c/main.c:{FIRST_LINE_OF_STEP}=0"))

    def test_flight_recording(self):
        self.expect_strict_scores(self.compiled_answers("--flight"))

    def test_python(self):
        sources = MODELS / "python"
        self.expect_strict_scores(self.answers(sources, "--ranks", "1", self.python(), sources / "main.py"))

    def test_writes_of_an_unchanged_value(self):
        source = Path(__file__).resolve().parent / "programs/unchanged.c"
        self.tool("mpicc", "-g", "-fopenmp", source, "-o", "app")
        program = str(self.folder / "app")
        options = parse_options(["--ranks", "1", "--unoptimised", program, "--coverage", program, program])
        task = {"file": str(source), "line": 15, "operands": ["cells[0]"], "target": "", "most": 1, "visit": 1}
        with mock.patch.dict(os.environ, self.environment):
            witness = CompiledWitness(options, self.folder)
            (writes,), = witness.writes(witness.exchange([[task]]))
        self.assertEqual([one["lines"][0][1] for one in writes], [9, 10, 13])

    def test_outcomes_of_walks(self):
        true = {"count": 5, "values": ["1", "2", "3", "5"]}
        for expected, shown in ((EQUAL, true), (MISSING, None), (PARTLY, {"count": 2, "values": ["1", "3"]}),
                                (DIFFERENT, {"count": 5, "values": ["1", "2", "3", "4"]}),
                                (UNCONFIRMED, {"count": 2, "values": ["1", "7"]}),
                                (DIFFERENT, {"count": 6, "values": true["values"]})):
            self.assertEqual(outcome(true, shown), expected, shown)


if __name__ == "__main__":
    unittest.main()
