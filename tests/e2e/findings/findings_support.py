"""Runs `stopline check` and reads its findings."""
import os
import re
import sys
from pathlib import Path

HERE = Path(__file__).resolve().parent
sys.path.insert(0, str(HERE.parent / "install"))
from support import BUILD, Case  # noqa: E402

MPICH = os.environ.get("TEST_MPICH")
BUILT = BUILD / "tests/e2e/findings" / ("mpich" if MPICH else "")


def findings_in(text):
    """The lines of the findings, each beginning with its line number."""
    return re.findall(r"^\S*?(\d+: (?:error|warning|note): .*)", text, re.MULTILINE)


class CheckCase(Case):
    maxDiff = None

    def check(self, program, ranks, *arguments, options=(), code=1):
        self.text = self.call(self.stopline, "check", "--timeout", 60, *options, "--launcher", MPICH or "mpirun",
                              "-n", ranks, BUILT / program, *arguments, code=code)
        return findings_in(self.text)
