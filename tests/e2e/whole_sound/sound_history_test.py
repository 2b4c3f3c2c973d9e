"""The times, the budget and the files of a long history, and the defaults of its parts."""
import os
import re
import shutil
import signal
import sys
import time
import unittest
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[1] / "history"))
from history_case import BUILD, EXACT, OFTEN, OPEN, STEPS, TRAFFIC, HistoryCase, job, seconds, value  # noqa: E402

BUILT = BUILD / "tests/e2e/whole_sound"
ODD_JOB = BUILT / "odd_job"
SOURCES = Path(__file__).resolve().parent / "programs"
LOOK = next(i for i, text in enumerate((SOURCES / "odd_job.c").read_text().splitlines(), 1) if "/* LOOK */" in text)
RECORDING = ("open", "run.stopline")


class Tests(HistoryCase):
    def on_odd_host(self, **settings: object) -> None:
        self.environment["LD_PRELOAD"] = str(BUILT / "odd_host.so")
        self.environment.update({name: str(setting) for name, setting in settings.items()})

    def last_steps(self, *ranks: int) -> list[int]:
        output = self.script("; ".join(f"print step rank {rank}" for rank in ranks), *OPEN)
        return [int(value(output, rank, "step")) for rank in ranks]

    def test_rebuild_after_a_good_exit(self):
        shutil.copy(STEPS, self.folder / "app")
        output = self.record(*job("./app", "steps=20"))
        shutil.copy(TRAFFIC, self.folder / "app")
        command = re.findall(r"`stopline (replay \S*run\.stopline) --at TIME -o FILE` extracts", output)[0]
        output = self.stopline(*command.split(), "-o", "part.stopline")
        self.assertIn("the recording's copies are used: app", output)
        self.assertRegex(output, r"(?s)to save ranks 0,1 .*" + EXACT)

    def test_sets_thin_out_evenly(self):
        """The budget holds three sets. The newest ones would otherwise leave only the first before them."""
        with self.recording(*OFTEN, *job(STEPS, "gate=1", "mb=16", ranks=1), budget="100M"):
            self.await_text("Set 12 is complete")
        numbers = list(self.sets())
        self.assertEqual((len(numbers), numbers[0]), (3, 1), self.printed())
        waits = re.findall(r"Set (\d+) is complete.* to (\S+), from 3 sets .* A replay takes up to (\S+)\.\n",
                           self.printed())
        # A set stays in the middle while it is nearer to the middle than its successors.
        self.assertTrue(any(int(number) >= 8 and seconds(wait) < 0.7 * seconds(end) for number, end, wait in waits),
                        self.printed())
        self.assertEqual(len(re.findall(r"its sets thin out.* within 0\.3s, --history needs \d+[GT] for each hour",
                                        self.printed())), 1)
        self.assertRegex(self.printed(), r"A replay takes up to \S+\. For at most 0\.3s, this run needs --history \d+M")
        self.assertRegex(self.stopline("info", "run.stopline"), r"\n  A replay takes up to \S+s\n")
        self.assertRegex(self.extract("--at", f"set:{numbers[2]}", "--save", "0"),
                         rf"(?s)from set {numbers[1]},.*" + EXACT)

    def test_damaged_log_is_named(self):
        with self.recording(*OFTEN, *job(STEPS, "gate=1", ranks=1)):
            self.await_text("Set 4 is complete")
        path = self.files("set3-host0.log")[0]
        damaged = bytearray(path.read_bytes())
        damaged[70:76] = b"damage"
        for damage in (lambda: path.write_bytes(damaged), path.unlink):
            damage()
            self.assertIn(f"{path} is missing or damaged",
                          self.extract("--at", "set:4", "--last", "1h", "--save", "0", code=1))

    def test_skewed_clock(self):
        self.on_odd_host(ODD_CLOCK=3000)
        begin = time.monotonic()
        output = self.record(*job(STEPS, "steps=300"))
        first, last = map(seconds, re.findall(r"reaches from (\S+) to (\S+), .* extracts", output)[0])
        self.assertLess(last, time.monotonic() - begin + 0.1)
        self.assertGreaterEqual(last - first, 2.8)
        self.assertRegex(self.extract("--at", f"{(first + last) / 2:.1f}s", "--last", "500ms", "--save", "all"), EXACT)
        steps = self.last_steps(0, 1)
        self.assertGreater(min(steps), 10)
        self.assertLess(max(steps), 300)
        self.assertLess(abs(steps[0] - steps[1]), 100)

    def test_stalled_log_keeps_its_times(self):
        with self.recording(*job(STEPS, "gate=1", ranks=1)):
            self.await_text("Set 1 is complete")
            writer = self.await_process("stopline-log")
            time.sleep(6)
            os.kill(writer, signal.SIGCONT)
        steps = []
        for delay in (2, 4):
            self.extract("--at", f"{seconds(self.sets()[1]) + delay:.1f}s", "--last", "200ms")
            steps += self.last_steps(0)
        done = int(re.findall(r"done after (\d+) steps", self.printed())[0])
        self.assertLess(steps[0], steps[1])
        self.assertLess(steps[1], done - 2)

    def test_default_ends_at_the_crash(self):
        self.record(*job(ODD_JOB, "crash"), code=None)
        self.assertIn("to save rank 1 ", self.extract("--last", "500ms", "--save", "1"))
        output = self.script(f"values step at odd_job.c:{LOOK} rank 1", *OPEN)
        for step in (48, 49, 50):
            self.assertRegex(output, rf"visit \d+: {step}\b")

    def test_stop_statement(self):
        if not (BUILT / "stops").exists():
            self.skipTest("there is no Fortran compiler")
        output = self.record(*job(BUILT / "stops"), code=None)
        self.assertIn("Rank 0 exited with code 0 without MPI_Finalize. Saving", output)
        self.assertNotIn("is not saved", output)
        self.assertRegex(self.extract(), r"(?s)to save ranks? 0\b.*" + EXACT)
        output = self.script("focus 0; expect print step = 10; expect print largest = 1024; break stops.f90:11; "
                             "reverse-continue; expect print mine = 512", *OPEN)
        self.assertNotIn("final state was not saved", output)

    def test_exit_handler_that_finalizes(self):
        self.assertNotIn("Saving", self.record(*job(ODD_JOB, "exit")))

    def test_python_exception(self):
        output = self.stopline("record", "--last", "1s", *job(self.python(), "-m", "mpi4py", SOURCES / "divides.py"),
                               code=1)
        self.assertIn("Rank 1 has raised an uncaught exception. Saving", output)
        self.assertIn("ZeroDivisionError: integer division or modulo by zero", output)
        output = self.script("expect where 1 divides.py:10; expect print rate rank 1 = 0; ranks; focus 1; "
                             "break divides.py:8; reverse-continue; expect print rate = 1", *RECORDING)
        self.assertIn("uncaught ZeroDivisionError", output)
        self.assertNotIn("Python lines need", output)

    def test_mapped_file_is_no_zeros(self):
        with self.recording(*OFTEN, *job(ODD_JOB, "mapped", ranks=1)):
            self.await_text("Set 3 is complete")
        self.extract("--at", "set:3", "--last", "0")
        self.assertIn("Cannot access memory at address", self.script("print field[0]", *OPEN, code=1))

    def test_thread_in_thrd_sleep(self):
        with self.recording(*OFTEN, *job(ODD_JOB, "sleeper", ranks=1)):
            self.await_text("Set 3 is complete")
        self.assertNotIn("cannot be interrupted", self.printed())
        self.assertRegex(self.extract("--last", "100ms"), EXACT)

    def test_files_suit_lustre_and_nfs(self):
        opens = self.gates / "opens"
        self.on_odd_host(ODD_OPENS=opens)
        with self.recording(*OFTEN, *job(STEPS, "gate=1", ranks=3)):
            self.await_text("Set 3 is complete")
        self.assertEqual(set(opens.read_text().splitlines()), {"appended .counts", "appended .log", "appended .states"})

    def test_groups_share_the_memory_of_their_host(self):
        """An image takes about 48 MiB, so the host has room for one group with its saved rank."""
        self.record(*job(STEPS, "steps=5", "mb=40", ranks=4))
        (self.gates / "meminfo").write_text("MemTotal: 1048576 kB\nMemAvailable: 153600 kB\n")
        self.on_odd_host(ODD_MEMINFO=self.gates / "meminfo")
        refusal = r"needs at least (\d+) MiB of memory on a host that has 150 MiB free"
        alone = re.findall(refusal, self.extract("--save", "0", code=1))
        groups = self.extract("--save", "0", "--launcher", job()[0], "--launcher-args", "-n 4", code=1)
        self.assertEqual(re.findall(refusal, groups), alone)
        self.assertEqual(len(alone), 1)

    def test_srun_gets_the_cores(self):
        self.record(*job(STEPS, "steps=5", ranks=4))
        srun = self.gates / "srun"
        srun.write_text('#!/bin/sh\necho "${SLURM_CPUS_PER_TASK-unset} $*"\nexit 1\n')
        srun.chmod(0o700)

        def launch(arguments: str) -> str:
            output = self.extract("--launcher", srun, "--launcher-args", arguments, code=1)
            return re.findall(r"(?m)^  (.*) \S+stopline-agent --replay-group", output)[0]

        self.environment["SLURM_CPUS_PER_TASK"] = "3"
        self.assertEqual(launch("-n 2"), "unset -n 2 --cpus-per-task=6")
        self.assertEqual(launch("--ntasks=2 -c8"), "3 --ntasks=2 -c8")
        self.environment["SLURM_JOB_ID"] = "1"
        self.assertEqual(launch("-n 2"), "unset -n 2")

    def test_part_ends_at_its_step(self):
        """Hundreds of steps lie between two marks of the log."""
        self.record(*OFTEN, *job(STEPS, "steps=1500", "ms=1"))
        self.extract("--at", "step:600", "--last", "100ms", "--save", "all")
        self.assertEqual(self.last_steps(0, 1), [601, 601])
        self.script("goto-time-step 599; expect print step rank 1 = 599", *OPEN)

    def test_part_ends_with_the_loop(self):
        """After its loop, rank 0 sends three messages."""
        self.record(*job(STEPS, "steps=30", "flood=3"))
        self.extract("--at", "step:29", "--save", "0")
        output = self.script("expect print step rank 0 = 30; expect print i rank 0 = 0", *OPEN)
        self.assertNotIn("may differ", output)


if __name__ == "__main__":
    unittest.main()
