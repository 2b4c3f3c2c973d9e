"""Records with the release TEST_RELEASE, and then restores, goes back and replays with the present build.

Images depend on the machine and hold third-party code, so they cannot be samples.
"""
import os
import sys
import unittest
from pathlib import Path
from unittest import mock

import earlier_build

sys.path += [str(Path(__file__).resolve().parents[1] / "e2e" / folder) for folder in ("flight", "history")]
import history_case  # noqa: E402
from flight_test import LATE, OPEN, SOURCES, SPOILED, STEPS, Case, job, line, with_cause  # noqa: E402

RELEASE = os.environ["TEST_RELEASE"]


class Tests(Case):
    def earlier(self):
        if not earlier_build.is_in_history(RELEASE):
            self.skipTest(f"this checkout lacks the commit of release {RELEASE}")
        return mock.patch("checkpoint_case.STOPLINE", earlier_build.program_of(RELEASE))

    def expect_origin(self, variable, verbs):
        output = self.script(f"{verbs}; origin {variable} rank 2; operand auto", *OPEN)
        self.assertRegex(output, rf"\[0\] {line('SPOIL')} +{SPOILED} +assigned to index")

    def test_flight_recording(self):
        with self.earlier():
            self.stopline("record", *with_cause("crash"), code=139)
        self.assertIn(f"Stopline {RELEASE}", self.stopline("info", "run.stopline"))
        self.expect_origin("index", f"expect where 2 {line('CRASH')}; focus 2; rollback; "
                           f"expect print step rank 2 = {STEPS + 3}; rollback; "
                           f"expect print step rank 2 = {STEPS + 2}; present")

    def test_flight_recording_of_python(self):
        with self.earlier():
            self.stopline("record", "--last", "100ms", *job(self.python(), "-m", "mpi4py", SOURCES / "late.py", 1500),
                          code=1)
        self.script(f"expect print step rank 0 = 1500; focus 1; break {line('DIVIDE', 'late.py')}; reverse-continue; "
                    "expect print divisor rank 1 = 0; reverse-continue; expect print divisor rank 1 = 1", *OPEN)

    def test_saved_run(self):
        with self.earlier():
            self.script(f"break {line('FAIL')}; run; wait stopped 2; pause; wait; bookmark failure; focus 2; rollback; "
                        "rollback; bookmark before; save run.stopline", *job(LATE, STEPS, "well", ranks=3))
        self.expect_origin("due", f"goto-bookmark before; expect print step rank 2 = {STEPS + 2}; "
                           f"goto-bookmark failure; expect where 2 {line('FAIL')}")

    def record_history(self):
        """Rank 0 spoils a value in step 20, and rank 1 crashes with it in step 120."""
        output = self.stopline("record", "--history", "2G", *history_case.OFTEN,
                               *job(history_case.STEPS, "cause=20", "crash=120", ranks=3), code=139)
        self.assertIn("Set 2 is complete", output)

    def extract_whole_run(self):
        return self.stopline("replay", "run.stopline", "--last", "1h", "--save", "0,1", "-o", "part.stopline")

    def expect_cause_in_history(self, recording):
        output = self.script(f"expect where 1 {history_case.line('CRASH')}; focus 1; rollback; "
                             "expect print step = 120; origin slot; operand auto", "open", recording)
        self.assertIn(f"[0] {history_case.line('SPOIL')}  {20 << 40}  assigned to out.index", output)

    def test_history_is_replayed(self):
        with self.earlier():
            self.record_history()
        self.assertRegex(self.extract_whole_run(), history_case.EXACT)
        self.expect_cause_in_history("part.stopline")

    def test_history_opens_whole(self):
        with self.earlier():
            self.record_history()
        self.expect_cause_in_history("run.stopline")

    def test_extracted_part(self):
        with self.earlier():
            self.record_history()
            self.extract_whole_run()
        self.expect_cause_in_history("part.stopline")


if __name__ == "__main__":
    unittest.main()
