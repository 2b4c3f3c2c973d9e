"""An answer of `stopline explain` begins with the facts, and claims only what it has shown."""
import json
import re
import unittest

import explain_test
from explain_test import SOURCES, job


class Tests(explain_test.Tests):
    def fact(self, kind):
        found = [one for one in self.reply["facts"] if one["kind"] == kind]
        self.assertTrue(found, self.reply)
        return found[0]

    def sources(self, kind):
        return [frame["source"] for frame in self.fact(kind)["frames"]]

    def test_stop_text_without_checkpoints(self):
        output = self.script("run; wait stopped 1; explain", "--json", "--rewind", "rerun",
                             *job(self.build("stops.f90")))
        self.reply = json.loads(re.findall('^{.*"facts".*', output, re.M)[0])["data"]
        self.assertEqual(self.fact("message")["lines"], ["ERROR STOP too deep"])
        inner, outer = self.fact("stack")["frames"][:2]
        self.assertEqual(inner["values"], {"depth(cell)": "3", "cell": "3"})
        self.assertEqual((outer["source"], outer["values"]), ("call check(rank + 2)", {"rank": "1"}))
        self.assertEqual(self.reply["result"], "no cause found")

    def test_facts_come_first_and_once(self):
        output = self.stopline("explain", "--html", "report.html", *job(self.build("own_checks.cpp"), "caught"), code=1)
        self.assertRegex(output, r"Symptom: .*\nFact: The last output of rank 1:\n    error: no <cells>\n")
        self.assertEqual(output.count("Fact: Rank 1 has stopped here"), 1)
        self.assertNotIn("subscript\n", output)
        page = (self.folder / "report.html").read_text()
        self.assertIn("error: no &lt;cells&gt;", page)
        self.assertIn("in split, from main (app.cpp:41)", page)

    def test_caught_exception(self):
        self.explain(*job(self.build("own_checks.cpp"), "caught"))
        self.assertEqual(self.sources("throw")[0], 'throw std::runtime_error("no <cells>");')
        self.assertEqual([one["function"] for one in self.expect_traced("CELLS")["steps"][0]["callers"]], ["main"])

    def test_own_check_for_nans(self):
        program = self.build("own_checks.cpp")
        self.explain(*job(program, "nan"))
        self.assertEqual(self.fact("stack")["frames"][1]["values"]["speed"], "-nan(0x8000000000000)")
        self.assertEqual(self.sources("nan"), ["const double speed = mass / mass;"])
        self.explain(*job(self.build("own_checks.cpp", ('has("nan") && ', ""), name="plain"), "nan"))
        self.expect_traced("SPEED")
        self.explain(*job(program, "flag"))
        self.assertEqual(self.sources("nan"), ["const double speed = mass / mass;"])
        self.expect_traced("bad != 0", "MPI_Allreduce")
        self.expect_no_symptom(*job(program, "none"))
        self.assertEqual(self.reply["facts"], [])

    def test_python_exception(self):
        self.explain(*job(self.python(), SOURCES / "python_exception.py"))
        self.assertIn("ValueError", self.reply["symptom"])
        self.assertEqual(self.sources("stack")[-1], "print(np.concatenate(comm.allgather(rows)))")
        self.assertIn("rows", self.fact("stack")["frames"][-1]["values"])
        self.assertNotIn("-g", " ".join(self.reply["notes"]))

    def test_python_loop(self):
        self.explain(*job(self.python(), SOURCES / "python_loop_parts.py"))
        self.assertEqual(self.sources("parting"), ["comm.Barrier()", "comm.allgather(t)"])
        self.assertEqual(self.fact("variables")["lines"], ["t = [0] 1.0, [1] 0.625  (tested in line 6)"])
        self.assertNotIn("-g", " ".join(self.reply["notes"]))

    def test_collectives_behind_wrappers(self):
        self.explain(*job(self.build("collectives_behind_wrappers.c", options="-O2")))
        self.assertEqual(self.fact("parting")["text"], "The stacks part in main:")
        self.assertEqual(self.sources("parting"), ["trade(MPI_COMM_WORLD, out, in);", 'lap(MPI_COMM_WORLD, "got");'])
        steps = [step for verdict in self.reply["verdicts"] for step in verdict["steps"]]
        self.assertNotIn("cause", [step["role"] for step in steps])
        self.assertNotIn("argument", " ".join(step["text"] for step in steps))

    def test_surplus_receive(self):
        self.explain(*job(self.build("surplus_receive.c")))
        self.expect_either("FAULT")
        self.expect_either("i < n")

    def test_use_without_guard(self):
        self.explain(*job(self.build("confirms_correct_type_test.cpp", options="-O1")))
        self.expect_either("s->kind == 1")
        self.expect_either("grid->columns = 32")

    def test_experiment_ends_at_input(self):
        program = self.build("experiment_ends_at_input.c")
        for mode, evidence in ("time", "That refutes nothing"), ("log", "makes the matching MPI_Send"):
            self.explain(*job(program, mode))
            self.assertIn(evidence, self.expect_either("step < 2")["evidence"])

    def test_unrelated_race(self):
        self.environment["OMP_NUM_THREADS"] = "2"
        program = self.build("unrelated_race_goes_first.f90", options="-O2 -fopenmp")
        self.explain("--number", "charge =", *job(program, ranks=1))
        self.assertIn("in an integer power", self.expect_traced("BUG")["claim"])
        self.assertIn("No chain or experiment ties this to the symptom", self.expect_observation()["text"])

    def test_nan_of_a_high_rank(self):
        self.explain(*job(self.build("high_rank_nan.c"), 17, ranks=18))
        self.assertEqual(self.expect_traced("sqrt", "the fault")["steps"][0]["rank"], 17)

    def test_input_older_than_the_log(self):
        self.explain("--log-size", "32M", *job(self.build("late_setup.c"), 2000, 1000, ranks=4))
        self.expect_traced("sqrt(room)")
        self.assertIn("on ranks 0-3, the start of the history is lost", self.reply["notRuledOut"][0])

    def test_lost_history(self):
        self.explain("--log-size", "16M", *job(self.build("lost_history.c")))
        self.assertEqual(self.fact("stack")["frames"][0]["values"]["summary"], "0x0")
        self.assertNotIn("memory errors", " ".join(self.reply["ruledOut"]))
        self.assertRegex(self.reply["notRuledOut"][-1], "memory errors.*on ranks 0,1, the start of the run was not")


if __name__ == "__main__":
    unittest.main()
