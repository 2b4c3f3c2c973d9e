"""Builds a program, and reads the JSON replies of a script."""
import json
import shutil
import subprocess
import sys
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[1] / "checkpoints"))
from checkpoint_case import BUILD, MPI, NO_RERUN, Case, job  # noqa: E402, F401

SOURCES = Path(__file__).resolve().parent / "programs"


def visits(reply):
    return [int(visit["value"]) for visit in reply["data"]["visits"][0]["values"]]


class TrustCase(Case):
    maxDiff = None

    def build(self, source, *options):
        self.source = SOURCES / source
        compiler = "mpif90" if self.source.suffix == ".f90" else "mpicc"
        subprocess.run([shutil.which(f"{compiler}.{MPI}") or compiler, "-g", "-w", self.source, *options, "-o", "app"],
                       cwd=self.folder, check=True, timeout=120)

    def line(self, text):
        return next(i for i, one in enumerate(self.source.read_text().splitlines(), 1) if text in one)

    def at(self, text):
        return f"{self.source.name}:{self.line(text)}"

    def replies(self, verbs, *arguments, ranks=2, program="./app"):
        """The last reply of each verb."""
        self.output = self.script(verbs, "--json", *NO_RERUN, *job(program, *arguments, ranks=ranks))
        found = [json.loads(one) for one in self.output.splitlines() if one.startswith("{")]
        return {reply["verb"]: reply for reply in found}

    def record(self, *command, ranks=2):
        return self.stopline("record", "--data=all", "-o", "run.stopline", *job(*command, ranks=ranks))

    def expect_doubt(self, reply, states, reason, statement):
        trust = reply["data"]["trust"]
        self.assertIn(trust["state"], states.split(), reply)
        self.assertIn(reason, trust["reason"])
        self.assertEqual((trust["rank"], trust["location"]["line"]), (0, self.line(statement)), reply)

    def expect_no_doubt(self, *replies):
        for reply in replies:
            self.assertIn(reply["data"]["trust"]["state"], ("unchecked", "verified"), reply)
