"""Nothing runs from another person's recording without a question, or without --yes and a notice."""
import unittest

import pexpect
from relax_case import STOPLINE, RelaxCase, job

NOTICE = r"stopline: Running the command stored in \S*theirs.stopline: cd .*\./wrapper\n"
QUESTION = r"(?s)theirs.stopline is not known as one of your recordings.*\./wrapper.*Run\? \(y or \[n\]\) "
COMPARED = ("--reference", "theirs.stopline", *job("./small_job", 2))
REPLAYS = (("verify", "theirs.stopline"), ("replay", "theirs.stopline", "--rank", 0),
           ("replay", "theirs.stopline", "--data=all", "-o", "copy.stopline"))


class Tests(RelaxCase):
    def setUp(self) -> None:
        """A static program leaves the mark, so the file store cannot hide it."""
        super().setUp()
        self.compile("small_job")
        self.mark = self.gates / "mark"
        self.compile_text(f'#include <fcntl.h>\nint main(void) {{ return creat("{self.mark}", 0600) < 0; }}',
                          "-static", "-o", "make_mark")
        (self.folder / "wrapper").write_text("#!/bin/sh\n./make_mark\nexec ./small_job 1\n")
        (self.folder / "wrapper").chmod(0o755)
        self.environment.update(XDG_CONFIG_HOME=str(self.gates / "author"), TERM="dumb")
        self.stopline("record", "--data=all", "-o", "theirs.stopline", *job("./wrapper"))
        self.environment["XDG_CONFIG_HOME"] = str(self.gates / "reader")
        self.mark.unlink()

    def terminal(self, *arguments: object) -> pexpect.spawn:
        return self.enterContext(pexpect.spawn(str(STOPLINE), list(map(str, arguments)), cwd=self.folder,
                                               env=self.environment, encoding="utf-8", timeout=120))

    def answer(self, arguments: tuple[object, ...], keys: str, code: int) -> None:
        terminal = self.terminal(*arguments)
        terminal.expect(QUESTION)
        self.assertFalse(self.mark.exists())
        terminal.send(keys)
        terminal.expect(pexpect.EOF)
        self.assertEqual((terminal.wait(), self.mark.exists()), (code, keys == "y\r"), terminal.before)
        self.mark.unlink(missing_ok=True)

    def expect_notice(self, output: str) -> None:
        self.assertRegex(output, NOTICE)
        self.assertEqual(output.count("Running the command"), 1, output)
        self.mark.unlink()

    def test_terminal_refuses(self) -> None:
        self.answer(("explain", "theirs.stopline"), "\x03", 2)
        self.answer(("explain", *COMPARED), "\r", 2)
        for arguments in REPLAYS:
            self.answer(arguments, "n\r", 1)

    def test_terminal_agrees(self) -> None:
        self.answer(("explain", *COMPARED), "y\r", 1)
        for arguments in (("explain", "theirs.stopline"), *REPLAYS):
            self.answer(arguments, "y\r", 0)

    def test_notice_of_a_reference(self) -> None:
        self.expect_notice(self.stopline("explain", "--yes", *COMPARED, code=1))

    def test_notices(self) -> None:
        for arguments in (("explain", "theirs.stopline"), *REPLAYS):
            self.expect_notice(self.stopline(arguments[0], "--yes", *arguments[1:]))
        self.expect_notice(self.script("replay; wait exited", "--yes", "open", "theirs.stopline"))
        self.expect_notice(self.script("run; wait exited; diff-origin", "--yes", *COMPARED))

    def test_prompt_asks_for_a_reference(self) -> None:
        terminal = self.terminal("--cli", *COMPARED)
        terminal.expect_exact("(stopline all) ")
        terminal.send("run\rwait exited\r")
        for answer in "ny":
            terminal.sendline("diff-origin")
            terminal.expect(QUESTION)
            self.assertFalse(self.mark.exists())
            terminal.sendline(answer)
            terminal.expect(r"\(stopline [\w ]+\) ")
        self.assertTrue(self.mark.exists(), terminal.before)
        terminal.sendline("quit")
        terminal.expect(pexpect.EOF)

    def test_own_recording_just_runs(self) -> None:
        self.environment["XDG_CONFIG_HOME"] = str(self.gates / "author")
        terminal = self.terminal("explain", *COMPARED)
        terminal.expect(pexpect.EOF)
        self.assertTrue(self.mark.exists())
        self.assertNotIn("Running the command", terminal.before)


if __name__ == "__main__":
    unittest.main()
