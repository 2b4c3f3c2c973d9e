#!/usr/bin/env python3
"""Whether tour.py tells a complete tour from an incomplete one.

usage: tour_test.py BIN PROGRAM     PROGRAM: that of toured.c, stripped
"""

import json
import re
import subprocess
import sys
import unittest
from pathlib import Path

from tour_moves import DebuggingRun

BIN, PROGRAM = sys.argv[1:3]
PARTS = {"check", "debug", "alone", "verify", "explain", "reference", "flight", "history"}


def only(*parts):
    return [f"--skip={part}" for part in PARTS - set(parts)]


class Tests(unittest.TestCase):
    def tour(self, *arguments, code):
        """Returns the text after each stage's name, and the summary as that of `toured:`."""
        done = subprocess.run([sys.executable, Path(__file__).with_name("tour.py"), "--bin", BIN, "--seconds", "120",
                               *arguments], stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, timeout=500)
        self.assertEqual(done.returncode, code, done.stdout)
        return dict(re.findall(r"^ *(\S+) +(.*)$", done.stdout, re.MULTILINE))

    def test_complete(self):
        stages = self.tour("--expect", "total 300", "--check", "grep -qx 300 total.txt", "--", PROGRAM, code=0)
        self.assertEqual(list(stages), ["plain", "record", "check", "pause", "stacks", "save", "rollback", "undo",
                                        "stoplines", "backwards", "verify", "present", "finish", "undo-finish", "quit",
                                        "open", "alone-0", "verify-recording", "explain", "reference", "flight",
                                        "history", "extract", "open-part", "toured:"])
        self.assertEqual(stages["toured:"], "complete; no re-execution; not marked; verified")
        self.assertRegex(stages["undo-finish"], r"^ok +\d+\.\d s, the longest verb \d+\.\d s$")

    def test_fewer_calls_than_rollbacks(self):
        run = DebuggingRun([3])
        run.steps = [step for step in run.steps if step[0].name in ("rollback", "undo")]
        at = {event: {"line": 1, "ok": True, "data": {"ranks": [
            {"rank": 0, "state": "stopped", "past": True, "side": "before", "event": event}]}} for event in (1, 3, 5)}
        refusal = {"line": 1, "ok": False, "error": {"message": "refused"}}
        for first, second, failures in (3, 1, []), (5, 3, ["`rollback`: refused"]):
            run.judge("\n".join(map(json.dumps, [at[first], at[first], at[second], at[second], refusal, at[first]])))
            self.assertEqual(run.stages["rollback"].failures + run.stages["undo"].failures, failures)

    def test_re_execution(self):
        stages = self.tour("--expect", "total 300", "--env", "STOPLINE_REWIND=rerun", *only("debug"), "--", PROGRAM,
                           code=1)
        self.assertIn("`rollback` did not use a checkpoint", stages["rollback"])
        self.assertIn("RE-EXECUTED in rollback", stages["toured:"])

    def test_other_files(self):
        options = ("--expect", "total 300", *only("verify"))
        stages = self.tour(*options, "--", PROGRAM, "pid", code=1)
        self.assertRegex(stages["record"], "^FAILED files differ from the plain run: total.txt")
        stages = self.tour(*options, "--varying", "*.txt", "--", PROGRAM, "pid", code=0)
        self.assertEqual(stages["toured:"], "complete; no re-execution; not marked; DIFFERS in verify-recording")

    def test_dated_files(self):
        options = ("--plain-only", "-n", "1", "--expect", "done")
        one = ("--", "sh", "-c", "touch report-$$.txt; echo done")
        one_more = ("--", "sh", "-c", "touch ../report-$$.txt; cp ../report-*.txt .; echo done")
        self.assertRegex(self.tour(*options, *one, code=2)["plain"], "^FAILED files differ from the plain run: report-")
        self.assertEqual(self.tour(*options, "--dated", "report-*", *one, code=0)["sh:"], "works without Stopline")
        self.assertRegex(self.tour(*options, "--dated", "report-*", *one_more, code=2)["plain"],
                         r"^FAILED files differ from the plain run: report-\*;")

    def test_several_programs(self):
        stages = self.tour("--expect", "total 600", "-n", "1", "--", PROGRAM, ":", "-n", "2", PROGRAM, code=0)
        self.assertEqual(stages["toured:"], "complete; no re-execution; not marked; verified")
        self.assertIn("rank 2 is verified", stages["verify-recording"])

    def test_symptom(self):
        stages = self.tour("--expect", "total 300", "--varying", "*.txt", *only("explain", "reference"), "--",
                           PROGRAM, "pid", "printed", code=1)
        self.assertRegex(stages["explain"], "^ok")
        self.assertRegex(stages["reference"], "^FAILED exit code 1.*Symptom: ")

    def test_invalid_job(self):
        stages = self.tour("--expect", "total 7", "--check", "echo wrong; false", "--", PROGRAM, code=2)
        self.assertRegex(stages["plain"], "^FAILED the output lacks `total 7`; the result is invalid: wrong")
        self.assertEqual(stages["toured:"], "fails without Stopline")


if __name__ == "__main__":
    unittest.main(argv=sys.argv[:1] + sys.argv[3:])
