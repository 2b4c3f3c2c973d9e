"""The debugger without stopline-seeker."""
import json
import os
import shutil
import subprocess
import unittest
from pathlib import Path
from unittest import mock

from claims_case import BUILD, ClaimsCase, error, job, text

ROOT = Path(__file__).resolve().parents[3]
REFUSAL = ("the past cannot be searched, because Stopline is installed without stopline-seeker. "
           "Stoplines, `rollback` and `undo` work without it")


class Tests(ClaimsCase):
    def remove_seeker(self):
        programs = self.gates / "bin"
        programs.mkdir()
        for one in (BUILD / "bin").iterdir():
            if one.name in ("stopline", "stopline-agent"):  # these look for their neighbours
                shutil.copy(one, programs)
            elif one.is_dir():  # so do gdb's helpers
                shutil.copytree(one, programs / one.name)
            elif one.name != "stopline-seeker":
                os.symlink(one, programs / one.name)
        patch = mock.patch("checkpoint_case.STOPLINE", programs / "stopline")
        patch.start()
        self.addCleanup(patch.stop)

    def test_session(self):
        self.build("sums.c")
        self.record_good(1)
        self.remove_seeker()
        place = self.at("MPI_Allreduce")
        searches = [f"values step at {place}", f"when step == 1 at {place}", f"why {place}", "counts main", "walk main",
                    "writes step", "origin step", "first-nan", "reverse-step", "reverse-continue", "check-memory",
                    "check-threads", "verify all", "diff-origin", "good print step"]
        got = self.ask(f"break {place} if step == 5; run; wait; -{'; -'.join(searches)}; diff; delete all; "
                       "rollback; expect print step rank 0 = 4; undo; expect print step rank 0 = 5; "
                       "point 0 5 before; stopline past; go; expect print step rank 0 = 1; "
                       "undo; expect print step rank 0 = 5",
                       "--rewind", "checkpoint", "--reference", "good.stopline", *job("./app", 2))
        self.assertEqual({verb: error(got[verb.split()[0]]) for verb in searches}, dict.fromkeys(searches, REFUSAL))
        self.assertIn("iteration 4: MPI_Allreduce", text(got["diff"]))

    def test_crash_brings_no_advice_to_search(self):
        self.build("free_behind_test.c")

        def advice():
            findings = text(self.ask("run; wait stopped 0; wait stopped 1; findings", *job("./app"))["findings"])
            report = self.stopline("check", *job("./app"), code=1)
            self.assertIn("SIGABRT", findings)
            self.assertIn("SIGABRT", report)
            return "`check-memory`" in findings, "`stopline check --memory`" in report

        self.assertEqual(advice(), (True, True))
        self.remove_seeker()
        self.assertEqual(advice(), (False, False))

    def test_doctor(self):
        self.assertIn("stopline-seeker is installed", self.stopline("doctor"))
        self.remove_seeker()
        self.assertIn("installed without stopline-seeker", self.stopline("doctor"))

    def configure(self, seeker):
        """Returns the compile commands and ninja's rules."""
        build = self.folder / "build"
        shutil.rmtree(build, ignore_errors=True)
        subprocess.run(["cmake", "--preset", "release", "-S", ROOT, "-B", build, f"-DSTOPLINE_SEEKER={seeker}"],
                       check=True, stdout=subprocess.DEVNULL, timeout=300)
        commands = json.loads((build / "compile_commands.json").read_text())
        return {one["command"] for one in commands}, (build / "build.ninja").read_text()

    def test_option(self):
        """It only leaves the seeker out, so the other programs are those of the tests above."""
        all_commands, all_rules = self.configure("ON")
        commands, rules = self.configure("OFF")
        self.assertEqual(commands, {one for one in all_commands if "replay/seeker/" not in one})
        for name in "Zydis", "replay/seeker/", "bin/stopline-seeker":
            self.assertIn(name, all_rules)
            self.assertNotIn(name, rules)


if __name__ == "__main__":
    unittest.main()
