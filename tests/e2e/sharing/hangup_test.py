"""Signals that end a session, and the run that is saved when the connection is lost."""
import os
import re
import shlex
import signal
import subprocess
import unittest
from pathlib import Path

import pexpect
from relax_case import STOPLINE, RelaxCase, job, line

PROMPT = "(stopline all) "


class Tests(RelaxCase):
    def setUp(self) -> None:
        super().setUp()
        self.environment.update(XDG_CONFIG_HOME=str(self.gates), XDG_STATE_HOME=str(self.gates), TERM="dumb",
                                HISTFILE="/dev/null")
        self.rescued = self.gates / "stopline/rescued"

    def terminal(self, *words: object) -> pexpect.spawn:
        return self.enterContext(pexpect.spawn(str(words[0]), list(map(str, words[1:])), cwd=self.folder,
                                               env=self.environment, encoding="utf-8", timeout=120))

    def lose_terminal(self, verbs: str) -> None:
        """Closes the terminal of a login shell, as sshd does."""
        shell = self.terminal("bash", "--norc", "-i")
        shell.sendline(shlex.join(map(str, [STOPLINE, "--cli", *job("./relax")])))
        shell.expect_exact(PROMPT)
        shell.send(verbs.replace("; ", "\r") + "\rshell expr 4000 + 711\r")
        shell.expect_exact("4711\r")
        self.assertNotRegex(shell.before, "expect: |is not a verb")
        shell.ptyproc.fileobj.close()
        self.wait_until(lambda: not self.processes())

    def next_greeting(self) -> str:
        prompt = self.terminal(STOPLINE, "--cli", *job("./relax"))
        prompt.expect_exact(PROMPT)
        greeting = prompt.before
        prompt.sendline("quit")
        prompt.expect(pexpect.EOF)
        return greeting

    def saved_files(self) -> list[Path]:
        return sorted(self.rescued.glob("*/*"))

    def test_script_stops_at_sigterm(self) -> None:
        (self.folder / "more").write_text("-shell kill $PPID\n-wait exited\n-undo\n-shell touch went_on\n")
        for verbs in ("-source more", "-shell kill $PPID; -wait exited; -undo"):
            output = self.script(f"break {line('END')}; run; wait; {verbs}; -shell touch went_on",
                                 *job("./relax", ranks=1), code=128 + signal.SIGTERM)
            self.assertNotIn("undo", output)
            self.assertFalse((self.folder / "went_on").exists())
        self.assertFalse(self.rescued.exists())

    def test_prompt_saves_and_offers(self) -> None:
        self.lose_terminal(f"break {line('REDUCE')} if step == 17; run; wait")
        greeting = self.next_greeting()
        self.assertIn("while you debugged relax. The run is saved.", greeting)
        file, = self.saved_files()
        self.assertIn(f"type: open {file}\r", greeting)
        self.assertEqual(file.parent.stat().st_mode & 0o777, 0o700)
        self.script(f"open {file}; expect print step rank 0 = 17; expect print step rank 1 = 17", *job("./relax"))
        self.assertNotIn("connection", self.next_greeting())

    def test_running_job(self) -> None:
        self.environment["RELAX_GATE"] = "never"
        self.lose_terminal("run; expect output 0 contains waits within 60; expect output 1 contains waits within 60; "
                           "focus 1")
        self.assertIn("The run is saved.", self.next_greeting())

    def test_ranks_inside_calls(self) -> None:
        for marker in ("REDUCE", "END"):
            self.lose_terminal(f"delete all; break {line(marker)}; run; wait; delete all; focus 0; continue; "
                               "expect ranks contains inside within 60")
            verbs = f"expect where 0 {line(marker)}; expect where 1 {line(marker)}"
            self.script(verbs, "open", self.saved_files()[-1])

    def test_past_of_an_ended_job(self) -> None:
        self.lose_terminal(f"run; wait exited; break {line('PRINT')}; focus 0; reverse-continue")
        self.script(f"expect where 0 {line('PRINT')}; expect print step rank 0 = 39", "open", *self.saved_files())

    def test_size_limit(self) -> None:
        for size, text, names in (("0", None, []), ("1", "not saved: saving needs more than", []),
                                  ("100K", "saved without images: saving needs more than", ["calls.stopline"])):
            self.environment["STOPLINE_RESCUE_SIZE"] = size
            self.lose_terminal(f"delete all; break {line('END')}; run; wait")
            outcome = re.search(r"The run is (.*? than)", self.next_greeting())
            self.assertEqual((outcome and outcome[1], [file.name for file in self.saved_files()]), (text, names))
        self.script("replay; wait exited; expect output 0 contains step 39", "open", *self.saved_files())
        self.environment["STOPLINE_RESCUE_SIZE"] = "much"
        self.assertIn("STOPLINE_RESCUE_SIZE is `much`, which is no size", self.next_greeting())

    def test_newest_three_stay(self) -> None:
        earlier = [self.rescued / f"2020010{day}-120000-1/run.stopline" for day in (1, 2, 3)]
        for file in earlier:
            file.parent.mkdir(parents=True)
            file.touch()
            os.utime(file.parent, (0, 0))
        self.lose_terminal("run; wait exited")
        self.assertEqual(self.saved_files()[:-1], earlier[1:])

    def test_window_loses_its_display(self) -> None:
        server = self.enterContext(subprocess.Popen(["Xvfb", "-displayfd", "1"], stdout=subprocess.PIPE, text=True))
        self.addCleanup(server.terminate)
        self.environment.update(QT_QPA_PLATFORM="xcb", DISPLAY=":" + server.stdout.readline().strip())
        self.compile("small_job")
        window = self.enterContext(subprocess.Popen([STOPLINE, "--run", *map(str, job("./small_job", 7, ranks=1))],
                                                    cwd=self.folder, env=self.environment))
        self.addCleanup(window.kill)
        self.wait_until((self.folder / "result.dat").exists)
        server.terminate()
        self.assertEqual(window.wait(150), 128 + signal.SIGHUP)
        self.assertIn("while you debugged small_job. The run is saved.", self.next_greeting())
        self.script("point 0 call 1 after; stopline past; go; expect print value rank 0 = 7", "open",
                    *self.saved_files())


if __name__ == "__main__":
    unittest.main()
