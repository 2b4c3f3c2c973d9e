"""Timing bugs, omissions of the data log, and the field `trust`."""
import re
import subprocess
import unittest

from trust_case import SOURCES, TrustCase, job, visits

FAIL = "run; wait stopped 0; -pause; focus 0"


class Tests(TrustCase):
    def to_end(self):
        return f"break {self.at('MPI_Finalize')}; run; wait"

    def test_early_read(self):
        self.build("early_arrival.c")
        got = self.replies(f"run; wait exited; values used at {self.at('fprintf')} rank 0; verify all 0; "
                           f"when used > 0 at {self.at('fprintf')} rank 0; origin halo rank 0")
        self.assertEqual(visits(got["values"]), [int(word) for word in (self.folder / "truth.txt").read_text().split()])
        self.assertNotIn("trust", got["wait"]["data"])
        self.assertEqual([got[verb]["data"]["trust"] for verb in ("values", "verify", "when")],
                         [{"state": "unchecked"}, {"state": "verified"}, {"state": "verified"}])
        self.assertIn(f"[1] {self.at('int edge')}", "\n".join(got["origin"]["text"]))

    def test_failure_after_early_arrival(self):
        self.build("early_arrival_abort.c")
        got = self.replies(f"{FAIL}; reverse-step; reverse-step; expect print count = 9; verify 0; origin count")
        self.expect_no_doubt(got["reverse-step"], got["origin"])
        self.assertIn("9  received by MPI_Irecv before its wait", "\n".join(got["origin"]["text"]))
        self.assertIn(f"[1] {self.at('MPI_Send')}", "\n".join(got["origin"]["text"]))

    def test_unwatched_buffer(self):
        self.build("pending_buffers.c")
        verbs = f"{self.to_end()}; values used at {self.at('printf(')}; -verify all"
        got = self.replies(verbs, "early", ranks=1)
        for verb in "values", "verify":
            self.expect_doubt(got[verb], "incomplete", "reads the buffer of a pending request", "EARLY")
        got = self.replies(verbs, "late", ranks=1)
        self.expect_no_doubt(got["values"])
        self.assertTrue(got["verify"]["ok"])

    def test_invalid_buffers(self):
        self.build("pending_buffers.c")
        self.assertIn("used 42\n", self.record("./app", "invalid", ranks=1))
        self.assertEqual(self.stopline("replay", "run.stopline", "--rank", 0), "used 42\n")

    def expect_missed(self, ending):
        self.build("lost_update.c", "-fopenmp")
        got = self.replies(f"{FAIL}; -reverse-step; -verify all 0", ending, ranks=1)
        self.expect_doubt(got["reverse-step"], "different", "does not reach the place of its live stop", f"{ending}(")
        self.assertEqual([got[verb]["ok"] for verb in ("reverse-step", "verify")], [False, False])
        self.assertEqual(got["verify"]["data"]["trust"]["state"], "different")

    def test_missed_assert(self):
        self.expect_missed("assert")

    def test_missed_abort_and_exit(self):
        self.expect_missed("MPI_Abort")
        self.expect_missed("exit")

    def test_explain_missed_failure(self):
        self.build("lost_update.c", "-fopenmp")
        output = self.stopline("explain", *job("./app", "MPI_Abort", ranks=1), code=None)
        self.assertRegex(output.split("\nLead")[1],
                         r"(?s)^[^\n]*`count`[^\n]*without synchronisation.*does not reach the failure")
        self.assertNotIn("| MPI_Barrier", output)

    def test_shared_window_race(self):
        self.build("shared_window_race.c")
        got = self.replies(f"{self.to_end()}; values used at {self.at('printf(')} rank 0; origin used rank 0")
        for verb in "values", "origin":
            self.expect_doubt(got[verb], "incomplete different", "reads a part of a shared window", "int used")
            self.assertEqual("\n".join(got[verb]["text"]).count(f"race ({self.at('int used')})"), 1, self.output)
        self.assertNotIn("The past may not be exact", self.output)

    def test_constant_shared_table(self):
        self.build("constant_shared_table.c")
        got = self.replies(f"{self.to_end()}; point 0 300 before; go nearest; verify")
        self.expect_no_doubt(got["go"], got["verify"])

    def test_busy_atomic(self):
        self.build("busy_atomic.c", "-fopenmp")
        got = self.replies(f"break {self.at('printf(')}; run; wait; values mix at {self.at('MPI_Barrier')}; "
                           "goto-visit 1", ranks=1)
        for verb in "values", "goto-visit":
            self.expect_doubt(got[verb], "incomplete different", "ran too often for its order", "omp atomic")

    def test_rounding_of_a_busy_sum(self):
        self.build("atomic_tally_rounding.c", "-O2", "-fopenmp", "-lm")
        text = self.replies(f"{self.to_end()}; -verify all", ranks=1)["verify"]["text"]
        self.assertRegex("\n".join(text), r"tally\[\d\]: .* in the replay \(only rounding\)")

    def test_operator(self):
        self.build("operator_never_runs.c")
        got = self.replies(f"{self.to_end()}; values merges at {self.at('merges++')} rank 0; origin merges rank 0; "
                           f"when step == 2 at {self.at('MPI_Allreduce')} rank 0")
        self.expect_doubt(got["values"], "incomplete", "reduction operator add", "merges++")
        self.assertIn("reduction operator add", "\n".join(got["origin"]["text"]))
        self.assertNotIn("operator add", str(got["when"]))

    def test_breakpoint_in_an_operator(self):
        self.build("operator_never_runs.c")
        inside, outside = f"break {self.at('merges++')}", f"break {self.at('MPI_Allreduce')}"
        for verbs in f"{inside}; rollback; rollback; {outside}", f"rollback; rollback; {inside}; {outside}":
            self.replies(f"{self.to_end()}; {verbs}; continue; wait")
            self.assertEqual(re.findall(r"Breakpoint (.) cannot stop .* operator (\w+)", self.output), [("2", "add")])

    def test_data_race(self):
        self.build("quiet_race.c", "-fopenmp")
        verbs = f"{self.to_end()}; values count at {self.at('MPI_Barrier')}; -verify all"
        got = self.replies(verbs, ranks=1)
        for verb in "values", "verify":
            self.expect_doubt(got[verb], "incomplete", "has a data race on `count`", "count++")
        self.assertNotIn("data race", self.script(verbs, "--serial-threads", *job("./app", ranks=1)))

    def test_unset_variable(self):
        self.build("unset_local.c")
        place = self.at("return used")
        got = self.replies(f"{self.to_end()}; values used at {place}; when step == 3 at {place}", ranks=1)
        self.expect_doubt(got["values"], "incomplete", "visit 3, which depends on an unset stack", "return used")
        self.expect_no_doubt(got["when"])

    def test_late_plugin(self):
        self.build("late_plugin.c")
        subprocess.run(["cc", "-g", "-shared", "-fPIC", "-DPLUGIN", SOURCES / "late_plugin.c", "-o", "plugin.so"],
                       cwd=self.folder, check=True, timeout=60)
        got = self.replies(f"{self.to_end()}; values u[0] at late_plugin.c:4; origin u[0]", ranks=1)
        self.assertEqual(visits(got["values"]), [0, 1, 3])
        self.assertIn("late_plugin.c:4  7  assigned to u[0]", got["origin"]["text"][1])

    def test_reliance_on_unset_memory(self):
        self.build("relies_on_unset.c")
        got = self.replies(f"break {self.at('STOP')}; run; wait; verify all", ranks=1)
        self.assertEqual(got["verify"]["data"]["trust"], {"state": "verified"})

    def test_opencl(self):
        try:
            self.build("opencl_ring.c", "-lOpenCL")
        except subprocess.CalledProcessError:
            self.skipTest("OpenCL is not installed")
        self.environment["POCL_CACHE_DIR"] = str(self.folder / "kernels")
        subprocess.run(list(map(str, job("./app"))), cwd=self.folder, env=self.environment, check=True, timeout=300)
        got = self.replies(f"break {self.at('printf(')} if step == 150; run; wait; origin u[0] rank 0; operand auto; "
                           "verify all")
        self.assertRegex(got["operand"]["text"][0], r"\.cl:3  18752.23\d+  assigned to u.*\[4095\]")
        self.assertNotRegex(self.output, "has failed|not be exact")
        self.assertEqual(got["verify"]["data"]["trust"], {"state": "verified"})

    def test_extension_ends_the_log(self):
        try:
            self.build("unknown_mpi_function.c")
        except subprocess.CalledProcessError:
            self.skipTest("only Open MPI 4 has MPIX_Allreduce_init")
        got = self.replies(f"{self.to_end()}; expect print total rank 0 = 1000; "
                           f"-values sum at {self.at('total +=')} rank 0")
        self.assertIn("MPIX", str(got["values"]))
        self.assertNotIn("visit 1", self.output)

    def test_pcontrol(self):
        self.build("pcontrol_alone.c")
        self.record("./app", ranks=1)
        self.assertEqual(self.stopline("replay", "run.stopline", "--rank", 0), "")

    def test_fortran_alltoallw(self):
        self.build("fortran_alltoallw.f90")
        got = self.replies(f"break {self.at('mpi_finalize')}; run; wait; origin b(2) rank 0; verify all; rollback")
        self.assertIn(f"[1] {self.at('100*step')}", "\n".join(got["origin"]["text"]))
        self.record("./app")
        self.assertEqual(self.stopline("replay", "run.stopline", "--rank", 0).split()[-2:], ["400", "401"])

    def test_python_keys(self):
        self.source = SOURCES / "python_keyvals.py"
        self.replies(f"break {self.at('done')}; run; wait; when i == 250 at {self.at('kept.append')}; "
                     "expect print i = 250", self.source, program=self.python(), ranks=1)
        self.record(self.python(), self.source, ranks=1)
        self.assertEqual(self.stopline("replay", "run.stopline", "--rank", 0), "done\n")

    def test_visit_after_workers(self):
        self.build("visit_after_mpi_threads.c", "-pthread")
        got = self.replies(f"{self.to_end()}; values total at {self.at('total +=')} rank 0; goto-visit 3 rank 0; "
                           "expect print total rank 0 = 42; present; origin total rank 0")
        self.assertIn(f"[0] {self.at('total +=')}  84", "\n".join(got["origin"]["text"]))

    def test_failed_creation_of_a_file(self):
        self.build("good_run_made_its_folder.c")
        self.replies("run; wait exited; verify all")

    def test_good_run_that_made_its_folder(self):
        self.build("good_run_made_its_folder.c", "-O2")
        self.record("./app")
        output = self.stopline("explain", "--reference", "run.stopline", *job("./app", "restart"), code=None)
        self.assertIn("| target = level;", output)
        self.assertNotIn("only rounding", output)

    def test_good_run_that_diverges(self):
        self.build("diverging_good_run.c")
        self.record("./app", "good")
        output = self.stopline("explain", "--reference", "run.stopline", *job("./app", "bad"), code=None)
        self.assertRegex(output, "good run.* diverged")
        self.assertNotIn("| double mine", output)

    def test_empty_persistent_requests_keep_the_log(self):
        self.build("pending_buffers.c")
        self.replies("run; wait exited; verify all", "empty", ranks=1)

    def test_sent_data_of_a_recording(self):
        self.build("verify_after_everything_is_freed.c")
        self.record("./app", ranks=1)
        self.assertIn("sends other data in MPI_Allreduce", self.stopline("verify", "run.stopline", code=1))

    def test_written_data(self):
        self.build("leaves_no_trace.c")
        for place, reason in ("output", "prints other"), ("binary", "writes other"), ("text", "writes other"):
            self.record("./app", place, ranks=1)
            self.assertIn(reason, self.stopline("verify", "run.stopline", code=1))
            got = self.replies(f"{self.to_end()}; values argc at {self.at('AFTER')}; -verify all", place, ranks=1)
            self.expect_doubt(got["verify"], "different", reason, "AFTER")
        self.expect_doubt(got["values"], "different", reason, "AFTER")

    def test_padding_is_verified(self):
        self.build("leaves_no_trace.c")
        self.record("./app", "padding", ranks=1)
        self.assertIn("sends other data", self.stopline("replay", "run.stopline", "--rank", 0, code=None))
        self.assertEqual(self.stopline("verify", "run.stopline"), "[0] is verified at MPI_Finalize\n")
        got = self.replies(f"{self.to_end()}; values argc at {self.at('AFTER')}; rollback; ranks; verify all",
                           "padding", ranks=1)
        self.expect_no_doubt(got["values"], got["rollback"], got["verify"])
        self.assertEqual(got["values"]["data"]["notes"], [])
        self.assertNotIn("differ", self.output)

    def test_python_recording(self):
        self.record(self.python(), SOURCES / "sends.py", ranks=1)
        self.assertIn("is verified in its calls, messages, output and files", self.stopline("verify", "run.stopline"))
        self.record(self.python(), SOURCES / "sends.py", "chance", ranks=1)
        self.assertIn("sends other data", self.stopline("verify", "run.stopline", code=1))


if __name__ == "__main__":
    unittest.main()
