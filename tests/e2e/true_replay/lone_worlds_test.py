"""A launcher whose processes each form a world of one rank is reported."""
import unittest

from replay_case import ReplayCase, job

LONE = "The launcher started 2 processes, but MPI_COMM_WORLD has 1"


class Tests(ReplayCase):
    def test_check(self):
        self.build("lone_worlds.c")
        output = self.stopline("check", *job("./app"), code=1)
        self.assertIn(f"error: {LONE} in each", output)
        self.assertNotIn("no findings", output)

    def test_record_and_debugger(self):
        self.build("lone_worlds.c")
        self.assertEqual(self.stopline("record", "-o", "run.stopline", *job("./app")).count(LONE), 1)
        self.assertEqual(self.script("run; wait exited", *job("./app")).count(LONE), 1)

    def test_single_process(self):
        self.build("lone_worlds.c")
        self.assertIn("no findings", self.stopline("check", *job("./app", ranks=1)))


if __name__ == "__main__":
    unittest.main()
