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
RECEIVES_NOT_CHECKED = "stopline: not checked: loads and stores in the buffers of pending receives (see --deep).\n"


def findings_in(text):
    """The lines of the findings, each beginning with its line number."""
    return re.findall(r"^\S*?(\d+: (?:error|warning|note): .*)", text, re.MULTILINE)


class CheckCase(Case):
    maxDiff = None

    def check(self, program, ranks, *arguments, options=(), code=1):
        self.text = self.call(self.stopline, "check", "--timeout", 60, *options, "--launcher", MPICH or "mpirun",
                              "-n", ranks, BUILT / program, *arguments, code=code)
        return findings_in(self.text)


class MarkedCase(CheckCase):
    """For programs whose lines have a one-word comment. That word replaces the file and line in the output."""
    sources = HERE / "programs"
    stacks = False

    def program_of(self, source):
        self.source = source
        lines = (self.sources / source).read_text().splitlines()
        self.marks = {number: found[1] for number, line in enumerate(lines, 1)
                      if (found := re.search(r"\S +(?:/\*|!|#) (\w+)(?: \*/)?$", line))}
        return BUILT / Path(source).stem

    def with_marks(self, text):
        return re.sub(rf"[\w/.-]*{re.escape(self.source)}:(\d+)",
                      lambda place: self.marks.get(int(place[1]), place[0]), text)

    def marked(self, text):
        """The lines of the findings, without their lists of ranks."""
        text = text.replace("\0", "")  # Open MPI 5's launcher ends its messages with one
        text = re.sub(r" \(ranks? [^()]*\) \[", " [", self.with_marks(text))
        frames = r"|(?<=    )#\d+ .*" if self.stacks else ""
        return re.findall(rf"^[\d ]*(\S+: (?:error|warning|note): .*{frames})", text, re.MULTILINE)

    def run_marked(self, source, *arguments, ranks=2, program=None, **how):
        built = self.program_of(source)
        command = ("/usr/bin/python3", self.sources / source) if source.endswith(".py") else (program or built,)
        self.check(command[0], ranks, *command[1:], *arguments, **how)
        return self.marked(self.text)
