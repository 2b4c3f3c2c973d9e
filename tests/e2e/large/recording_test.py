"""A recording that is large enough for a preview and for compressed pages."""
import os
import re
import unittest

from support import BUILD, Case

ROUNDS = 70_000
EVENTS_PER_ROUND = 8


class Tests(Case):
    def record(self, ranks, program, *arguments):
        return self.call(self.stopline, "record", "-o", "run.stopline", "--", os.environ["TEST_LAUNCHER"],
                         "--oversubscribe", "--mca", "mpi_yield_when_idle", 1, "-n", ranks,
                         BUILD / "tests/e2e/large" / program, *arguments)

    def test_replay_from_an_early_place_keeps_the_order(self):
        """The ranks start with partial order logs, and run past their end."""
        order = re.search(r"order \w+", self.record(3, "gather_any", 60_000))[0]
        printed = self.script("point 0 21 before; stopline past; go; expect print received rank 0 = 9; "
                              "continue; wait exited; output", "--debug-log", "debug.log", "open", "run.stopline")
        self.assertIn(order, printed)
        self.assertIn("wholeorder", (self.folder / "debug.log").read_text())

    def test_stopline_in_the_middle(self):
        self.record(2, "patterns", "solver", ROUNDS)
        step = 31_234
        allreduce = 2 + step * EVENTS_PER_ROUND + 7
        printed = self.script(f"point 0 {allreduce} after; stopline past; go; ranks; print step rank all",
                              "open", "run.stopline")
        for rank in (0, 1):
            self.assertRegex(printed, rf"\[{rank}\] stopped.* after {allreduce + 1} MPI_Allreduce")
        self.assertEqual(re.findall(r"step = (\d+)", printed), [str(step)] * 2, printed)


if __name__ == "__main__":
    unittest.main()
