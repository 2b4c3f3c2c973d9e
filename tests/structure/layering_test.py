"""Rejects includes that go against the dependencies declared in CMake, or that do not start at the repository root.

usage: layering_test.py ROOT COMPONENTS_FILE
"""
import re
import sys
import unittest
from pathlib import Path

ROOT = Path(sys.argv[1])
ROWS = [line.split() for line in Path(sys.argv[2]).read_text().splitlines() if line]
FOLDER = {row[0]: row[1] for row in ROWS}
USES = {row[1]: [FOLDER[name] for name in row[2:] if name in FOLDER] for row in ROWS}
TOP_LEVEL = ["tracelib", "gdbmi", "replay", "viewer", "app"]
SESSION_OWNERS = ["app/main.cpp", "app/window/window_main.cpp"]


def reachable(folder):
    return {folder}.union(*map(reachable, USES[folder]))


def component(path):
    """The declared folder that builds the file: its own, or the one that groups it."""
    return next((str(folder) for folder in path.parents if str(folder) in USES), None)


def allowed(source, header):
    source, header = Path(source), Path(header)
    if header.parts[0] not in TOP_LEVEL or ".." in header.parts:
        return False
    if TOP_LEVEL.index(header.parts[0]) > TOP_LEVEL.index(source.parts[0]):
        return False
    if source.parts[0] == "app" and header.parts[:2] == ("replay", "session") and header.parts[2] != "api":
        return str(source) in SESSION_OWNERS and header.name == "session.h"
    # Outside replay/, a folder declares just its dependencies within its own top-level folder.
    declared = component(source) and source.parts[0] in ("replay", header.parts[0])
    return not declared or component(header) in reachable(component(source))


class Layering(unittest.TestCase):
    def test_rule(self):
        self.assertTrue(allowed("replay/session/a.cpp", "replay/timeline/b.h"))
        for header in ("replay/session/b.h", "gdbmi/gdb/b.h", "app/cli/b.h", "b.h", "../races/b.h"):
            self.assertFalse(allowed("replay/timeline/a.cpp", header), header)

    def test_front_ends_see_only_the_interfaces(self):
        self.assertTrue(allowed("app/panels/a.cpp", "replay/session/api/b.h"))
        self.assertTrue(allowed("app/main.cpp", "replay/session/session.h"))
        for header in ("replay/session/session.h", "replay/session/stops/b.h"):
            self.assertFalse(allowed("app/panels/a.cpp", header), header)

    def test_every_replay_folder_is_a_component(self):
        sources = [path.relative_to(ROOT) for path in ROOT.glob("replay/**/*.cpp")]
        self.assertEqual([path for path in sources if not component(path)], [])

    def test_includes(self):
        sources = [path for top in TOP_LEVEL for path in (ROOT / top).rglob("*") if path.suffix in (".h", ".cpp")]
        self.assertTrue(sources)
        wrong = [f"{path.relative_to(ROOT)} includes {header}" for path in sources
                 for header in re.findall(r'^#include "([^"]+\.(?:h|def))"', path.read_text(), re.MULTILINE)
                 if not allowed(path.relative_to(ROOT), header)]
        self.assertFalse(wrong, "\n" + "\n".join(wrong))

    def test_lint_exemptions_name_existing_files(self):
        names = (ROOT / ".ci/lint-exempt.txt").read_text().splitlines()
        self.assertEqual([name for name in names if not name.startswith("#") and not (ROOT / name).exists()], [])


unittest.main(argv=sys.argv[:1])
