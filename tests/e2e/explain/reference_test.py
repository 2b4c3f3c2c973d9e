"""With a good run, the symptom of `explain` is a differing result that the user can see."""
import json
import re
import subprocess
import sys
import unittest
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[1] / "checkpoints"))
from checkpoint_case import MPI, Case, job  # noqa: E402

SOURCES = Path(__file__).resolve().parent / "programs/reference"


class Tests(Case):
    def build(self, source, *edits, name="app"):
        text = (SOURCES / source).read_text()
        for old, new in edits:
            self.assertIn(old, text)
            text = text.replace(old, new)
        copy = self.folder / (name + Path(source).suffix)
        copy.write_text(text)
        if copy.suffix == ".py":
            return self.python(), copy
        subprocess.run([f"{'mpicc' if copy.suffix == '.c' else 'mpicxx'}.{MPI}", "-g", "-pthread", "-DOMPI_SKIP_MPICXX",
                        copy, "-o", self.folder / name], check=True, timeout=300)
        return (self.folder / name,)

    def record(self, source, *arguments, ranks=2):
        command = (*self.build(source, name="good"), *arguments)
        self.stopline("record", "--data=all", "-o", "good.stopline", *job(*command, ranks=ranks))
        return command

    def explain(self, command, code, ranks):
        output = self.stopline("explain", "--json", "--reference", "good.stopline", *job(*command, ranks=ranks),
                               code=code)
        reply = json.loads(re.findall('^{".*', output, re.M)[0])
        self.assertIsNone(reply["incomplete"], output)
        return reply

    def expect_clean(self, command, ranks=2):
        """Returns the notes and the coverage."""
        reply = self.explain(command, 0, ranks)
        self.assertEqual((reply["result"], reply["verdicts"]), ("no symptom", []))
        return "\n".join(reply["notes"] + reply["ruledOut"])

    def expect(self, command, symptom, result=None, statement=None, ranks=2):
        reply = self.explain(command, 1, ranks)
        self.assertIn(symptom, reply["symptom"])
        if result:
            self.assertEqual(reply["result"], result, reply)
            place = reply["verdicts"][0]["steps"][0]["location"]
            self.assertIn(statement, Path(place["file"]).read_text().splitlines()[place["line"] - 1], reply)
        return reply

    def test_unused_seed(self):
        command = self.record("unused_seed.cpp")
        self.assertIn("Only messages differ", self.expect_clean(command))
        self.stopline("record", "--data=all", "-o", "other.stopline", *job(*command))
        self.assertIn("First difference", self.stopline("diff", "good.stopline", "other.stopline", code=1))

    def test_used_seed(self):
        notes = self.expect_clean(self.record("unused_seed.cpp", "used"))
        self.assertIn('were left out: 1 difference, as in "total =', notes)

    def test_times_of_workers(self):
        self.assertIn('left out: 1 difference, as in "workers:', self.expect_clean(self.record("times_of_workers.c")))
        self.expect(self.build("times_of_workers.c", ("1.25", "1.75")), "prints 1.75 instead of 1.25")

    def test_mean_of_ranks(self):
        self.assertRegex(self.expect_clean(self.record("mean_of_ranks.c", ranks=1)),
                         "Only messages differ.*good 31.5, bad 63")

    def test_result_with_unit(self):
        self.record("result_with_unit.c")
        reply = self.expect(self.build("result_with_unit.c", ("0.5", "0.7")), "prints 2.450000 instead of 1.750000",
                            "confirmed", "FAULT")
        self.assertIn('It then prints "mean speed = 1.750000 m/s"', reply["verdicts"][0]["experiment"])

    def test_harmless_change_first(self):
        source, harmless = "harmless_change_first.c", ("0.125", "0.25")
        self.record(source)
        reply = self.expect(self.build(source, harmless, ("- 0.5", "+ 0.5")), "prints 5.500000 instead of 3.500000",
                            "lead", "FAULT")
        self.assertIn("sends 1.25 instead of 2.25", reply["verdicts"][0]["evidence"])
        self.expect_clean(self.build(source, harmless))

    def test_readings_and_unread_bytes(self):
        self.record("readings.c")
        self.assertIn("the output of ranks 0,1 and in 2 files",
                      self.expect_clean(self.build("readings.c", ("stale", "other"))))
        self.assertEqual((self.folder / "log.txt").read_text().count("\n"), 2)

    def test_results_beside_readings(self):
        self.record("readings.c")
        for edit, symptom in ((("1.25", "1.75"), "rank 0 prints 8.75 instead of 6.25"),
                              (("> 0", "< 0"), 'rank 0 prints "d failed'),
                              (("100", "101"), "line 4 of log.txt has 107.25 instead of 106.25"),
                              (("200", "201"), "data.bin differs from byte 21 on"),
                              (("300", "301"), "rank 1 prints 307.25 instead of 306.25")):
            with self.subTest(edit):
                self.expect(self.build("readings.c", edit), symptom)

    def test_round_pids(self):
        command = self.build("readings.c", ("getpid()", "(getpid() % 251 + 1) * 256"))
        self.stopline("record", "--data=all", "-o", "good.stopline", *job(*command))
        self.expect_clean(command)

    def test_missing_good_program(self):
        self.record("result_with_unit.c")[0].unlink()
        output = self.stopline("explain", "--reference", "good.stopline", *job(*self.build("result_with_unit.c")))
        self.assertIn("Ruled out: Other results in the output of ranks 0,1.", output)  # from the recording's copy

    def test_thread_pool(self):
        self.expect_clean(self.record("pool.c"))

    def test_fault_after_a_thread_pool(self):
        self.record("pool.c")
        self.expect(self.build("pool.c", ("+ part[3]", "- part[3]")), "prints 0.000000 instead of 30.000000",
                    "lead", "- part[3]")

    def test_good_run_longer_than_the_budget(self):
        """Rank 0 and the messages agree. The wrong result of rank 1 needs a long replay of the good run."""
        self.record("long_fraction.c")
        short = self.build("long_fraction.c", ("3000000000", "3"))
        output = self.stopline("explain", "--budget", 12, "--reference", "good.stopline", *job(*short, ranks=2), code=2)
        self.assertIn("No symptom found so far.", output)
        self.assertIn("The time ran out before all results were compared", output)

    def test_python(self):
        command = self.record("local_mean.py", ranks=1)
        self.expect_clean(command, ranks=1)
        reply = self.expect(command, "prints 11.0 instead of 5.5", "lead", "BUG")
        self.assertNotIn("cannot be replayed", str(reply))

    def test_smaller_count_behind_a_reduction(self):
        reply = self.explain(self.record("lost_at_border.c", ranks=1), 1, 2)
        self.assertEqual(reply["verdicts"][0]["steps"][0]["text"], "27 reduced by MPI_Allreduce", reply)
        fact, = [one for one in reply["facts"] if one["kind"] == "observation"]
        self.assertIn("216 bytes on all ranks together, against 224", fact["text"])
        self.assertEqual(fact["steps"][0]["source"], "atoms[cell] = 0.5 * cell;")
        self.assertEqual(reply["ruledOut"], ["The memory errors that `check --memory` finds."])

    def test_python_of_another_version(self):
        self.record("local_mean.py")
        reply = self.expect(self.build("local_mean.py", ("mine.sum()", "mine.sum() + 3")),
                            "prints 12.0 instead of 11.0")
        self.assertNotIn("cannot be replayed", str(reply))


if __name__ == "__main__":
    unittest.main()
