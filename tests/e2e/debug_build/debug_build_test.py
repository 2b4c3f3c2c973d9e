"""Ranks in a second build of their program, and the findings of that build's checks."""
import re
import shutil
import sys
import unittest
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[1] / "checkpoints"))
from checkpoint_case import BUILD, FINISH, MEANWHILE, NO_RERUN, Case, job  # noqa: E402

SOURCES = Path(__file__).resolve().parent / "programs"
FAST, DEBUG, CHECKED = (BUILD / "tests/e2e/debug_build" / name for name in ("fast", "debug", "checked"))


def at(marker):
    return next(f"{source.name}:{number}" for source in SOURCES.iterdir()
                for number, text in enumerate(source.read_text().splitlines(), 1)
                if re.search(rf"[*!] {marker}\b", text))


# Both ranks stand before the barrier of step 4. Their last call is the poll that has completed the exchange.
TO_STEP_4 = f"break {at('BARRIER')} if steps_done == 5; run; wait; delete all"
IN_DEBUG_BUILD = "expect ranks contains (debug build)"


class Tests(Case):
    maxDiff = None

    def setUp(self):
        super().setUp()
        self.environment["LD_LIBRARY_PATH"] = str(FAST)

    def debug(self, verbs, mode="", *options, build=DEBUG, **how):
        return self.script(verbs, *NO_RERUN, "--debug-build", build / "smooth", *options, *job(FAST / "smooth", mode),
                           **how)

    def check(self, program, *arguments, build=CHECKED, code=1):
        """The findings of the debug build."""
        self.text = self.stopline("check", "--memory", "--debug-build", build / program,
                                  *job(FAST / program, *arguments), code=code)
        return re.findall(r"^(?:\S*/)?(.*(?:error|warning|note): .*debug build.*)", self.text, re.M)

    def test_steps_and_searches(self):
        text = self.debug(
            f"{TO_STEP_4}; debug-build; {IN_DEBUG_BUILD}; break {at('NEXT')} if i == 3; continue; wait; delete all; "
            f"expect print i = 3; expect print half == ghost / 2 = 1; reverse-finish; expect where 0 {at('RELAX')}; "
            f"expect print step = 4; expect print sizes = 21; undo; expect print i = 3; origin half; "
            f"expect where 0 {at('HALF')}; undo; undo; undo; expect where 0 {at('BARRIER')}; continue; wait exited")
        self.assertIn("[0] the debug build has sent the same data as the job in 5 of 5 messages", text)
        self.expect_steps_written_once(6)
        self.assertEqual((self.folder / "starts.txt").read_text(), "start\nstart\n")

    def test_moves_stay_in_the_build(self):
        text = self.debug(
            f"{TO_STEP_4}; debug-build; rollback; {IN_DEBUG_BUILD}; when step == 2 at {at('EDGE')}; "
            f"{IN_DEBUG_BUILD}; expect print sizes = 21; step over; step over; undo; expect print edge[1] = 21; "
            f"debug-build off; echo LEFT; ranks; echo END; undo; expect print edge[1] = 21; present; {FINISH}")
        self.assertNotIn("(debug build)", text[text.index("LEFT"):text.index("END")])
        self.expect_steps_written_once(6)
        self.assertIn("it is recomputed in a debug build", self.debug(f"{TO_STEP_4}; debug-build; verify", code=1))

    def test_continue_leaves_the_live_job_alone(self):
        text = self.debug(
            f"{TO_STEP_4}; debug-build; print steps_done = 99; continue; wait; expect where 0 {at('BARRIER')}; "
            f"expect where 1 {at('BARRIER')}; expect print steps_done = 5; undo; {IN_DEBUG_BUILD}; "
            f"expect print steps_done = 4; present; continue; wait; debug-build; expect print steps_done = 6")
        self.assertIn("The assignment holds only in this replay", text)
        self.assertIn("The debug build has reached the end of the data log, where rank 0 calls MPI_Barrier", text)
        self.expect_steps_written_once(6)

    def test_watchpoints_follow_their_variable(self):
        text = self.debug(f"{TO_STEP_4}; watch steps_done; debug-build; continue; wait; ranks; reverse-continue; "
                          "reverse-continue; expect print step = 3; present; continue; wait; ranks")
        self.assertRegex(text, r"steps_done changed from 4 to 5.*\(debug build\)")
        self.assertRegex(text, r"\[0.*steps_done changed from 5 to 6")

    def test_named_after_a_crash(self):
        text = self.script(
            f"run; wait; show 1; debug-build {DEBUG}/smooth; expect where 1 {at('CRASH')}; expect print odd = 1; "
            f"break {at('EDGE')}; reverse-continue; expect print step = 3; continue; wait; "
            f"expect where 1 {at('CRASH')}; {IN_DEBUG_BUILD}; continue; wait", *job(FAST / "smooth", "crash"))
        self.assertIn("rank 1 cannot go on after its failure", text)

    def test_recording(self):
        self.stopline("record", "--data=all", "-o", "run.stopline", *job(FAST / "smooth", "rounding"))
        for alone in (("--rank", 1), ()):
            text = self.script(f"point 1 21 before; stopline past; go; debug-build; expect where 1 {at('SEND')}; "
                               "expect print edge[1] == 21 = 1; debug-build off; rollback",
                               "--debug-build", DEBUG / "smooth", *alone, "open", "run.stopline")
            self.assertIn("the largest relative difference is 1.7e-16 (21 for 21.000000000000004, rank 1, event 6)",
                          text)
        self.expect_steps_written_once(6)

    def test_rebuilt_file(self):
        def install(build):
            for name in ("smooth", "librelax.so"):
                (self.gates / name).unlink(missing_ok=True)
                shutil.copy(build / name, self.gates)

        install(DEBUG)
        text = self.debug(f"{TO_STEP_4}; show 1; debug-build; when step == 2 at {at('EDGE')}; present; {MEANWHILE}; "
                          f"debug-build; expect where 1 {at('NEXT')}; undo; undo; {IN_DEBUG_BUILD}", "overrun",
                          build=self.gates, meanwhile=lambda: install(CHECKED))
        self.assertIn("rank 1 is at its last MPI call, because that debug build is gone", text)

    def test_wrong_subscript(self):
        self.assertEqual(self.check("grid", "wrong"), [
            f"{at('UPDATE')}: error: In the debug build, gfortran reports: Index '5' of dimension 1 of array 'u' above "
            "upper bound of 4. (rank 1) [failed-check]"])
        self.assertIn("the debug build (-fcheck, AddressSanitizer) has replayed the whole history of rank 0, and rank "
                      "1 up to the first failure.", self.text)

    def test_containers_and_dead_locals(self):
        self.assertEqual(self.check("lifetimes"), [
            f"{at('CAPACITY')}: error: In the debug build, libstdc++ reports: index out of range in operator[] "
            "(__n < this->size()). (rank 0) [failed-check]",
            f"{at('DANGLING')}: error: In the debug build, AddressSanitizer reports: stack-use-after-return, a read of "
            "size 8 that is inside 'scaled'. (rank 1) [failed-check]"])

    def test_check_that_gcc_miscompiles(self):
        finding, = self.check("lifetimes", "methods")
        self.assertRegex(finding, f"^{at('METHOD')}: warning: .* This may be false")

    def go_to_finding(self, mode, rank, marker, value):
        return self.debug(f"run; wait exited; suppress array-overrun; suppress uninitialised-value; check-memory; "
                          f"goto-finding 1; expect where {rank} {at(marker)}; expect print {value}", mode,
                          build=CHECKED)

    def test_stack_array_in_a_library(self):
        self.assertIn("stack-buffer-overflow, a read of size 8 that overflows 'cells'. (rank 1) [failed-check]",
                      self.go_to_finding("overrun", 1, "NEXT", "i = 8"))

    def test_error_of_both_searches_is_listed_once(self):
        self.environment["LD_LIBRARY_PATH"] = str(DEBUG)
        text = self.stopline("check", "--memory", "--debug-build", CHECKED / "smooth",
                             *job(DEBUG / "smooth", "overrun"), code=1)
        self.assertIn(f"{at('NEXT')}: note: rank 1: in the debug build, AddressSanitizer reports: "
                      "stack-buffer-overflow, a read of size 8 that overflows 'cells'.", text)
        self.assertEqual(re.findall(r"\[(array-overrun|failed-check)\]", text), ["array-overrun"])

    def test_undefined_behaviour(self):
        self.assertRegex(self.go_to_finding("overflow", 1, "OVERFLOW", "step = 3"),
                         r"UBSan reports: signed integer overflow.* \(rank 1\) \[undefined-behaviour\]")

    def test_report_of_a_worker(self):
        self.assertIn("UBSan reports: index 64 out of bounds for type 'int [64]'. (ranks 0,1) [failed-check]",
                      self.go_to_finding("worker", 0, "WORKER", "i = 63"))

    def test_correct_programs(self):
        self.assertEqual(self.check("grid", code=0), [])
        self.assertEqual(self.check("smooth", "threads", code=0), [])
        self.assertIn("the same data as the job in 12 of 12 messages", self.text)
        self.assertEqual(self.check("smooth", "rounding", build=DEBUG, code=0), [])
        self.assertIn("the errors that need a debug build with -fsanitize=address -fsanitize=undefined", self.text)

    def test_result_depends_on_the_build(self):
        self.assertEqual(self.check("smooth", "jump", build=DEBUG), [
            f"{at('SEND')}: warning: The result depends on the build: rank 1 sends 121 as value 1 of MPI_Send at event "
            "29, and the debug build sends 21. (rank 1) [build-difference]"])

    def test_other_calls(self):
        diverged = "rank 1 diverged after event 28: it calls MPI_Send, and the log has other arguments"
        self.assertIn(f"{diverged}. The job's next event is MPI_Send at {at('SEND')}.",
                      self.check("smooth", "count", build=DEBUG, code=2)[0])
        self.assertIn(diverged, self.debug(f"{TO_STEP_4}; show 1; debug-build", "count", code=1))

    def test_wrong_files(self):
        script = self.gates / "run.sh"
        script.write_text("#!/bin/sh\ntouch ran\n")
        script.chmod(0o755)
        for file, reason in ((CHECKED / "grid", "it is another program"), (script, "not a script"),
                             (shutil.which("touch"), "it is not linked with MPI"), ("missing", "does not exist")):
            self.assertIn(reason, self.debug(f"{TO_STEP_4}; debug-build {file}", "ran", code=1))
        self.assertFalse((self.folder / "ran").exists())
        self.assertIn("--debug-build needs --memory",
                      self.stopline("check", "--debug-build", script, *job(FAST / "smooth"), code=2))

    def test_history_without_its_start(self):
        self.assertIn("has discarded the start of its data log",
                      self.debug(f"{TO_STEP_4}; debug-build", "large", "--log-size", "8M", code=1))


if __name__ == "__main__":
    unittest.main()
