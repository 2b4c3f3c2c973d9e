"""A stop in the debugger interrupts no wait of the program's threads, but a handler still does."""
import unittest

from tight_case import MIX, TightCase, job


class Tests(TightCase):
    def test_breakpoint(self):
        output = self.script("break stopHere; run; wait; continue; wait exited within 60; output",
                             *job(MIX.with_name("stopped_waits"), ranks=1))
        self.assertIn("[0] 0 interruptions\n", output)


if __name__ == "__main__":
    unittest.main()
