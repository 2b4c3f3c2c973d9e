"""Builds the programs of this folder."""
import re
import sys
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[1] / "claims"))
from claims_case import ClaimsCase, error, job, text, visits  # noqa: E402, F401

SOURCES = Path(__file__).resolve().parent / "programs"


def printed(output, expression, rank=0):
    return re.findall(rf"^\[{rank}\] {re.escape(expression)} = (.*)", output, re.M)


class ReplayCase(ClaimsCase):
    def build(self, source, *options):
        super().build(SOURCES / source, *options)
