"""A rank survives its gdb, and the job goes on to its correct result."""
import os
import re
import signal
import subprocess
import time
import unittest
from pathlib import Path

from process_case import STOPLINE, ProcessCase, job, line_of, text_of

HOT, STEP, WAIT, END = (line_of("sums.c", marker) for marker in ("HOT", "STEP", "WAIT", "END"))
REPLACED = "The gdb of rank 0 ended with signal 9 (Killed) and has been replaced. The rank "


class Tests(ProcessCase):
    def begin(self, *options, rounds=3):
        self.total = 2 * sum(step + i for step in range(10) for i in range(rounds))
        self.start(STOPLINE, "--cli", "--verbose", *options, *job(2, "sums", rounds))

    def gdb_pid(self):
        return int(re.search(r"^\[0\] .* gdb (\d+)", self.type("ranks"), re.M)[1])

    def kill_gdb(self, number=signal.SIGKILL):
        before = text_of("printed").count("has been replaced")
        os.kill(self.gdb_pid(), number)
        self.wait_until(lambda: text_of("printed").count("has been replaced") > before, "gdb is not replaced")

    def expect_result(self, *outcomes):
        Path("go").touch()
        self.type("delete all; continue; wait exited")
        self.assertEqual(self.type("output").count(f"] total {self.total}\n"), 2, text_of("printed"))
        self.assertEqual(re.findall(re.escape(REPLACED) + r"(.*?)\.", self.finish()), list(outcomes))

    def test_stopped(self):
        version = subprocess.check_output(["gdb", "-nx", "-batch", "-ex", "print $_gdb_major"], text=True)
        if int(version.split()[-1]) >= 16:
            self.skipTest("after an attach, gdb 16 does not step over a breakpoint at the rank's address")
        self.begin()
        self.type(f"break {STEP} if step % 2 == 0; run; wait; continue; wait")
        self.kill_gdb()
        self.assertIn("[0] step = 2", self.type("print step rank 0"))
        self.assertIn("[0] step = 4", self.type("continue; wait; print step rank 0"))
        self.assertIn("[0] step = 3", self.type("focus 0; rollback; focus all; print step rank 0"))
        self.type("present")
        self.expect_result("is still stopped at the same place")

    def test_request_in_flight(self):
        """The commands reach Stopline before the news of gdb's death."""
        self.begin()
        self.type(f"break {STEP}; run; wait")
        os.kill(self.gdb_pid(), signal.SIGKILL)
        self.assertIn("[0] step = 1", self.type("continue; wait; print step rank 0"))
        self.expect_result("runs on")

    def test_running(self):
        """The dead gdb leaves a breakpoint instruction and a debug register behind."""
        self.begin()
        self.type(f"break {WAIT}; run; wait; watch total; break {END}; continue")
        self.wait_until(Path("waiting").exists, "the ranks do not go on")
        self.kill_gdb()
        Path("go").touch()
        self.assertRegex(self.type("wait; ranks"), r"\[0\] .*total changed from 90 to 126")
        self.expect_result("runs on")

    def test_stopped_at_watchpoint(self):
        self.begin()
        self.type(f"break {STEP}; run; wait; delete all; watch total; continue; wait")
        self.kill_gdb()
        self.expect_result("is still stopped at the same place")

    def test_pause_after_watchpoint(self):
        """The dead gdb leaves the status of its hit in a debug register."""
        self.begin()
        self.type(f"break {STEP}; run; wait; delete all; watch total; continue; wait")
        self.kill_gdb()
        self.type("delete all; continue")
        self.wait_until(Path("waiting").exists, "the ranks do not go on")
        self.assertRegex(self.type("pause; ranks"), r"\[0\] paused")
        self.expect_result("is still stopped at the same place")

    def test_stepping(self):
        self.begin()
        self.type(f"break {WAIT}; run; wait; delete all; focus 0")
        gdb = self.gdb_pid()
        print("next", file=self.process.stdin, flush=True)
        self.wait_until(Path("waiting").exists, "the rank does not go on")
        os.kill(gdb, signal.SIGKILL)
        self.assertIn("awaitGo", self.type("focus all; stack 0"))
        self.expect_result("has been paused")

    def test_busy_condition(self):
        """gdb dies at random points of its work on a breakpoint that is hit all the time."""
        self.begin(rounds=200000)
        self.type(f"break {HOT} if i < 0; run")
        for _ in range(10):
            self.type("wait running")
            time.sleep(0.3)  # so that gdb is in the loop
            self.kill_gdb()
            self.type("pause; wait; continue")
        self.type("wait running; pause; wait")
        self.expect_result(*["runs on"] * 10)

    def test_in_the_past(self):
        self.begin("--rewind", "checkpoint")
        self.type(f"break {STEP} if step % 2 == 0; run; wait; continue; wait; continue; wait; undo; undo")
        self.kill_gdb()
        self.assertIn("[0] step = 0", self.type("print step rank 0"))
        self.assertIn("[0] step = 2", self.type("continue; wait; print step rank 0"))
        self.assertIn("[0] step = 4", self.type("present; print step rank 0"))
        self.expect_result("is still stopped at the same place")

    def test_terminated(self):
        self.begin("--rewind", "rerun")
        self.type(f"break {STEP}; run; wait")
        self.kill_gdb(signal.SIGTERM)
        self.assertIn("[0] step = 1", self.type("continue; wait; print step rank 0"))
        self.expect_result("is still stopped at the same place")

    def test_optimised_out_array(self):
        """gdb 13 aborts at q(4,9,1). The descriptor of q has no bounds, because the procedure reads none."""
        self.start(STOPLINE, "--cli", *job(2, "lost_array"))
        self.type(f"break {line_of('lost_array.f90', 'INNER')}; run; wait; delete all")
        value = re.search(r"\] q\(4,9,1\) = (0\.\d+)", self.type("print q(4,9,1) rank 0"))[1]
        self.assertIn("[0] ubound(q,3) = 33", self.type("print ubound(q,3) rank 0"))
        self.assertIn(f"pressure(4,9,1) = {value}", self.type("frame 1; print pressure(4,9,1) rank 0"))
        chain = self.type("continue; wait exited; goto-output w rank 0; origin w(4,9,32) rank 0")
        self.assertEqual(sorted(re.findall(r"operand \d+: (\S+) = ", chain)),
                         ["c(4,9,32)", "q(4,9,32)", "q(4,9,33)", "scale(32)"])
        self.assertIn(f"q(4,9,1) = {value}", self.type("print q(4,9,1) rank 0"))
        self.assertNotRegex(self.type(f"values c(4,9,1) at {line_of('lost_array.f90', 'INNER')} rank 0"),
                            r"visit \d+: (?!3\n)[-\d]")
        self.assertIn("call random_number(pressure)", self.type("origin q(4,9,1) rank 0"))
        self.assertNotIn("gdb", self.finish())


unittest.main()
