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

    def test_deciding_branch(self):
        self.build("deciding_branch.f90")
        self.stopline("record", "--last", "1s", "--hang", 2, "-o", "run.stopline", *job("./app"), code=None)
        verdict = self.explain("run.stopline")["verdicts"][0]
        self.assertEqual(sources(verdict, "either"), ["if (age < 80) return"] * 2, verdict)
        self.assertEqual([step["text"] for step in verdict["steps"][:2]],
                         ["turns away, with age = 0", "goes on to its call, with age = 80"])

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
