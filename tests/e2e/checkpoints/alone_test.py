"""One rank of a recording, without launcher and peers."""
import re
import shutil
import signal
import subprocess
import unittest

from checkpoint_case import MPI, NO_RERUN, PYTHON_RING, RING, SOURCES, Case, before_send, job, line

SENDS = RING.with_name("alone_sends")


class Tests(Case):
    def record(self, *command: object, data: str = "all") -> list[str]:
        """Returns each rank's output."""
        output = self.stopline("record", "--data", data, *job(*command, ranks=3))
        return sorted(re.findall(r"rank \d sum \d+\n", output))

    def replay(self, rank: int, *options: object, code: int = 0) -> str:
        return self.stopline("replay", "run.stopline", "--rank", rank, *options, code=code)

    def test_output(self) -> None:
        for command in ((f"{RING}_f08",), (RING, 20, 40_000)):
            recorded = self.record(*command)
            (self.folder / "steps.txt").write_text("kept")
            self.assertEqual([self.replay(rank) for rank in range(3)], recorded)
            self.assertEqual((self.folder / "steps.txt").read_text(), "kept")

    def hanging_job(self) -> tuple[object, ...]:
        subprocess.run([f"mpicc.{MPI}", "-g", SOURCES / "hanging_replay.c", "-o", self.folder / "hanging"], check=True,
                       timeout=120)
        return job(self.folder / "hanging")

    def test_hang_is_named(self) -> None:
        self.stopline("record", "--data=all", *self.hanging_job())
        self.assertIn(f"Rank 0 hangs in the replay: it has slept in hand_over ({line('POLL', 'hanging_replay.c')})",
                      self.replay(0, code=1))
        self.environment["HANG"] = "1"
        self.assertIn(f"all its threads wait in wait_in_replay ({line('WAIT', 'hanging_replay.c')})",
                      self.stopline("verify", "run.stopline", "--rank", 0, code=1))

    def test_polled_window_costs_only_its_interval(self) -> None:
        self.script("run; wait exited; focus 0; rollback; rollback; expect print sum = 6", *NO_RERUN,
                    "--checkpoint-interval", "100s", *self.hanging_job())

    def test_missing_files(self) -> None:
        program = self.folder / "missing_files"
        subprocess.run([f"mpicc.{MPI}", "-g", SOURCES / "missing_files.c", "-o", program], check=True, timeout=120)
        self.assertIn("2 failures, 0 handled, null 1", self.stopline("record", "--data=all", *job(program)))
        self.assertIn("2 failures, 0 handled, null 1", self.replay(0))
        self.stopline("record", "--data=all", *job(program, "all"))
        self.assertIn("cannot replay MPI_File_delete", self.replay(0, code=1))

    def test_python(self) -> None:
        self.assertEqual(self.record(self.python(), PYTHON_RING)[2], self.replay(2))

    def test_moved(self) -> None:
        """As on another machine, the recorded directory and program path do not exist."""
        home = self.folder
        self.folder = home / "first"
        self.folder.mkdir()
        recorded = self.record(shutil.copy(RING, self.folder), 20, 10)
        self.folder = self.folder.rename(home / "second")
        self.environment["PATH"] = "/nowhere"
        self.assertEqual(self.replay(0, "--executable", "ring"), recorded[0])
        self.folder = home

    @unittest.skipUnless(shutil.which("valgrind"), "no valgrind")
    def test_valgrind(self) -> None:
        recorded = self.record(RING, 20, 10, "overrun")
        output = self.replay(1, "--under", "valgrind --error-exitcode=9", code=9)
        for text in (recorded[1], line("OVERRUN"), "ERROR SUMMARY: 1 errors"):
            self.assertIn(text, output)

    def test_crash(self) -> None:
        self.stopline("record", "--data=all", *job(RING, 20, 10, "crash"), code=139 if MPI == "openmpi" else 11)
        self.assertIn("SIGSEGV", self.replay(1, code=128 + signal.SIGSEGV))
        self.script(f"replay; wait; expect where 1 {line('CRASH')}; rollback", "open", "run.stopline", "--rank", 1)

    def test_debug(self) -> None:
        recorded = self.record(RING, 20, 10)
        output = self.script(f"{before_send(9, 2)}; stopline past; go; expect print step rank 2 = 9; "
                             f"expect state 0 not started; break {line('LATE')}; continue; wait; rollback; "
                             "expect print step rank 2 = 19; expect checkpoints 2 contains in the past; forward; "
                             "delete all; continue; wait exited 2; output", "open", "run.stopline", "--rank", 2)
        self.assertIn(recorded[2], output)
        self.assertNotIn("warning", output)

    def test_added_log(self) -> None:
        recorded = self.record(RING, 20, 10, data="none")
        self.assertIn("has no data log", self.replay(1, code=1))
        output = self.stopline("replay", "run.stopline", "--data=all", "-o", "full.stopline")
        self.assertEqual(output.count("stopline:"), 1, output)
        self.assertRegex(output, r"stopline: The data of ranks \S+ was not compared")
        self.assertEqual(self.stopline("replay", "full.stopline", "--rank", 1), recorded[1])

    def test_departure(self) -> None:
        self.record(RING, 20, 10, "environment")
        self.environment["RING_OTHER"] = "1"
        self.assertRegex(self.replay(1, code=1), "Rank 1 diverged at event 47: MPI_Send sends other data.* Either the "
                                                 "environment, .* or an uninitialised variable had another value")
        self.assertIn("rank 1 sum", self.replay(1, "--ignore-sends"))

    def test_unset_bytes(self) -> None:
        recorded = self.record(SENDS, "record")
        warning = r"Rank 1 may differ from the recorded run since event 4: it sends other data in MPI_Bcast.*unset"
        output = self.replay(1)
        self.assertRegex(output, warning)
        self.assertIn(recorded[1], output)
        late = line("LATE", "alone_sends.c")
        self.assertRegex(self.script(f"break {late}; replay; wait; expect print result rank 1 = 18; rollback; "
                                     "expect checkpoints 1 contains in the past", "open", "run.stopline", "--rank", 1),
                         warning)
        self.environment["OPTION"] = "1"
        self.assertRegex(self.replay(1, code=1), "Rank 1 diverged at event 15: MPI_Allreduce sends other data")
        self.assertEqual([path.name for path in self.folder.glob(".*")], [])

    @unittest.skipUnless(MPI == "openmpi", "MPICH leaves the heap in another state when it starts alone")
    def test_addresses(self) -> None:
        self.assertEqual(self.record(SENDS, "address")[1], self.replay(1))

    @unittest.skipUnless(MPI == "openmpi", "the variables are those of Open MPI")
    def test_launcher_variables(self) -> None:
        self.record("-x", "OPTION=7", SENDS, "launcher")
        self.assertEqual(self.replay(2), "rank 2 sum 732\n")

    def test_other_clock_readings(self) -> None:
        self.environment["COLLECTIONS"] = "2"
        recorded = self.record(SENDS, "clock")
        for collections, often in (("0", "less"), ("3", "more")):
            self.environment["COLLECTIONS"] = collections
            self.assertEqual(self.replay(1), f"{recorded[1]}stopline: Rank 1 may differ from the recorded run since "
                                             f"event 2: it reads a clock {often} often than it did live.\n"
                                             "stopline: That can be harmless. `stopline verify run.stopline --rank 1` "
                                             "compares only the variables at MPI_Finalize, and tells whether they "
                                             "are affected.\n")

    def test_damaged(self) -> None:
        self.stopline("record", "--data=all", *job(RING, 20, 10_000, ranks=1))
        file = self.folder / "run.stopline"
        contents = bytearray(file.read_bytes())
        contents[len(contents) // 2] ^= 1
        for damaged in (contents, contents[:len(contents) // 2]):
            file.write_bytes(damaged)
            self.assertRegex(self.replay(0, code=1), "damaged|cut off")

    def test_bad_requests(self) -> None:
        self.assertIn("cannot be opened", self.replay(0, code=1))
        self.record(RING, 2, 1)
        self.assertIn("has no rank 3", self.replay(3, code=1))
        self.assertIn("missing", self.replay(0, "--executable", "missing", code=1))
        for words in ("replay run.stopline", "replay run.stopline --rank x", "--rank 1 app", "record --data=domino app",
                      "replay run.stopline --data=all -o run.stopline", "--rewind never app", "--log-size 1 app",
                      "--checkpoint-interval 5 app"):
            self.stopline(*words.split(), code=2)


if __name__ == "__main__":
    unittest.main()
