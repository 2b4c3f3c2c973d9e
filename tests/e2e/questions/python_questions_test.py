"""The questions about Python code."""
import sys
import unittest

from question_case import EXITED, NO_RERUN, OFTEN, SOURCES, QuestionCase, at, counts, job, number, rows, writes

sys.path.append(str(SOURCES.parents[1] / "install"))
from toolchains import toolchain  # noqa: E402

PYTHON = "/usr/bin/python3"


def line(marker):
    return number(marker, "decided.py")


def place(marker):
    return at(marker, "decided.py")


def assigned(reply):
    return [text.split("=> ")[1] for text in reply["text"] if "=>" in text]


class Tests(QuestionCase):
    def decided(self, verbs, python):
        (self.folder / "mpi4py").mkdir(exist_ok=True)
        self.tool("mpicc", "-shared", "-fPIC", SOURCES.parents[1] / "sites/programs/binding.c", "-o",
                  "mpi4py/binding.so")
        return self.ask(f"break {place('END')}; run; wait; {verbs}", "--checkpoint-interval", "4events",
                        *job(python, SOURCES / "decided.py", ranks=1))

    def test_counts(self):
        source = "counted.py"
        function, differ, some = self.ask(
            EXITED + f"counts sift; counts differ; values step, i at {at('ADD', source)} if i > 6 and step > 1",
            *job(PYTHON, SOURCES / source))
        self.assertEqual(counts(function), dict(enumerate([4, 44, 40, 16, 4], number("CLEAR", source))))
        self.assertEqual(counts(differ, 1), {number("DONE", source): 1})
        self.assertEqual(list(rows(some).values()), ["(2, 9)", "(3, 9)"])

    def test_why_and_walk(self, python=PYTHON):
        added, current, never, caught, loop, raising, recursive = self.decided(
            f"why {place('ADD')}; goto-visit 1; expect print 10 * step + i = 36; walk; why {place('RESCUE')}; "
            f"why {place('CAUGHT')}; walk Grid.sift 3; walk inverse 1; walk factorial 2", python)
        self.assertEqual(added["text"], [
            f"[0] {place('ADD')} ran 16 times", f"  {place('SKIP')}: if (i % 2 == 1  # SKIP",
            "    led there 16 times, last with i = 6, self.limit = 7 (goto-visit 1)",
            "    led away 24 times, last with i = 9, self.limit = 7 (goto-visit 2)"])
        self.assertEqual(assigned(current), ["total = 0.5", "i = 0, 1, 2, ..., 6", "calls limit",
                                             "total = 0.5, 6.5, 18.5; calls scaled"])
        self.assertEqual(current["text"][-1], "  has not returned")
        self.assertEqual(never["text"][:3], [f"[0] {place('RESCUE')} did not run; never called: rescue",
                                             f"  {place('GUARD')}: if result < 0:  # GUARD",
                                             "    led away 4 times, last with result = 39.5 (goto-visit 1)"])
        self.assertEqual([(one["location"]["line"], one["count"]) for one in caught["data"]["reasons"][0]["branches"]],
                         [(line("TRY"), 1), (line("TRY"), 3)])
        self.assertEqual(loop["text"][0], "[0] Grid.sift(self = <Grid>, step = 2, names = ('a',)), call 3 of 4")
        self.assertEqual(assigned(loop)[-3:], ["total = 0.5, 4.5, 12.5, 24.5; calls scaled", "total = 26.5",
                                               "self.is_stale = True"])
        self.assertEqual(loop["text"][-1], "  returned 26.5")
        self.assertEqual(assigned(raising), ["result = None", "number = -1"])
        self.assertEqual(assigned(recursive) + recursive["text"][-1:], ["rest = 2; calls factorial", "  returned 6"])

    def test_writes(self, python=PYTHON):
        replies = self.decided("writes grid.is_stale; writes result; writes options['mode']; writes tally[1]; "
                               f"when step == 2 at {place('SIFTED')}; writes total", python)
        expected = ({"FRESH": "False", "STALE": "True False True False"}, {"CALL": "0.5 13.5 26.5 39.5"},
                    {"FIRST": "'first'", "SECOND": "24"}, {"TALLY": "7", "COUNT": "7 8 10 13"},
                    {"CLEAR": "0.5", "ADD": "0.5 4.5 12.5 24.5", "REDUCE": "26.5"})
        for reply, truth in zip(replies, expected, strict=True):
            self.assertEqual([one[:2] for one in writes(reply)], [
                (value, line(marker)) for marker, values in truth.items() for value in values.split()], reply["text"])

    def test_writes_to_arguments(self, python=PYTHON):
        replies = self.decided(f"when step == 2 at {place('SIFTED')}; writes step; writes names; "
                               f"when number == 0 at {place('CAUGHT')}; next; wait; writes number", python)
        expected = ([("2", line("CALL"))], [("<tuple>", line("CALL"))],
                    [("0", line("INVERT")), ("-1", line("CAUGHT"))])
        self.assertEqual([[one[:2] for one in writes(reply)] for reply in replies], list(expected))

    def test_writes_to_an_array(self):
        source = "written.py"
        element, = self.ask(f"break {at('END', source)}; run; wait; writes u[1]",
                            *job(PYTHON, SOURCES / source, ranks=1))
        self.assertEqual([one[:2] for one in writes(element)][-3:],
                         [(value, number("ADD", source)) for value in ("1.5", "3", "5.5")])

    def test_other_versions(self):
        for version in "python310", "python312", "python314":
            for check in self.test_why_and_walk, self.test_writes, self.test_writes_to_arguments:
                with self.subTest(version):
                    check(toolchain(version) / "bin/python")

    def test_why_the_ranks_parted(self):
        source = "parted.py"
        why, flag = self.ask("run; findings wait; pause; why; writes team.needs_sync rank all", *OFTEN,
                             *job(PYTHON, SOURCES / source))
        self.assertEqual([(branch["location"]["line"], branch["towards"], branch["operands"][0]["value"])
                          for one in why["data"]["reasons"] for branch in one["branches"]],
                         [(number("TEST", source), False, "False"), (number("TEST", source), True, "True")])
        self.assertEqual([writes(flag, rank)[-1][:2] for rank in (0, 1)],
                         [(value, number("FLAG", source)) for value in ("False", "True")])

    def test_time_steps(self):
        output = self.script(
            "break sums.py:15 if step >= 3; run; wait; time-steps; continue; wait; time-steps; goto-time-step back; "
            "expect print step = 3", *NO_RERUN, *job(PYTHON, SOURCES.parents[1] / "daily/programs/sums.py"))
        self.assertRegex(output, r"(?s)3 steps of the loop at sums.py:28 in main.*time step 3 of 3.*time step 4 of 4")

    def test_edited_source(self):
        (self.folder / "app.py").write_text(
            (SOURCES / "counted.py").read_text() + "text = open('app.py').read()\n"
            "open('new.py', 'w').write(text.replace('% 3', '% 4'))\n__import__('os').rename('new.py', 'app.py')\n")
        for reply in self.ask(EXITED + f"walk sift; why app.py:{number('ADD', 'counted.py')}",
                              *job(PYTHON, "app.py", ranks=1)):
            self.assertIn("so the statements may be wrong", " ".join(reply["data"]["notes"]))

    def test_saved_run(self):
        questions = f"why {place('ADD')}; walk sift 2; writes grid.is_stale"
        live = self.decided(questions + "; save run.stopline", PYTHON)
        self.assertEqual([one["text"] for one in self.ask(questions, "open", "run.stopline")],
                         [one["text"] for one in live])

    def test_embedded_interpreter(self):
        flags = self.tool(PYTHON + "-config", "--includes", "--ldflags", "--embed").split()
        self.tool("mpicc", "-g", SOURCES / "embedded_python_host.c", *flags, "-o", "app")
        self.environment["PYTHONHOME"] = "/usr"
        for order in (), ("first",):
            output = self.script(
                "break embedded_loop.py:4 if step == 3; run; wait; expect print total = 4; next; wait; "
                "expect print total = 6; undo; expect print total = 4; values step at embedded_loop.py:4 rank 1; "
                "delete all; present; continue; wait exited", *NO_RERUN,
                *job("./app", SOURCES / "embedded_loop.py", *order))
            self.assertIn("[1] visit 4: 3", output)


if __name__ == "__main__":
    unittest.main()
