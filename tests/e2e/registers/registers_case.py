"""Runs scripts on the programs of this folder."""
import json
import re
import sys
from pathlib import Path
from typing import Any

sys.path.append(str(Path(__file__).resolve().parents[1] / "checkpoints"))
from checkpoint_case import BUILD, NO_RERUN, Case, job  # noqa: E402

SOURCES = Path(__file__).resolve().parent / "programs"
PROGRAMS = BUILD / "tests/e2e/registers"


def line(marker: str, source: str = "dropped.c") -> int:
    lines = (SOURCES / source).read_text().splitlines()
    return next(i for i, text in enumerate(lines, 1) if re.search(rf"[*!] {marker}\b", text))


def at(marker: str, source: str = "dropped.c") -> str:
    return f"{source}:{line(marker, source)}"


class RegistersCase(Case):
    maxDiff = None

    def debug(self, verbs: str, command: str, *options: object, ranks: int = 1, code: int = 0) -> list[Any]:
        """The replies of the verbs that look at values."""
        program, *arguments = command.split()
        output = self.script(verbs, "--json", *NO_RERUN, *options, *job(PROGRAMS / program, *arguments, ranks=ranks),
                             code=code)
        return [reply for reply in map(json.loads, re.findall("^{.*", output, re.M))
                if reply.get("verb") in ("locals", "print", "origin", "operand", "values")]
