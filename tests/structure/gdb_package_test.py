"""The imports among gdb's helpers follow the order of their folders and form no cycle, also inside functions."""
import ast
import graphlib
import re
import unittest
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
TOP = ROOT / "gdbmi/gdb/python"
FOLDERS = ["seeker", "machine", "source", "frames", "expressions", "values", "stops", "patching", "python", "searches"]
MODULES = {".".join(path.relative_to(TOP).with_suffix("").parts): path.read_text()
           for path in TOP.glob("stopline_gdb/**/*.py") if path.stem != "__init__"}


def imports(text):
    found = set()
    for node in ast.walk(ast.parse(text)):
        if isinstance(node, ast.ImportFrom):
            found |= {node.module, *(f"{node.module}.{one.name}" for one in node.names)}
        elif isinstance(node, ast.Import):
            found |= {one.name for one in node.names}
    return found & MODULES.keys()


GRAPH = {name: imports(text) for name, text in MODULES.items()}


class GdbPackage(unittest.TestCase):
    def test_extraction(self):
        self.assertEqual(imports("import os\ndef f():\n from stopline_gdb.stops import steps"),
                         {"stopline_gdb.stops.steps"})

    def test_no_import_is_hidden(self):
        hidden = re.compile(r"""^\s*from \.|(__import__|import_module)\(f?["']stopline""", re.MULTILINE)
        self.assertEqual([name for name, text in MODULES.items() if hidden.search(text)], [])

    def test_no_cycle(self):
        self.assertCountEqual(graphlib.TopologicalSorter(GRAPH).static_order(), MODULES)

    def test_order_of_folders(self):
        level = {name: FOLDERS.index(name.split(".")[1]) for name in MODULES}
        self.assertEqual([(user, used) for user in GRAPH for used in GRAPH[user] if level[used] > level[user]], [])

    def test_entry_points_exist(self):
        named = re.findall(r'"(\w+\.\w+)"', (TOP / "stopline_init.py").read_text())
        self.assertIn("stops.breakpoints", named)
        self.assertEqual([name for name in named if f"stopline_gdb.{name}" not in MODULES], [])


if __name__ == "__main__":
    unittest.main()
