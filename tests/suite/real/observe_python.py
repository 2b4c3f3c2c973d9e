"""As observe_gdb.py, for the Python script in its arguments. It also counts the lines and branches, as gcov does."""
import ast
import functools
import inspect
import json
import numbers
import os
import re
import runpy
import sys
from collections import Counter, defaultdict
from pathlib import Path

exchange = Path(os.environ["WITNESS_TASKS"])
tasks = json.loads(exchange.read_text())
tasks_at = defaultdict(list)
for one in tasks:
    one["visits"] = {"0": []}
    tasks_at[one["file"], one["line"]].append(one)
counts, arcs, calls, functions = Counter(), Counter(), Counter(), {}
global_writes = defaultdict(list)


@functools.cache
def stores_in(file):
    """By the last line of a statement or of a loop's head: its first line, its names, and whether it computes."""
    stores = {}
    for node in ast.walk(ast.parse(Path(file).read_text())):
        if isinstance(node, (ast.Assign, ast.AugAssign, ast.For)):
            targets = node.targets if isinstance(node, ast.Assign) else [node.target]
            names = [name.id for target in targets for name in ast.walk(target)
                     if isinstance(name, ast.Name) and isinstance(name.ctx, ast.Store)]
            computes = isinstance(node, ast.AugAssign) or isinstance(getattr(node, "value", None), ast.BinOp)
            stores[node.lineno] = node, names, computes
    return stores


def evaluate(text, frame):
    try:
        for dot in re.finditer(r"\.(\w+)", text):  # a property is a call, which gdb must not make either
            found = inspect.getattr_static(eval(text[:dot.start()], frame.f_globals, frame.f_locals), dot[1])
            if isinstance(found, property) or inspect.isgetsetdescriptor(found):
                return None
        value = None if "(" in text else eval(text, frame.f_globals, frame.f_locals)
    except Exception:
        return None
    if isinstance(value, bool) or not isinstance(value, numbers.Real):
        return None
    return int(value) if isinstance(value, numbers.Integral) else float(value)


class Call:
    def __init__(self, frame):
        self.file, self.line, self.store, self.open_targets = frame.f_code.co_filename, 0, None, []
        calls[frame.f_code] += 1
        self.number = calls[frame.f_code]
        self.is_module = frame.f_locals is frame.f_globals
        self.writes = global_writes if self.is_module else defaultdict(list)

    def __call__(self, frame, event, _):
        if event in ("line", "return"):
            line = frame.f_lineno if event == "line" else 0
            self.complete(frame, line)
            if "mpi4py.MPI" in sys.modules:
                arcs[self.file, self.line, line] += 1
                if line:
                    self.visit(frame, line)
            self.line, self.store = line, self.store or stores_in(self.file).get(line)
        return self

    def complete(self, frame, line):
        """Notes the results of a statement that control has left."""
        if self.store is None:
            return
        node, names, computes = self.store
        is_loop = isinstance(node, ast.For)
        if not is_loop and node.lineno <= line <= node.end_lineno:
            return
        self.store = None
        for visit, target in self.open_targets:
            visit["assigned"] = evaluate(target, frame)
        self.open_targets = []
        for name in names if tasks and (not is_loop or line == node.body[0].lineno) else ():
            value, writes = frame.f_locals.get(name), self.writes[self.file, name]
            # A dictionary skips the write of the object that it has.
            if not (self.is_module and writes and writes[-1][0] is value):
                writes.append((value, {"number": evaluate(name, frame), "lines": [[Path(self.file).name, node.lineno]],
                                       "by_mpi": False, "computes": computes}))

    def visit(self, frame, line):
        counts[self.file, line] += 1
        functions[self.file, line] = frame.f_code
        for task in tasks_at.get((self.file, line), ()):
            visits = task["visits"]["0"]
            if len(visits) < task["most"]:
                visits.append({"call": self.number, "numbers": {one: evaluate(one, frame) for one in task["operands"]}})
                self.open_targets += [(visits[-1], task["target"])] * bool(task["target"])
                if len(visits) == task["visit"]:
                    self.note_writes(frame, task)

    def note_writes(self, frame, task):
        task["cells"] = {}
        for name in task["operands"]:
            writes = (self.writes if name in frame.f_locals else global_writes).get((self.file, name))
            if writes:
                task["cells"][name] = [write for _, write in writes]


def trace(frame, *_):
    code = frame.f_code
    is_own = code.co_filename.startswith(os.environ["WITNESS_SOURCES"])
    return Call(frame) if is_own and (code.co_name == "<module>" or not code.co_name.startswith("<")) else None


del sys.argv[0]
sys.path[0] = str(Path(sys.argv[0]).resolve().parent)
sys.settrace(trace)
try:
    runpy.run_path(os.path.abspath(sys.argv[0]), run_name="__main__")
finally:
    sys.settrace(None)
    lines = [{"file": file, "line": line, "count": count, "function": functions[file, line].co_name,
              "calls": calls[functions[file, line]],
              "branches": [times for (other, start, _), times in arcs.items() if (other, start) == (file, line)]}
             for (file, line), count in counts.items()]
    exchange.write_text(json.dumps(tasks or lines))
