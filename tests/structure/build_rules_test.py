"""No two of the generated build rules write the same file. Ninja checks only declared outputs, and so misses the
module files of Fortran.

usage: build_rules_test.py BUILD
"""
import re
import shlex
import sys
import unittest
from collections import Counter
from itertools import groupby
from pathlib import Path

FORTRAN_SOURCE = re.compile(r"\.(f|for|ftn|f\d\d)$", re.I)


def written_by(command):
    """The files and module folders. gfortran also reads modules from its working directory."""
    folder = Path()
    for _, part in groupby(shlex.split(re.sub(r" -J(?=\S)", " -J ", command)), lambda word: word == "&&"):
        words = list(part)
        if words[0] == "cd":
            folder = Path(words[1])
        elif "-o" in words:
            yield folder / words[words.index("-o") + 1]
            if any(map(FORTRAN_SOURCE.search, words)):
                modules = words[words.index("-J") + 1] if "-J" in words else "."
                yield from {folder / "*.mod", folder / modules / "*.mod"}


def writers(commands):
    return Counter(str(path) for command in commands for path in written_by(command))


class Tests(unittest.TestCase):
    def test_rule(self):
        found = writers(["cd /b && mpif90 -o one s.f90", "cd /b && mpif90 -o two s.F90", "cd /c && cc -o /b/two s.c",
                         "cd /d && mpif90 -J/b -o three s.f"])
        self.assertEqual(found, {"/b/*.mod": 3, "/d/*.mod": 1, "/b/one": 1, "/b/two": 2, "/d/three": 1})

    def test_build(self):
        found = writers(re.findall("^  COMMAND = (.*)", Path(sys.argv[1], "build.ninja").read_text(), re.M))
        self.assertEqual([path for path, count in found.items() if count > 1], [])
        self.assertGreater(sum(path.endswith("*.mod") for path in found), 50)


unittest.main(argv=sys.argv[:1])
