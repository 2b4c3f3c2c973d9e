"""A job runs again only contained, or with the user's consent."""
import subprocess
import unittest

import pexpect
from looking_case import MPI, STOPLINE, LookingCase, job

REFUSAL = "Nobody can be asked here, so it has not run. The option --yes gives the consent.\n"
PROMPT = r"\(stopline [\w ]+\) "


class Tests(LookingCase):
    def setUp(self) -> None:
        super().setUp()
        self.program = self.compile("ledger.c")
        self.environment.update(XDG_CONFIG_HOME=str(self.gates / "author"), XDG_STATE_HOME=str(self.gates), TERM="dumb")

    def runs(self) -> int:
        return len((self.folder / "ledger.txt").read_text().splitlines())

    def terminal(self, *command: object) -> pexpect.spawn:
        return self.enterContext(pexpect.spawn(str(command[0]), list(map(str, command[1:])), cwd=self.folder,
                                               env=self.environment, encoding="utf-8", timeout=120))

    def record_as_another_user(self, *options: str) -> None:
        self.stopline("record", *options, "-o", "theirs.stopline", *job(self.program, ranks=1))
        self.environment["XDG_CONFIG_HOME"] = str(self.gates / "reader")

    def test_foreign_recording_in_a_pipe(self) -> None:
        self.record_as_another_user()
        terminal = self.terminal("sh", "-c", f"{STOPLINE} explain theirs.stopline 2>&1 | tee log")
        terminal.expect(pexpect.EOF)
        self.assertIn(REFUSAL, (self.folder / "log").read_text())
        self.assertIn(REFUSAL, self.script("replay; wait exited", "open", "theirs.stopline", code=1))
        self.assertEqual(self.runs(), 1)
        self.script("replay; wait exited", "open", "theirs.stopline", "--yes")
        self.assertEqual(self.runs(), 2)

    def test_foreign_recording_in_every_command(self) -> None:
        self.record_as_another_user("--data=all")
        for code, *arguments in ((2, "explain", "theirs.stopline"), (1, "verify", "theirs.stopline"),
                                 (2, "explain", "--reference", "theirs.stopline", *job(self.program, ranks=1)),
                                 (1, "replay", "theirs.stopline", "--rank", 0),
                                 (1, "replay", "theirs.stopline", "--data=all", "-o", "copy.stopline")):
            self.assertEqual(self.stopline(*arguments, code=code).count(REFUSAL), 1, arguments)
        for verb in ("rollback", "check-memory", "point 0 call 1 after; stopline past; go"):
            self.assertIn(REFUSAL, self.script(verb, "open", "theirs.stopline", code=1))
        piped = subprocess.run([STOPLINE, "--cli", "open", "theirs.stopline"], input="replay\ny\n", cwd=self.folder,
                               env=self.environment, text=True, capture_output=True, timeout=120)
        self.assertIn(REFUSAL, piped.stderr)
        self.assertEqual(self.runs(), 1)

    def test_move_asks_at_the_prompt(self) -> None:
        self.stopline("record", *job(self.program, "without the command", ranks=1))
        prompt = self.terminal(STOPLINE, "--cli", "open", "run.stopline")
        prompt.expect(PROMPT)
        prompt.sendline("rollback")
        prompt.expect(r"(?s)run\.stopline is only a recording.*\./ledger.*Run Again\? \(y or \[n\]\) ")
        prompt.sendline("")
        prompt.expect("cancelled")
        self.assertLessEqual(set(self.processes().values()), {"stopline", "signal-witness"})
        prompt.sendline("break main")
        prompt.sendline("replay")
        self.assertEqual(prompt.expect([r"stopped at breakpoint|ledger\.c:\d+", r"\(y or \[n\]\)"]), 0)
        prompt.sendline("quit")
        prompt.expect(pexpect.EOF)

    def test_explore_is_contained(self) -> None:
        output = self.stopline("check", "--explore", 5, *job(self.program, ranks=3))
        self.assertRegex(output, r"A run of --explore was ended before it could .*/ledger\.txt")
        self.assertIn("tried 1 other race outcome; none failed, and 1 did not finish.", output)
        self.assertEqual(self.runs(), 1)

    def test_explore_finds_a_deadlock_while_contained(self) -> None:
        output = self.stopline("check", "--explore", 5, *job(self.program, "hangs", ranks=3), code=1)
        self.assertRegex(output, r"(?s)\[race-failure\].*error: Deadlock: rank 0 waits in MPI_Recv")

    def test_explore_needs_consent_without_containment(self) -> None:
        """Only Stopline reads PALS_HOSTLIST, so the ranks stay on this host."""
        arguments = ("--explore", 5, "--listen", "127.0.0.1", *job(self.program, ranks=3))
        self.environment["STOPLINE_FILE_STORE"] = "off"
        self.assertIn(REFUSAL, self.stopline("check", *arguments, code=2))
        self.assertEqual(self.runs(), 1)
        del self.environment["STOPLINE_FILE_STORE"]
        self.environment["PALS_HOSTLIST"] = "node.invalid"
        self.assertIn("cannot be contained in an allocation", self.stopline("check", *arguments, code=2))
        self.assertEqual(self.runs(), 2)
        self.assertIn("tried 1 other race outcome; none failed.", self.stopline("check", "--yes", *arguments))
        self.assertEqual(self.runs(), 4)

    def test_job_runs_without_its_agents(self) -> None:
        """Only the agents see that the wrapper's MPI has no module."""
        (self.folder / "wrapper").write_text(f"#!/bin/sh\nexec {self.program}\n")
        launch = " ".join(map(str, job("./wrapper")))
        (self.folder / "job.sh").write_text(f"#!/bin/sh\nSTOPLINE_LIBRARIES=$PWD {launch} && echo job passed\n")
        for name in ("wrapper", "job.sh"):
            (self.folder / name).chmod(0o755)
        output = self.stopline("check", "--each-job", "./job.sh", code=2)
        self.assertRegex(output, r"(?s)job passed\n.*job 1: .*: not checked\..*no module for this MPI")
        self.assertEqual(self.runs(), 1)

    def test_job_runs_with_one_plain_rank(self) -> None:
        """The agent of rank 2 refuses this variable. Rank 0 waits for that rank, which is no deadlock."""
        (self.folder / "wrapper").write_text(f'#!/bin/sh\nsleep "$1"\nexec {self.program}\n')
        variable = "-x STOPLINE_MPI=none" if MPI == "openmpi" else "-env STOPLINE_MPI none"
        launch = " ".join(map(str, job("./wrapper", 0)))
        (self.folder / "job.sh").write_text(f"#!/bin/sh\n{launch} : -n 1 {variable} ./wrapper 13 && echo job passed\n")
        for name in ("wrapper", "job.sh"):
            (self.folder / name).chmod(0o755)
        output = self.stopline("check", "--each-job", "./job.sh", code=2)
        self.assertRegex(output, r"(?s)job passed\n.*job 1: .*: not checked\..*some have run without it")
        self.assertNotIn("error:", output)


if __name__ == "__main__":
    unittest.main()
