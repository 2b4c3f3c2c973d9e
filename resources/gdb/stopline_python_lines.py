"""Breakpoints and steps in Python code.

The library decides where to stop, and calls one function there. Each reason to stop is a gdb breakpoint in that
function, so Stopline counts and deletes it like any other.
"""
import ast
import glob
import itertools
import os
import re
from types import CodeType
from typing import Any, Callable, Dict, Iterator, List, Optional, Set, Tuple

import gdb  # type: ignore

import stopline_breakpoints
import stopline_python
import stopline_python_control as control
from stopline_processor import thread_pointer

_REACHED = -1  # the number of the rule for steps and routes
_STEP_INTO, _STEP_OVER = 1, 2
_MOST_FOLDERS = 300
# By gdb's number: the process, and how to take the breakpoint out of its control block.
_removals: Dict[int, Tuple[int, Callable[[], None]]] = {}


def _on_deleted(point: Any) -> None:
    process, remove = _removals.pop(point.number, (0, None))
    if remove is not None and process == gdb.selected_inferior().pid:
        remove()
        control.announce_change(wake=False)


gdb.events.breakpoint_deleted.connect(_on_deleted)


def _insert(number: int, rule: Dict[str, Any], remove: Callable[[], None], temporary: bool = False) -> int:
    try:
        control.announce_change()
    except (ValueError, gdb.error):
        remove()
        raise
    stopline_breakpoints.define(number, {"ignore": 0, "message": "", **rule})
    point = gdb.Breakpoint(f"*{control.get('stopFunction'):#x}", temporary=temporary)
    point.condition = f"$_stopline_hit({number}, 0, 0)"
    _removals[point.number] = gdb.selected_inferior().pid, remove
    return int(point.number)


def _insert_reached(remove: Callable[[], None]) -> int:
    return _insert(_REACHED, {"decide": lambda: "" if control.get("reached") else None}, remove)


def step(kind: str, depth: int) -> Dict[str, int]:
    """`kind` is "into", "over" or "out". `depth` is that of the frame in which the step began, or 0."""
    frames = stopline_python.all_frames()
    current = frames[-depth] if 0 < depth <= len(frames) else stopline_python.current_frame()
    if current is None:
        raise ValueError("The thread runs no Python code.")
    kept = frames[current.level + (kind == "out"):]
    control.set_step_frames([frame.first_line for frame in reversed(kept)])
    control.put("stepThread", thread_pointer())
    control.put("stepsInLibraries", stopline_python.is_installed(current.file))
    control.put("step", _STEP_INTO if kind == "into" else _STEP_OVER)
    return {"number": _insert_reached(lambda: control.put("step", 0)), "depth": len(frames) - current.level}


def follow(event: int, calls: int, hops: List[List[int]]) -> Dict[str, int]:
    """The rank must be in the MPI call at which the route starts."""
    control.set_wanted_route(event, calls, hops)
    return {"number": _insert_reached(control.set_wanted_route)}


def _folders_of_scripts() -> List[str]:
    with open(f"/proc/{gdb.selected_inferior().pid}/cmdline", "rb") as command:
        words = [stopline_python.absolute(os.fsdecode(word)) for word in command.read().split(b"\0")[1:] if word]
    return [os.path.dirname(word) for word in words if word.endswith(".py") and os.path.isfile(word)]


def _candidates(name: str) -> Iterator[str]:
    """Files that a relative name may mean. Asking the interpreter costs more, so that comes later."""
    folders = _folders_of_scripts() + [stopline_python.absolute(".")]
    yield from (os.path.join(folder, name) for folder in folders)
    files, search_path = control.ask("source_files")
    yield from (stopline_python.absolute(file) for file in files if f"/{file}".endswith(f"/{name}"))
    yield from (stopline_python.absolute(os.path.join(folder, name)) for folder in search_path)
    for top in folders:
        yield from (os.path.join(folder, name) for folder, _, _ in itertools.islice(os.walk(top), _MOST_FOLDERS))


def _parse(path: str) -> Optional[ast.Module]:
    """None if this Python is too old for the file."""
    try:
        with open(path, "rb") as source:
            return ast.parse(source.read())
    except (OSError, SyntaxError, ValueError):
        return None


def _lines_with_code(code: CodeType) -> Set[int]:
    import dis

    lines = {line for _, line in dis.findlinestarts(code) if line}
    return lines.union(*(_lines_with_code(inner) for inner in code.co_consts if isinstance(inner, CodeType)))


def _body_line(function: Any) -> int:
    body = function.body[1:] if ast.get_docstring(function) is not None else function.body
    statements = [one for one in body if not isinstance(one, (ast.Global, ast.Nonlocal))]
    return int(statements[0].lineno if statements else function.lineno)


def _functions(tree: ast.Module) -> List[Any]:
    return [node for node in ast.walk(tree) if isinstance(node, (ast.FunctionDef, ast.AsyncFunctionDef))]


def _line_to_stop(path: str, line: int) -> int:
    """As in C, the line of a function's head means its body."""
    tree = _parse(path)
    if tree is None:
        return line
    later = [one for one in _lines_with_code(compile(tree, path, "exec")) if one >= line]
    if not later:
        raise ValueError(f"{os.path.basename(path)} has no code at or after line {line}.")
    heads = [one for one in _functions(tree) if one.lineno <= min(later) < one.body[0].lineno]
    return _line_to_stop(path, _body_line(heads[0])) if heads and _body_line(heads[0]) > min(later) else min(later)


def _find_function(name: str) -> Optional[Tuple[str, int]]:
    """NAME or CLASS.NAME, among the user's loaded modules and the files beside the script."""
    files = [stopline_python.absolute(file) for file in control.ask("source_files")[0] if file.endswith(".py")]
    files += [file for folder in _folders_of_scripts() for file in glob.glob(glob.escape(folder) + "/*.py")]
    owner, _, function = name.rpartition(".")
    found = []
    for file in dict.fromkeys(files):
        tree = None if stopline_python.is_installed(file) else _parse(file)
        scopes: List[Any] = [] if tree is None else [tree] if not owner or file.endswith(f"/{owner}.py") else [
            node for node in ast.walk(tree) if isinstance(node, ast.ClassDef) and node.name == owner]
        found += [(file, _body_line(one)) for scope in scopes for one in _functions(scope) if one.name == function]
    loaded = [one for one in found if files.count(one[0]) > 1 or os.path.dirname(one[0]) not in _folders_of_scripts()]
    if len(loaded or found) > 1:
        places = ", ".join(f"{os.path.basename(file)}:{line}" for file, line in loaded or found)
        raise ValueError(f"Several Python functions have this name. Use one of {places}.")
    return next(iter(loaded or found), None)


def _decide(index: int) -> Optional[str]:
    outcome, text = control.outcome_of_rule(index)
    if outcome == 2:
        raise gdb.GdbError(text)
    return text if outcome else None


def add(number: int, location: str, rule: Dict[str, Any], temporary: bool) -> Optional[Dict[str, Any]]:
    """None if the location is not in Python code."""
    place = re.fullmatch(r"(.*\.py|(?:.*/)?[^./]+):(\d+)", location)
    if not control.is_present():
        if place:
            raise ValueError("Python breakpoints need a job that Stopline has started, with CPython 3.9 to 3.15.")
        return None
    found = (place[1], int(place[2])) if place else \
        _find_function(location) if re.fullmatch(r"(\w+\.)?\w+", location) else None
    if found is None:
        return None
    name, line = os.path.normpath(found[0]), found[1]
    name = stopline_python.absolute(name) if name.startswith("..") else name
    path = next(filter(os.path.isfile, [name] if os.path.isabs(name) else _candidates(name)), None)
    line = _line_to_stop(path, line) if path else line
    try:
        ast.parse(rule["condition"].strip() or "0", mode="eval")
    except SyntaxError as error:
        raise ValueError(f"The condition is no Python expression: {error.msg}.") from error
    index = control.add_rule(number, line, name, rule["condition"], rule["message"])
    made = _insert(number, {**rule, "decide": lambda: _decide(index)}, lambda: control.remove_rule(index), temporary)
    return {"number": made, "file": path or name, "line": line, "pending": path is None}
