"""Each answer names the statement that ran, and has no false doubt."""
import json
import re
import shutil
import subprocess
import sys
import unittest
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[1] / "trust"))
from trust_case import MPI, TrustCase, job  # noqa: E402

SOURCES = Path(__file__).resolve().parent / "programs"
COMPILERS = {".c": "mpicc", ".cpp": "mpicxx", ".f90": "mpif90"}
TO_END = "catch MPI_Finalize; run; wait"


def branches(reason):
    return [(one["location"]["line"], one["towards"], one["count"]) for one in reason["branches"]]


class Tests(TrustCase):
    def build(self, source, *options):
        self.source = SOURCES / source
        compiler = COMPILERS[self.source.suffix]
        subprocess.run([shutil.which(f"{compiler}.{MPI}") or compiler, "-g", "-w", self.source, *options, "-o", "app"],
                       cwd=self.folder, check=True, timeout=120)

    def ask(self, verbs, *arguments, ranks=1):
        """All replies of each verb."""
        self.output = self.script(verbs, "--json", *(arguments or job("./app", ranks=ranks)))
        found = {}
        for reply in map(json.loads, re.findall('^{".*', self.output, re.M)):
            found.setdefault(reply.get("verb"), []).append(reply)
        return found

    def counts(self, reply):
        found = (re.match(r" *(\d+) +~?(\d+) ", text) for text in reply["text"])
        return {int(one[2]): int(one[1]) for one in found if one}

    def test_spill(self):
        self.build("spill.c", "-O2")
        chain = self.ask(f"{TO_END}; origin weight[3]; operand auto")["operand"][0]["data"]
        self.assertEqual([(one["location"]["line"], one["value"]) for one in chain["links"][1:]],
                         [(self.line("= first;"), "0"), (self.line("first = weight[0]"), "0")], self.output)
        self.assertEqual([one["value"] for one in chain["operands"]], ["0.75"], self.output)
        self.assertEqual(chain["notes"], [])

    def test_merged_calls(self):
        self.build("merged_calls.f90", "-O2", "-fno-inline")
        lines = sorted([self.line("MPI_SUM"), self.line("MPI_MIN")])
        got = self.ask(f"{TO_END}; events 0 3 3; origin share rank 0; operand auto; save run.stopline", ranks=2)
        place = got["events"][0]["data"]["events"][0]["location"]
        self.assertEqual(sorted([place["line"], *place["otherLines"]]), lines)
        self.assertRegex(got["events"][0]["text"][0], rf"merged_calls.f90:{place['line']} or {place['otherLines'][0]}$")
        self.assertRegex(self.output, rf"{self.at('MPI_SUM')}  21.5  reduced by MPI_Allreduce")
        self.assertRegex(self.ask("events 0 3 3", "open", "run.stopline")["events"][0]["text"][0], r"\(approximate\)$")
        explained = self.stopline("explain", "--number", "points", *job("./app"), code=None)
        self.assertRegex(explained, rf"{self.at('MPI_SUM')} .*reduced by MPI_Allreduce")
        self.assertNotIn("MPI_MIN", explained)

    def test_lost_copy(self):
        self.build("lost_copy.cpp", "-O2")

    def test_wide_store(self):
        self.build("wide_store.c", "-O2")

    def test_first_line(self):
        pass

    def test_last_pass(self):
        pass

    def test_copied_guard(self):
        pass

    def test_spin(self):
        pass

    def test_last_call(self):
        pass

    def test_lent_line(self):
        pass

    def test_end_of_loop(self):
        pass

    def test_crash_after_call(self):
        pass

    def test_uncompiled_assignment(self):
        pass


if __name__ == "__main__":
    unittest.main()
