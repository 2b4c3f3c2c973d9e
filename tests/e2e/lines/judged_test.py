"""tests/suite/examine_generated.py on the product, and on falsified answers."""
import copy
import sys
import unittest
from collections import Counter
from pathlib import Path

sys.path += [str(Path(__file__).resolve().parents[1] / "questions"), str(Path(__file__).resolve().parents[2] / "suite")]
from answer_scores import MARKED, RIGHT, WRONG  # noqa: E402
from examine_generated import VERBS, Examination, parse_options, score_of  # noqa: E402
from question_case import BUILD, QuestionCase  # noqa: E402

GENERAL_NOTE = "rank 0 runs optimised code here, in which visits can be merged and stores can be moved"


def shifted(location):
    location["line"] += 1


def falsifications(verb):
    """Each spoils the data of a right reply."""
    return {
        "counts": [lambda data: [one.update(counts=[one["counts"][0] + 1]) for one in data["lines"]],
                   lambda data: data["lines"].clear()],
        "why": [lambda data: data["reasons"][0].update(runs=999), lambda data: shifted(data["reasons"][0]),
                lambda data: data["reasons"][0]["branches"].append(
                    {"location": {"file": "app.f90", "line": 1}, "towards": True, "count": 1})],
        "values": [lambda data: data["visits"][0]["values"][-1].update(value="-1"),
                   lambda data: shifted(data["visits"][0]["location"]),
                   lambda data: data["visits"][0]["values"].clear()],
        "print": [lambda data: data["values"][0].update(value="-1")],
        "writes": [lambda data: data["writes"][0]["rows"].clear(), lambda data: data["writes"][0]["rows"].pop(0),
                   lambda data: shifted(data["writes"][0]["rows"][0]["location"]),
                   lambda data: data["writes"][0]["rows"][0].update(value="-1")],
        "origin": [lambda data: data["links"].pop(), lambda data: shifted(data["links"][-1]["location"]),
                   lambda data: data["links"][-1].update(value="-1")],
        "walk": [lambda data: data["calls"][0]["lines"].clear(),
                 lambda data: [one["values"].__setitem__(0, "-1") for line in data["calls"][0]["lines"]
                               for one in line["assigned"]]]}[verb]


class Tests(QuestionCase):
    def examine(self, *arguments):
        examination = Examination(parse_options([*arguments, "--stopline", str(BUILD / "bin/stopline")]), self.folder)
        questions = examination.questions()
        return list(zip(questions, examination.ask(questions)))

    def expect_true_answers(self, least_right, *arguments):
        answers = self.examine(*arguments)
        self.assertEqual([(question.commands, replies[-1]) for question, replies in answers
                          if score_of(question, replies) == WRONG], [])
        scores = Counter(score_of(*one) for one in answers)
        self.assertGreaterEqual(scores[RIGHT], least_right * len(answers), scores)

    def test_false_answers(self):
        answers = self.examine("fortran", "--places", str(len(VERBS)), "--ranks", "1")
        self.assertEqual([(question.verb, score_of(question, replies)) for question, replies in answers],
                         [(verb, RIGHT) for verb in VERBS])
        for question, replies in answers:
            for number, falsify in enumerate(falsifications(question.verb)):
                with self.subTest(verb=question.verb, falsification=number):
                    false = copy.deepcopy(replies)
                    falsify(false[-1]["data"])
                    self.assertEqual(score_of(question, false), WRONG)
                    false[-1]["data"]["notes"] = [GENERAL_NOTE]
                    self.assertNotIn(score_of(question, false), (RIGHT, MARKED))

    def test_optimised_cxx(self):
        self.expect_true_answers(0.5, "cxx", "-O2", "--places", "14")

    def test_unoptimised_c(self):
        self.expect_true_answers(1, "c", "--openmp", "--seed", "2")

    def test_unoptimised_cxx(self):
        self.expect_true_answers(1, "cxx", "--openmp", "--seed", "2")

    def test_unoptimised_fortran(self):
        self.expect_true_answers(1, "fortran", "--openmp", "--seed", "2")

    def test_store_with_the_line_of_another_statement(self):
        self.expect_true_answers(0, "fortran", "-O2", "--seed", "6", "--verb", "origin", "--verb", "writes", "--places",
                                 "10")

    def test_parallel_fortran(self):
        self.expect_true_answers(1, "fortran", "--openmp", "--verb", "why", "--verb", "values", "--places", "40")

    def test_more_of_optimised_c(self):
        self.expect_true_answers(0.5, "c", "-O2", "--seed", "3")

    def test_more_of_optimised_cxx(self):
        self.expect_true_answers(0.5, "cxx", "-O2", "--seed", "3")

    def test_more_of_optimised_fortran(self):
        self.expect_true_answers(0.5, "fortran", "-O2", "--seed", "3")


if __name__ == "__main__":
    unittest.main()
