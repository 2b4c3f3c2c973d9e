"""The pages about the design name only classes, functions and files that exist."""
import re
import unittest
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
DOCS = ROOT / "resources/docs"
FOLDERS = ("app", "gdbmi", "replay", "tracelib", "viewer", "tests/gui", "tests/bench", "tests/suite")
FILES = [path for folder in FOLDERS for path in (ROOT / folder).rglob("*")
         if path.suffix in (".h", ".cpp", ".py", ".def", ".S", ".inc", ".txt")]


def names(text):
    """The mixed-case identifiers and the file names in inline code."""
    code = " ".join(re.findall(r"`([^`]+)`", re.sub(r"(?s)```.*?```", "", text)))
    return set(re.findall(r"\b\w+\.(?:h|cpp|py|def)\b|\b(?:[a-z]+[A-Z]|[A-Z][a-z])\w*", code))


class DocumentedNames(unittest.TestCase):
    def test_extraction(self):
        self.assertEqual(names("`Job::setOut()` in `app/job.h`, `run`, Prose"), {"Job", "setOut", "job.h"})

    def test_names_exist(self):
        known = {path.name for path in FILES} | {"CMakeLists"}
        for path in FILES:
            known.update(re.findall(r"\w+", re.sub(r"//.*", "", path.read_text())))
        pages = [DOCS / "architecture.md", *DOCS.glob("internals/*.md")]
        self.assertEqual([f"{page.name}: {name}" for page in pages for name in names(page.read_text()) - known], [])


if __name__ == "__main__":
    unittest.main()
