"""--debug-log collects the lines of the debugger, its gdbs, the agents and the seekers."""
import os
import re
import unittest

from reverse_case import ReverseCase, at


class Tests(ReverseCase):
    def test_all_sources(self) -> None:
        log = self.folder / "debug.log"
        launcher = self.folder / "mpirun"
        launcher.write_text(f'#!/bin/sh\necho "$STOPLINE_TOKEN" > {self.folder}/token\n'
                            f'exec {os.environ["TEST_LAUNCHER"]} "$@"\n')
        launcher.chmod(0o700)
        # gdb reads the token, so that it appears in the MI traffic.
        (self.folder / "show.py").write_text(f"print('token', open('{self.folder}/token').read())\n")
        program = self.command("shapes_c", 1)[1:]
        output = self.script(f"break {at('DONE', 'shapes.c')}; run; wait; gdb 0 source {self.folder}/show.py; "
                             "reverse-next; -print nothing", "--debug-log", log, launcher, *program)
        token = (self.folder / "token").read_text().strip()
        self.assertEqual(len(token), 64)
        self.assertIn(token, output)
        self.assertNotIn("[debugger]", output)
        self.assertEqual(log.stat().st_mode & 0o777, 0o600)
        text = log.read_text(errors="replace")
        self.assertNotIn(token, text)
        for line in text.split("\n")[:-1]:
            self.assertRegex(line, r"^\d\d:\d\d:\d\d\.\d{6} \[[^]]+\] ")
        for pattern in (r"\[debugger\] verb: reverse-next$", r"\[debugger\] verb print failed: ",
                        r"\[debugger rank\] rank 0 phase stopped", r"\[debugger\] rewind: .*CheckpointRewinder accepts",
                        r"\[to gdb 0\.1\] \d+-break-insert", r"\[gdb 0\.1\] \*stopped",
                        r"\[gdb 0\.1\] .*token <hidden>",
                        r"\[agent 0@\S+\] checkpoint \d+ taken", r"\[agent 0@\S+ seeker\] answer \d+ after"):
            self.assertTrue(re.search(pattern, text, re.M), pattern)


if __name__ == "__main__":
    unittest.main()
