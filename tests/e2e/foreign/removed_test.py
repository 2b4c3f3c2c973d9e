"""The functions that MPI 3.0 has removed work in a replay, which has none of MPI's objects."""
import unittest

from foreign_case import Case, job


class Tests(Case):
    def test_replay(self):
        printed = "0 1 16 4 20 42\n"
        self.build("removed", "removed.c", "-w")
        recorded = self.stopline("record", "--data=all", "-o", "run.stopline", *job("./removed", ranks=2))
        self.assertEqual(recorded.count(printed), 2, recorded)
        self.assertEqual(self.stopline("replay", "run.stopline", "--rank", 1), printed)


if __name__ == "__main__":
    unittest.main()
