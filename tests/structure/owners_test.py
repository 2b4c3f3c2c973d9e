"""Rejects C++ that finds state among the children of a QObject. State has an owner, and is passed in.

usage: owners_test.py ROOT
"""
import re
import sys
import unittest
from pathlib import Path

ROOT = Path(sys.argv[1])
CHECKED = ["gdbmi", "replay", "viewer", "app"]
COMMENT = re.compile(r"//.*")
SEARCH = re.compile(r"\bfindChild(ren)?\b|QObject\s*\*[^;]*\bchildren\(\)|\bchildren\(\)[^;]*QObject\s*\*")
# These files walk the window's tree of widgets, or Qt's own objects. Each entry must be needed.
EXCEPTIONS = {
    "app/window/inspection_panels.cpp",
    "app/window/main_window.cpp",
    "app/window/main_window_bars.cpp",
    "app/window/main_window_help.cpp",
    "app/window/panel_layout.cpp",
    "app/window/window_script.cpp",
    "replay/debugger/link/agent_server.cpp",  # the sockets that a QTcpServer has queued
}


def searches_children(text):
    return SEARCH.search(COMMENT.sub("", text)) is not None


class Owners(unittest.TestCase):
    def test_rule(self):
        for line in ("gdb.findChild<Gate*>()", "qDeleteAll(findChildren<Job*>());",
                     "for (QObject* child : live.children()) {", "find_if(a.children(), [](QObject* child) {"):
            self.assertTrue(searches_children(line), line)
        for line in ("f(); // not with findChild", "for (const Value& row : table.children()) {"):
            self.assertFalse(searches_children(line), line)

    def test_sources(self):
        paths = [path for top in CHECKED for path in (ROOT / top).rglob("*") if path.suffix in (".h", ".cpp")]
        found = {str(path.relative_to(ROOT)) for path in paths if searches_children(path.read_text())}
        self.assertEqual(found, EXCEPTIONS)


unittest.main(argv=sys.argv[:1])
