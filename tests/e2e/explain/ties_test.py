"""A lead of `stopline explain` has a chain to the symptom, and the commands that it cites work."""
import json
import re
import shutil
import subprocess
import unittest

from explain_case import SOURCES, ExplainCase, job

PLACEHOLDER = re.compile(r"\b(EXPRESSION|FILE|LINE)\b")


class Tests(ExplainCase):
    def explain_in_session(self, wait, *arguments):
        """Then runs each group of cited commands that has no placeholder."""
        output = self.script(f"run; {wait}; explain", "--json", *arguments)
        self.reply = json.loads(re.findall('^{.*"facts".*', output, re.M)[0])["data"]
        groups = [one["commands"] for one in self.reply["facts"] + self.reply["verdicts"]]
        cited = [command for group in groups if not PLACEHOLDER.search(" ".join(group)) for command in group]
        self.assertTrue(cited)
        self.script("; ".join(["run", wait, "pause", *cited]), *arguments)
        return self.reply["verdicts"][0]

    def test_coupled_programs(self):
        ocean = self.build("coupled.c", name="ocean", options="-DOCEAN")
        air = self.build("coupled.c", name="air")
        verdict = self.explain_in_session("findings wait", *job(ocean, ranks=1), ":", "-n", "1", air)
        self.expect_either("for (int step = 1; step <= 6; step++)", "step % period == 0")
        self.assertIn("disagree on the number of messages", verdict["claim"])
        self.assertNotIn("MPI_Comm_split", json.dumps(self.reply))

    def test_unrelated_error_before_a_hang(self):
        mistyped = "MPI_Bcast(&t, 1, sizeof period ? MPI_DOUBLE : MPI_LONG, 0, MPI_COMM_WORLD);"
        edits = (("0, 0, &own);", "0, 0, &own);" + mistyped.replace("sizeof period", "1")),
                 ("1, 0, &own);", "1, 0, &own);" + mistyped.replace("sizeof period", "0")))
        ocean = self.build("coupled.c", *edits, name="ocean", options="-DOCEAN")
        self.explain(*job(ocean, ranks=1), ":", "-n", "1", self.build("coupled.c", *edits, name="air"))
        self.expect_either("for (int step = 1; step <= 6; step++)")
        self.expect_observation("MPI_Comm_split")

    def test_empty_vector(self):
        """Without optimisation, the C++ library checks the index and aborts."""
        in_memory = ("std::vector<int> found", "static std::vector<int> found")
        for options in "-O0", "-O2":
            program = self.build("empty_vector.cpp", in_memory, options=options)
            verdict = self.explain_in_session("wait stopped 0", *job(program))
            self.expect("lead", "found[0]", "rank == owner", "MPI_Allreduce(&mine, &owner")
            self.assertTrue(verdict["claim"].startswith("`found` is empty, so it has no element 0."), verdict)

    def test_empty_vector_that_is_optimised_out(self):
        self.explain_in_session("wait stopped 0", *job(self.build("empty_vector.cpp", options="-O2")))
        self.expect_traced("found(rank, 7)", "MPI_Allreduce(&mine, &owner")

    def test_index_that_is_a_sum(self):
        program = self.build("empty_vector.cpp", ("found[0]", "found[owner + 1]"))
        self.assertIn("origin owner rank 0", self.explain_in_session("wait stopped 0", *job(program))["commands"])

    def test_fortran_integer_in_a_file(self):
        self.explain("--number", "state.txt:calls", *job(self.build("tally.f90")))
        self.expect_traced("calls = calls + 10")
        self.assertIn("write(10, '(A,I10)')", self.lines("effect"))

    def test_unwinding(self):
        verdict = self.explain_in_session("findings wait", *job(self.build("unwinding.cpp", options="-O2")))
        self.expect("lead", "throw std::domain_error", "if (t <= 0)")
        self.assertRegex(verdict["claim"], r"^Rank 1 is unwinding from the exception thrown at app.cpp:\d+ "
                                           r'\(std::domain_error: "the temperature is not positive"\)\.')
        self.assertIn("has led there, with t = -0.5", [step["text"] for step in verdict["steps"]])

    def test_python_unwinding(self):
        self.explain(*job(self.python(), SOURCES / "python_finally.py"))
        verdict = self.expect("lead", 'raise ValueError("the temperature is not positive")')
        self.assertEqual(verdict["claim"].split(". ")[0], "Rank 1 is handling the exception raised at "
                         "python_finally.py:9 (ValueError('the temperature is not positive'))")
        throw, = [fact for fact in self.reply["facts"] if fact["kind"] == "throw"]
        self.assertEqual([frame["location"]["line"] for frame in throw["frames"]], [9, 15])

    def test_hang_in_a_handler(self):
        edits = ("~Timer() { MPI_Barrier(MPI_COMM_WORLD); }", "~Timer() {}"), (
            "MPI_Abort(MPI_COMM_WORLD, 1)", "MPI_Barrier(MPI_COMM_WORLD)")
        self.explain(*job(self.build("unwinding.cpp", *edits)))
        self.assertIn("Rank 1 is handling the exception", self.expect("lead", "throw std::domain_error")["claim"])

    def test_finished_exception_is_no_lead(self):
        edits = ("double mine = viscosity(10 - 1.5 * rank * step), all;",
                 "double mine = 0, all; try { viscosity(0); } catch (...) {} if (rank == 1 && step == 7) return;"),
        self.explain(*job(self.build("unwinding.cpp", *edits)))
        self.assertNotIn("exception", json.dumps([self.reply["facts"], self.reply["verdicts"]]))

    def test_rust_panic(self):
        if not shutil.which("rustc"):
            self.skipTest("rustc is not installed")
        folders = subprocess.check_output(["mpicc.openmpi", "--showme:libdirs"], text=True, timeout=60).split()
        subprocess.run(["rustc", "-g", *(f"-L{one}" for one in folders), SOURCES / "panic.rs", "-o", "app"],
                       cwd=self.folder, check=True, timeout=300)
        self.environment["RUST_BACKTRACE"] = "0"
        self.explain(*job(self.folder / "app"))
        verdict = self.expect("lead", "cells[4 * rank as usize] += 1")
        self.assertIn("Rank 1 is unwinding from the panic at panic.rs:", verdict["claim"])
        self.assertNotRegex(json.dumps(self.reply), r"\$LT\$|::h[0-9a-f]{16}")


if __name__ == "__main__":
    unittest.main()
