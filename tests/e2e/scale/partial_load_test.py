"""Stops and opened recordings that load only the last events of each rank. The argument names one test."""
import itertools
import re
import signal
import subprocess
import sys
import time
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
OPEN = "open", "run.stopline"
FRONTIERS = "frontier past; frontier future; "


def simulated(ranks: int, pattern: str, rounds: int) -> tuple[object, ...]:
    return "--launcher", PROGRAMS / "simulated_launcher", "-n", ranks, PROGRAMS / "idle", pattern, rounds, "hang"


def starts_in(log: Path) -> list[int]:
    """Returns the first loaded event of rank 0 whenever that has changed."""
    starts = re.findall(r"load: rank 0 starts at event (\d+)", log.read_text())
    return [int(event) for event, _ in itertools.groupby(["1", *starts])][1:]


class Tests(Case):
    maxDiff = None

    def logged(self, verbs: str, *job: object, code: int = 0) -> tuple[str, list[int]]:
        """Returns the script's output, and the starts in its log."""
        log = self.folder / "log"
        log.unlink(missing_ok=True)
        opens = 2 if job[0] == "open" else 0
        output = self.script(verbs, *job[:opens], "--debug-log", log, "--wait", 100, *job[opens:], code=code)
        return output, starts_in(log)

    def compared(self, verbs: str, *job: object) -> tuple[str, list[int]]:
        """Runs the script with a full and with a partial load."""
        self.environment["STOPLINE_RECENT_EVENTS"] = "0"
        full, starts = self.logged(verbs, *job)
        self.assertEqual(starts, [])
        self.environment["STOPLINE_RECENT_EVENTS"] = str(RECENT_EVENTS)
        partial, starts = self.logged(verbs, *job)
        end = re.compile("^job ended: .*\n", re.MULTILINE)  # It appears whenever the launcher exits.
        self.assertEqual((end.sub("", partial), end.findall(partial)), (end.sub("", full), end.findall(full)))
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
        """The agents have left, so the earlier events come from the copies of their blocks."""
        _, starts = self.compared(TO_THE_END + "continue; wait exited; point 0 1509 before; " + FRONTIERS +
                                  "point 0 5 before; frontier future; messages", "--rewind", "rerun", *RELAY)
        self.assertEqual(starts, [1565, 1449, 969, 1])

    def test_kill(self) -> None:
        """The kill decodes nothing. The move runs the job again, in the order of all its wildcard receives."""
        _, starts = self.compared(TO_THE_END + "kill; ranks; point 0 1597 before; " + FRONTIERS, *RELAY)
        self.assertEqual(starts, [1565])
        output, starts = self.compared(TO_THE_END + "continue; wait events 2 1205; kill; point 0 1509 before; " +
                                       "stopline past; go; expect print step rank 0 = 188; compared", *RELAY, "hang")
        self.assertIn("[0] before 1509 MPI_Isend", output)
        self.assertEqual(starts, [1565, 1447, 1])

    def test_kill_of_a_large_job(self) -> None:
        """The job has 15 million events."""
        self.environment["STOPLINE_GDB_RANKS"] = "0"
        output, starts = self.logged("run; wait events 127 120003; kill; shell cp log at-kill; point 0 90003 before; "
                                     "stopline past", *simulated(128, "long-halo", 10_000))
        self.assertEqual(starts_in(self.folder / "at-kill"), [104_379])
        self.assertIn("[127] after 90002 MPI_Allreduce", output)
        self.assertEqual(starts, [104_379, 57_505])

    def test_kill_waits_for_long_traces(self) -> None:
        """The launcher ends at once when it is told to, and its agents with it."""
        self.environment["STOPLINE_GDB_RANKS"] = "0"
        output, _ = self.logged("run; wait events 1023 120003; kill; point 1000 114003 before; stopline past",
                                *simulated(1024, "long-halo", 10_000))
        self.assertIn("[1023] after 114002 MPI_Allreduce", output)

    def test_dropped_calls_are_not_counted(self) -> None:
        output, _ = self.logged("run; wait exited; refresh; point 1 call 10 before", "--history-events", 2000, "-n", 2,
                                PROGRAMS / "probing", 10_000, code=1)
        self.assertRegex(output, r"the events of rank 1 before \d+ were dropped, so its calls cannot be counted")

    def test_continue_after_a_signal(self) -> None:
        """The signal pauses the other ranks, and the script goes on before they have stopped."""
        output, _ = self.logged("run; wait stopped 2; continue; wait exited within 60", "-n", 4,
                                PROGRAMS / "handled_signal")
        self.assertIn("the launcher exited with code 0", output)

    def test_quit_by_signal(self) -> None:
        self.environment["STOPLINE_RECENT_EVENTS"] = str(RECENT_EVENTS)
        (self.folder / "script").write_text((TO_THE_END + "shell touch stopped; sleep 100\n").replace("; ", "\n"))
        command = self.stopline, "--batch", "script", "--debug-log", "log", *RELAY
        with subprocess.Popen(list(map(str, command)), cwd=self.folder, env=self.environment) as process:
            deadline = time.monotonic() + 100
            while not (self.folder / "stopped").exists() and time.monotonic() < deadline:
                time.sleep(0.05)
            process.terminate()
            self.assertEqual(process.wait(100), 128 + signal.SIGTERM)
        self.assertEqual(starts_in(self.folder / "log"), [1565])
        self.assertNotIn("fetching the earlier events", (self.folder / "log").read_text())

    def test_opened_recording(self) -> None:
        self.call(self.stopline, "record", *RELAY)
        output, starts = self.compared("ranks; point 1 1995 before; " + FRONTIERS + "stopline nearest; "
                                       "point 0 1509 before; " + FRONTIERS, *OPEN)
        self.assertIn("[0] after 1596 MPI_Allreduce", output)
        self.assertEqual(starts, [1569, 1449])
        for verbs in "findings", "messages", "races", "matrix", "point 1 call 30 before; frontier past":
            with self.subTest(verbs):
                self.assertEqual(self.compared(verbs, *OPEN)[1], [1569, 1])

    def test_replay_of_an_opened_recording(self) -> None:
        self.call(self.stopline, "record", *RELAY)
        for verbs in ("point 1 1995 before; stopline future; go; expect print step = 199; compared",
                      "show 1; rollback; ranks", "replay; wait exited; compared"):
            with self.subTest(verbs):
                self.assertEqual(self.compared(verbs, *OPEN)[1], [1569, 1])

    def test_recording_with_bookmarks(self) -> None:
        """Each rank has 600,004 events."""
        self.call(self.stopline, "record", "-n", 2, PROGRAMS / "probing", 100_000)
        _, starts = self.compared("refresh earlier; " * 6 + "point 0 590003 before; " + FRONTIERS + "matrix", *OPEN)
        self.assertEqual(starts, [*(600_005 - RECENT_EVENTS * 4 ** loads for loads in range(7)), 1])

    def test_changed_recording(self) -> None:
        """A new recording of that name leaves the open file alone, but a write into the file loses the events."""
        self.call(self.stopline, "record", *RELAY)
        self.call("cp", "run.stopline", "copy")
        self.environment["STOPLINE_RECENT_EVENTS"] = str(RECENT_EVENTS)
        output, starts = self.logged("shell mv copy run.stopline; point 0 5 before; frontier past", *OPEN)
        self.assertIn("[0] before 5 MPI_Isend", output)
        self.assertEqual(starts[-1], 1)
        output, starts = self.logged("shell echo other > run.stopline; refresh earlier", *OPEN, code=1)
        self.assertIn("The earlier events cannot be loaded: the file has changed since it was opened.", output)
        self.assertEqual(starts, [1569])

    def test_recording_of_an_earlier_release(self) -> None:
        self.environment["STOPLINE_RECENT_EVENTS"] = "2"
        output, starts = self.logged("ranks", "open", HERE.parents[1] / "recordings/format1-trace9/halo.stopline")
        self.assertIn("MPI_Finalize", output)
        self.assertEqual(starts, [])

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
