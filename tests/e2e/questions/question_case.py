"""What the tests of the questions share."""
import json
import re
import subprocess
import sys
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[1] / "checkpoints"))
from checkpoint_case import BUILD, NO_RERUN, Case, job  # noqa: E402, F401

SOURCES = Path(__file__).resolve().parent / "programs"
EXITED = "run; wait exited; "
OFTEN = ("--checkpoint-interval", "8events")
THREADS = ("env", "OMP_NUM_THREADS=4", "OMP_WAIT_POLICY=passive")


def number(marker, source="cells.c"):
    lines = (SOURCES / source).read_text().splitlines()
    return next(i for i, text in enumerate(lines, 1) if re.search(rf"[*!#] {marker}\b", text))


def at(marker, source="cells.c"):
    return f"{source}:{number(marker, source)}"


def counts(reply, group=0):
    return {line["line"]: line["counts"][group] for line in reply["data"]["lines"]}


def rows(reply):
    return {row["visit"]: row.get("value") for row in reply["data"]["visits"][0]["values"]}


def writes(reply, index=0):
    return [(row["value"], row["location"]["line"], row["step"]) for row in reply["data"]["writes"][index]["rows"]]


class QuestionCase(Case):
    maxDiff = None

    def tool(self, *command):
        return subprocess.run(list(map(str, command)), cwd=self.folder, check=True, timeout=120, text=True,
                              stdout=subprocess.PIPE).stdout

    def build(self, *flags, source="cells.c"):
        self.tool("mpicc" if source.endswith(".c") else "mpifort", "-g", *flags, SOURCES / source, "-o", "app")

    def ask(self, verbs, *arguments):
        output = self.script(verbs, "--json", "--debug-log", "log", *NO_RERUN, *arguments)
        return [reply for reply in map(json.loads, re.findall("^{.*", output, re.M))
                if reply["verb"] in ("values", "counts", "why", "writes", "walk")]
