"""Stops that load only the last events of each rank. The argument names one test."""
import itertools
import re
import sys
import unittest
from pathlib import Path

HERE = Path(__file__).resolve().parent
sys.dont_write_bytecode = True
sys.path += [str(HERE.parent), str(HERE.parent / "install")]
from support import BUILD, Case  # noqa: E402

PROGRAMS = BUILD / "tests/e2e/scale"
# In relay_steps, rank 0 has 4 events before its loop, and 8 in each of the 200 steps. Rank 1 has 10 in each.
RELAY = "-n", 3, PROGRAMS / "relay_steps"
TO_THE_END = "break finished; run; wait stopped; "
RECENT_EVENTS = 40


def simulated(ranks: int, pattern: str, rounds: int) -> tuple[object, ...]:
    return "--launcher", PROGRAMS / "simulated_launcher", "-n", ranks, PROGRAMS / "idle", pattern, rounds, "hang"


class Tests(Case):
    maxDiff = None

    def logged(self, verbs: str, *job: object) -> tuple[str, list[int]]:
        """Returns the script's output, and the first loaded event of rank 0 whenever that has changed."""
        log = self.folder / "log"
        log.unlink(missing_ok=True)
        output = self.script(verbs, "--debug-log", log, "--wait", 100, *job)
        starts = re.findall(r"load: rank 0 starts at event (\d+)", log.read_text())
        return output, [int(event) for event, _ in itertools.groupby(["1", *starts])][1:]

    def compared(self, verbs: str, *job: object) -> tuple[str, list[int]]:
        """Runs the script with a full and with a partial load."""
        self.environment["STOPLINE_RECENT_EVENTS"] = "0"
        full, starts = self.logged(verbs, *job)
        self.assertEqual(starts, [])
        self.environment["STOPLINE_RECENT_EVENTS"] = str(RECENT_EVENTS)
        partial, starts = self.logged(verbs, *job)
        self.assertEqual(partial, full)
        return partial, starts

    def test_moves_in_the_loaded_range(self) -> None:
        output, starts = self.compared(
            TO_THE_END + "point 1 1995 before; frontier past; frontier future; stopline nearest; stopline past; go; "
            "expect place 1 before 1995; undo; show 1; rollback; expect place 1 before 2003; rollback; forward", *RELAY)
        self.assertIn("[0] after 1596 MPI_Allreduce", output)
        self.assertEqual(starts, [1604 - RECENT_EVENTS + 1])

    def test_moves_before_the_loaded_range(self) -> None:
        """Each of the undo, the rollbacks and the early point needs a load."""
        output, starts = self.compared(
            "break halfway; " + TO_THE_END + "continue; wait stopped; show 1; " + "rollback; " * 21 + "undo; " * 22 +
            "expect place 1 after 1004; up; expect print step rank 1 = 100; point 1 55 before; frontier past; "
            "stopline future; go; expect print step = 5", *RELAY)
        self.assertIn("[1] before 55 MPI_Recv", output)
        self.assertEqual(starts, [765, 1565, 1445, 965, 1])

    def test_re_execution(self) -> None:
        """The order log needs the wildcard receives that were not loaded."""
        _, starts = self.compared(TO_THE_END + "point 1 1995 before; stopline future; go; expect print step = 199; "
                                  "compared", "--rewind", "rerun", *RELAY)
        self.assertEqual(starts, [1565, 1])

    def test_findings_and_saving(self) -> None:
        self.environment["STOPLINE_RECENT_EVENTS"] = str(RECENT_EVENTS)
        output, starts = self.logged(TO_THE_END + "save run.stopline; continue; findings wait", *RELAY, "hang")
        self.assertIn("rank 2 waits in MPI_Recv", output)
        self.assertNotIn("not checked", output)
        self.assertEqual(starts[-2:], [1565, 1])
        self.assertIn("[0] before 5 MPI_Isend", self.script("point 0 5 before; frontier past; point 0 1604 after",
                                                            "open", "run.stopline"))

    def test_end_of_the_job(self) -> None:
        _, starts = self.compared(TO_THE_END + "continue; wait exited; point 0 5 before; frontier future; messages",
                                  "--rewind", "rerun", *RELAY)
        self.assertEqual(starts, [1565, 1])

    def test_simulated_patterns(self) -> None:
        self.environment["STOPLINE_GDB_RANKS"] = "0"
        for pattern in "polls", "wildcards", "tags", "requests", "collectives":
            with self.subTest(pattern):
                _, starts = self.compared("run; wait events 1 100; pause; stacks; point 1 99 before; frontier past; "
                                          "frontier future; findings", *simulated(8, pattern, 50))
                self.assertGreater(starts[0], 1)

    def test_large_job_loads_its_end_by_default(self) -> None:
        """The job has 614 million events."""
        self.environment["STOPLINE_GDB_RANKS"] = "0"
        output, starts = self.logged("run; wait events 511 1200003; pause; stacks; point 0 1199991 before; "
                                     "stopline past", *simulated(512, "long-halo", 100_000))
        self.assertIn("[511] main solver.c:31\n", output)
        self.assertIn("[511] after 1199990 MPI_Allreduce", output)
        self.assertEqual(starts, [1_196_103])


unittest.main()
