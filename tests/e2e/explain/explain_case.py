"""Builds edited programs, and checks the answers of `stopline explain`."""
import json
import re
import shutil
import subprocess
import sys
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[1] / "checkpoints"))
from checkpoint_case import MPI, NO_RERUN, Case, job  # noqa: E402, F401

SOURCES = Path(__file__).resolve().parent / "programs"
DEMO = Path(__file__).resolve().parents[3] / "resources/demo"
COMPILERS = {".c": "mpicc", ".cpp": "mpicxx", ".f90": "mpif90"}
REFERENCE = ("--reference", "good.stopline")


class ExplainCase(Case):
    def build(self, source, *edits, name="app", options="-O0"):
        text = (SOURCES / source).read_text()
        for old, new in edits:
            self.assertIn(old, text)
            text = text.replace(old, new)
        copy = self.folder / (name + Path(source).suffix)
        copy.write_text(text)
        compiler = COMPILERS[copy.suffix]
        subprocess.run([shutil.which(f"{compiler}.{MPI}") or compiler, "-g", "-w", "-DOMPI_SKIP_MPICXX",
                        *options.split(), copy.name, "-o", name, "-lm"], cwd=self.folder, check=True, timeout=300)
        return self.folder / name

    def record(self, program, ranks=2):
        self.stopline("record", "--data=all", "-o", "good.stopline", *job(program, ranks=ranks))

    def explain(self, *arguments, code=1):
        output = self.stopline("explain", "--json", *arguments, code=code)
        self.reply = json.loads(re.findall('^{".*', output, re.M)[0])
        self.assertIsNone(self.reply["incomplete"], output)
        return self.reply

    def lines(self, role):
        """The source lines of the first verdict's steps with this role."""
        places = [step["location"] for step in self.reply["verdicts"][0]["steps"] if step["role"] == role]
        return "\n".join(Path(one["file"]).read_text().splitlines()[one["line"] - 1] for one in places if one["line"])

    def expect(self, result, cause, *inputs, role="cause"):
        self.assertEqual(self.reply["result"], result, self.reply)
        self.assertIn(cause, self.lines(role), self.reply)
        for one in inputs:
            self.assertIn(one, self.lines("input"), self.reply)
        return self.reply["verdicts"][0]

    def expect_traced(self, place, *inputs):
        return self.expect("lead", place, *inputs, role="traced")

    def expect_either(self, place, *inputs):
        verdict = self.expect("lead", place, *inputs, role="either")
        self.assertEqual([step["role"] for step in verdict["steps"]].count("either"), 2, verdict)
        return verdict

    def expect_no_symptom(self, *arguments):
        reply = self.explain(*arguments, code=0)
        self.assertEqual((reply["result"], reply["verdicts"]), ("no symptom", []))

    def expect_undecided(self, *arguments):
        """Returns the reason."""
        self.reply = json.loads(re.findall('^{".*', self.stopline("explain", "--json", *arguments, code=2), re.M)[0])
        self.assertEqual((self.reply["result"], self.reply["verdicts"]), ("could not decide", []), self.reply)
        return self.reply["incomplete"]

    def expect_observation(self, statement=""):
        """Returns the first fact with steps."""
        found = [one for one in self.reply["facts"] if one["kind"] == "observation"]
        self.assertTrue(found, self.reply)
        self.assertIn(statement, found[0]["steps"][0]["source"], self.reply)
        return found[0]
