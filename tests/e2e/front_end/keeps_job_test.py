"""Undo does not end the live job by surprise."""
import os
import pty
import re
import select
import subprocess
import unittest

from front_end_case import PATIENCE, PROGRAMS, STOPLINE, FrontEndCase

JOB = ("-n", "1", PROGRAMS / "no_checkpoints")
START = "break no_checkpoints.c:12; run; wait"
STILL_LIVE = "expect print argc = 1; continue; wait exited; expect state 0 exited"


class Tests(FrontEndCase):
    def test_checkpoint_mode(self):
        _, err = self.batch(f"{START}; -undo; -rollback; -undo; {STILL_LIVE}", "--rewind", "checkpoint", *JOB)
        self.assertIn("Undo leads to the time before the launch, "
                      "and --rewind checkpoint lets no move end the live job", err)

    def test_script_after_refusal(self):
        """Without checkpoints there is no reverse step."""
        _, err = self.batch(f"{START}; -reverse-step; -undo; {STILL_LIVE}", *JOB)
        self.assertIn("undo: `reverse-step` was refused, so this would undo `run` and end the live job", err)

    def test_prompt_asks_in_rerun_mode(self):
        ours, theirs = pty.openpty()
        self.environment.update(XDG_CONFIG_HOME=self.gates, XDG_DATA_HOME=self.gates)
        process = subprocess.Popen([STOPLINE, "--cli", "--rewind", "rerun", *JOB], cwd=self.folder,
                                   env=self.environment, stdin=theirs, stdout=theirs, stderr=theirs)
        self.addCleanup(process.kill)

        def type_in(text, reply):
            os.write(ours, text.encode())
            seen = ""
            while not (match := re.search(reply, seen)):
                self.assertTrue(select.select([ours], [], [], PATIENCE)[0], seen)
                seen += os.read(ours, 4096).decode()
            return match[0]

        type_in("", r"\(stopline all\) ")
        type_in(START.replace("; ", "\n") + "\nprint argc\n", "argc = 1")
        self.assertEqual(type_in("undo\n", r"End the Job\? |not started"), "End the Job? ")
        type_in("n\n", r"\(stopline all\) ")
        type_in("print argc\n", "argc = 1")
        type_in("undo\n", r"End the Job\? ")
        type_in("y\n", "not started")
        type_in("quit\n", "")
        self.assertEqual(process.wait(PATIENCE), 0)


if __name__ == "__main__":
    unittest.main()
