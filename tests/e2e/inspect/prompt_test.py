"""The prompt, through a pseudo-terminal."""
import tempfile
import termios
import unittest
from pathlib import Path

import pexpect

from inspect_support import PROGRAMS, InspectCase, placed


class Tests(InspectCase):
    def start(self, *options, wrapper=()):
        environment = dict(self.environment, XDG_CONFIG_HOME=str(self.folder), TERM="xterm", INPUTRC="/dev/null")
        self.terminal = pexpect.spawn(str(self.stopline), [*options, "-n", "2", *wrapper, str(PROGRAMS / "waits")],
                                      cwd=self.folder, env=environment, encoding="utf-8", timeout=60)
        self.addCleanup(self.terminal.close)
        self.terminal.expect_exact("(stopline all) ")

    def type(self, keys, *answers):
        self.terminal.send(placed(keys))
        for answer in answers:
            self.terminal.expect_exact(placed(answer))

    def expect_exit(self, code):
        self.terminal.expect(pexpect.EOF)
        self.assertEqual(self.terminal.wait(), code)
        mode = termios.tcgetattr(self.terminal.child_fd)
        self.assertEqual(mode[3] & (termios.ECHO | termios.ICANON), termios.ECHO | termios.ICANON)
        self.assertEqual(mode[6][termios.VINTR], b"\x03")

    def test_session(self):
        self.start("--cli")
        self.type("contniue\r", "Did you mean `continue`?")
        self.type("B @DONE # the end\r", "breakpoint 1")
        self.type("un\x01r\r", "] ready ", "] ready ")
        self.type("half a line\x03", "paused")
        self.type("wait\racro\tnumbers[1]\r", "[0,1] 10")
        self.type("\x1b[A\x7f\x7f2]\r", "[0,1] 20")
        self.type("c\rwait running\rwait exited\r", "wait exited")
        self.type("\x03", "paused")
        self.type("wait\rgroup root 0\r", "root: 0")
        (self.folder / "go").touch()
        self.type("c\r", "stopped at breakpoint  @DONE main", "// DONE")
        self.type("wait\rfocus ro\t\r", "(stopline rank 0) ")
        self.type("n\r", "stopped after step", "MPI_Finalize();")
        self.type("q 7\r")
        self.expect_exit(7)

        self.start("--batch", "-")
        self.type("\x1b[A", "q 7")
        self.type("\x15info b\rgroups\r", "1 @DONE pending", "root: 0")
        self.type("\x04")
        self.expect_exit(0)

    def test_progress_of_a_long_verb(self):
        (self.folder / "go").touch()
        self.environment["STOPLINE_REWIND"] = "rerun"
        # A new file in the job's own directory would make going back ask for consent.
        hold = Path(self.enterContext(tempfile.TemporaryDirectory())) / "hold"
        self.start("--cli", wrapper=("/bin/sh", "-c", f'while [ -e {hold} ]; do sleep 0.1; done; exec "$0"'))
        self.type("break @DONE\rrun\r", "stopped at breakpoint  @DONE main")
        hold.touch()
        self.type("wait\rrollback\r", " (Ctrl+C cancels)")
        hold.unlink()
        self.type("", "   \r", "(stopline all) ")
        self.type("\x04")
        self.expect_exit(0)

    def test_signal_restores_the_terminal(self):
        self.start("--cli")
        self.terminal.kill(15)
        self.expect_exit(143)

    def test_piped_input_survives_a_typo(self):
        self.environment["XDG_CONFIG_HOME"] = str(self.folder)
        self.assertIn("usage: focus", self.call(self.stopline, "--cli", stdin="nonsense\nfocus\nexit 5\n", code=5))


if __name__ == "__main__":
    unittest.main()
