"""`explain` names no innocent line, and takes no symptom from a replay that has departed."""
import shutil
import subprocess
import unittest

from claims_case import SOURCES, ClaimsCase, job

REFERENCE = ("--reference", "good.stopline")


def sources(verdict, role=None):
    return [step["source"] for step in verdict["steps"] if role in (None, step["role"])]


class Tests(ClaimsCase):
    def test_setting_is_a_condition(self):
        self.build("wrong_checkpoint.c", "-lm")
        (self.folder / "run.in").write_text("first=0\n")
        self.record_good()
        (self.folder / "run.in").write_text("first=10\n")
        reply = self.explain(*REFERENCE, *job("./app"))
        self.assertEqual(reply["result"], "lead", reply)
        self.assertIn("That is a condition of the failure", str(reply["facts"]))
        self.assertIn("fread(&rate", str(sources(reply["verdicts"][0])), reply)
        self.assertEqual(sources(reply["verdicts"][0], "cause"), [], reply)

    def test_deciding_branch(self):
        self.build("deciding_branch.f90")
        self.stopline("record", "--last", "1s", "--hang", 2, "-o", "run.stopline", *job("./app"), code=None)
        verdict = self.explain("run.stopline")["verdicts"][0]
        self.assertEqual(sources(verdict, "either"), ["if (age < 80) return"] * 2, verdict)
        self.assertEqual([step["text"] for step in verdict["steps"][:2]],
                         ["turns away, with age = 0", "goes on to its call, with age = 80"])

    def test_history_from_the_start_needs_no_longer_one(self):
        self.build("branch_before_wrapper.c")
        self.stopline("record", "--last", "600s", "--hang", 2, "-o", "run.stopline", *job("./app"), code=None)
        self.assertIn("The origin of age is unknown: rank 1 has no write to it in its history, "
                      "which starts at MPI_Init.", self.explain("run.stopline")["notes"])

    def test_infinity_between_commands(self):
        self.build("commands.c")
        reply = self.explain(*job("./app"))
        self.assertEqual(reply["symptom"], 'Rank 0 prints "initial speed inf".')
        self.assertEqual(sources(reply["verdicts"][0], "traced"),
                         ["const double speed = total(aborts ? 1 : 1 / mass);"])

    def test_recorded_abort_between_commands(self):
        self.build("commands.c")
        self.stopline("record", "--last", "600s", "-o", "run.stopline", *job("./app", "abort"), code=3)
        facts = self.explain("run.stopline")["facts"]
        self.assertCountEqual(facts[0]["lines"], ["initial speed 2", "the cell is empty"])
        step = next(one for one in facts if one["kind"] == "step")
        self.assertEqual((step["text"], step["lines"]), ("Rank 1 has failed in time step 4 of 4.",
                                                         ["The steps are those of the loop at commands.c:15."]))

    def test_branch_before_a_wrapper(self):
        self.build("branch_before_wrapper.c")
        verdict = self.explain(*job("./app"))["verdicts"][0]
        self.assertEqual(sources(verdict, "either"), ["if (!wanted) return;"] * 2, verdict)
        self.assertIn("skips that store, with age = 0", [step["text"] for step in verdict["steps"]], verdict)

    def test_commands_show_the_facts(self):
        self.build("branch_before_wrapper.c")
        reply = self.explain(*job("./app"))
        self.assertEqual([one["commands"] for one in reply["facts"][:2]], [["stacks"]] * 2, reply)
        parting, store = reply["verdicts"][0]["commands"]
        output = self.script(f"run; findings wait; pause; {parting}; {store}", *job("./app"))
        self.assertRegex(output, r"(?s)\[1\] .*did not run.*led away 6 times, last with wanted = 0.*last with age = 0")

    def test_abort_in_the_allocator(self):
        self.build("free_behind_test.c")
        reply = self.explain(*job("./app", ranks=1))
        self.assertIn("current[i] = 0x12", sources(reply["verdicts"][0], "cause")[0], reply)
        self.assertNotIn("last test", str(reply))

    def test_harmless_nan(self):
        self.build("nan_beside_harmless_one.c", "-lm")
        verdict = self.explain(*job("./app", ranks=1))["verdicts"][0]
        self.assertIn("missing = NAN", sources(verdict, "traced")[0], verdict)
        self.assertEqual(verdict["commands"][0], 'goto-output "sum nan" rank 0')

    def test_departed_re_execution(self):
        self.build("calls_follow_a_file.c")
        self.stopline("record", "-o", "run.stopline", *job("./app", self.gates / "flag"))
        self.assertEqual(self.explain("run.stopline", code=0)["result"], "no symptom")
        self.assertIn("its job is re-executed", self.output)
        (self.gates / "flag").touch()
        reply = self.explain("run.stopline", code=2)
        self.assertEqual((reply["result"], reply["kind"]), ("could not decide", None), reply)
        self.assertRegex(reply["incomplete"], "has departed from the recording: rank . calls MPI_Bcast")

    def test_zero_in_a_file(self):
        self.build("zero_in_table.c")
        self.record_good(ranks=1)
        reply = self.explain(*REFERENCE, *job("./app"))
        self.assertNotIn("fprintf(log", str(reply))
        self.assertIn((1, self.line("mine[i] = scale")),
                      [(step["rank"], step["location"]["line"]) for step in reply["verdicts"][0]["steps"]], reply)

    def test_departed_good_replay(self):
        if not shutil.which("caf"):
            self.skipTest("OpenCoarrays is needed")
        subprocess.run(["caf", "-g", SOURCES / "coarray_pointer.f90", "-o", "app"], cwd=self.folder, check=True)
        self.environment["OMPI_MCA_osc"] = "pt2pt"
        self.record_good()
        reply = self.explain(*REFERENCE, *job("./app"), code=None)
        self.assertNotEqual(reply["kind"], "difference", reply)
        self.assertNotIn("result.txt", str(reply))


if __name__ == "__main__":
    unittest.main()
