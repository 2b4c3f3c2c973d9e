"""Stopline waits for the program's background processes as the launcher does, and never ends them unnoticed."""
import os
import unittest
from pathlib import Path

from process_case import LAUNCHER, PROGRAMS, STOPLINE, ProcessCase, job, state_of, text_of

WORK = "echo $$ >pid; echo part1 >post; until [ -e go ]; do sleep 0.05; done; echo log >&2; echo part2 >>post"
IN_BACKGROUND = f"sh -c '{WORK}' &"
WAITS = "The ranks have exited, but other processes of the program still run (sh). The job ends when they do."
ENDED = "Background processes of the program were ended with the job (sh)."


class Tests(ProcessCase):
    def expect_wait(self):
        self.wait_until(lambda: WAITS in text_of("printed") or self.process.poll() is not None, "no notice")
        self.assertIsNone(self.process.poll(), text_of("printed"))
        Path("go").touch()
        self.assertNotIn(ENDED, self.finish())
        self.assertEqual(text_of("post"), "part1\npart2\n")

    def expect_ended(self):
        self.assertEqual(self.finish(None).count(ENDED), 1, text_of("printed"))
        self.wait_until(lambda: state_of(text_of("pid").strip()) in ("", "Z"), "it is still there")

    def test_end_of_script(self):
        for mode in ("auto", "rerun"):
            self.enter_new_folder()
            self.start_script("run; wait exited", "--rewind", mode, *job(1, "runs_command", IN_BACKGROUND))
            self.expect_wait()

    def test_blocked_signals(self):
        """A shell blocks all signals while it starts a command."""
        command = "env --block-signal sleep 100 &"
        self.start_script("run; wait exited", *job(1, "runs_command", command))
        self.wait_until(lambda: "still run" in text_of("printed"), "no notice")
        self.assertIn(WAITS.replace("(sh)", "(sleep)"), text_of("printed"))
        self.process.terminate()
        self.assertIn(ENDED.replace("(sh)", "(sleep)"), self.finish(None))

    def test_quit_at_prompt(self):
        self.start(STOPLINE, "--cli", *job(1, "runs_command", IN_BACKGROUND))
        self.process.stdin.write("run\nwait exited\nquit\n")
        self.process.stdin.flush()
        self.expect_wait()

    def test_rest_of_wrapper(self):
        self.start_script("run; wait exited", LAUNCHER, "-n", "1", "sh", "-c", f"{PROGRAMS}/runs_command true; {WORK}")
        self.expect_wait()

    def test_detached(self):
        """Only MPICH's launcher waits for a process that has redirected its output."""
        for mode in ("auto", "rerun"):
            self.enter_new_folder()
            self.addCleanup(Path("go").resolve().touch)
            command = f"sh -c '{WORK}' >/dev/null 2>&1 &"
            self.start_script("run; wait exited", "--rewind", mode, *job(1, "runs_command", command))
            if os.environ["TEST_MPI"] == "mpich":
                self.expect_wait()
            self.assertNotIn(ENDED, self.finish())
            Path("go").touch()
            self.wait_until(lambda: text_of("post") == "part1\npart2\n", "it has been ended")

    def test_kill(self):
        self.start(STOPLINE, "--cli", *job(1, "runs_command", IN_BACKGROUND))
        self.type("run; wait exited")
        self.wait_until(lambda: text_of("post"), "it does not start")
        self.type("kill")
        self.expect_ended()

    def test_unfinished_job(self):
        self.start(STOPLINE, "--cli", *job(1, "runs_command", IN_BACKGROUND, "stay"))
        self.type("run; wait events 0 4")
        self.wait_until(lambda: text_of("post"), "it does not start")
        self.expect_ended()

    def test_interrupt(self):
        self.start_script("run; wait exited", *job(1, "runs_command", IN_BACKGROUND))
        self.wait_until(lambda: WAITS in text_of("printed"), "no notice")
        self.process.terminate()
        self.expect_ended()


unittest.main()
