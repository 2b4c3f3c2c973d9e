"""Restores the images that an earlier release has saved. They hold third-party code, so there are no samples.

usage: STOPLINE_TEST_BUILD=build/release earlier_release_test.py STOPLINE-OF-THAT-RELEASE
"""
import sys
import unittest
from pathlib import Path
from unittest import mock

sys.path.append(str(Path(__file__).resolve().parents[1] / "e2e/flight"))
from flight_test import LATE, OPEN, SOURCES, SPOILED, STEPS, Case, job, line, with_cause  # noqa: E402

EARLIER = Path(sys.argv[1]).resolve()


class Tests(Case):
    def earlier(self):
        return mock.patch("checkpoint_case.STOPLINE", EARLIER)

    def expect_origin(self, variable, verbs):
        output = self.script(f"{verbs}; origin {variable} rank 2; operand auto", *OPEN)
        self.assertRegex(output, rf"\[0\] {line('SPOIL')} +{SPOILED} +assigned to index")

    def test_flight_recording(self):
        with self.earlier():
            self.stopline("record", *with_cause("crash"), code=139)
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


if __name__ == "__main__":
    unittest.main(argv=sys.argv[:1])
