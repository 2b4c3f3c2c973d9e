"""Breakpoints and steps in Python code.

The library decides where to stop, and calls one function there. Each reason to stop is a gdb breakpoint in that
function, so Stopline counts and deletes it like any other.
"""
import itertools
import os
import re
from typing import Any, Callable, Dict, Iterator, List, Optional, Tuple

import gdb  # type: ignore

from stopline_gdb.machine.processor import thread_pointer
from stopline_gdb.python import control
from stopline_gdb.python import inspection
from stopline_gdb.python import quiet_loads
from stopline_gdb.stops import breakpoints

_REACHED = -1  # the number of the rule for steps and routes
_BREAKPOINT_CALL = -3
_STEP_INTO, _STEP_OVER = 1, 2
_MOST_FOLDERS = 300
_FUNCTION = re.compile(r"(\w+\.)?\w+")  # NAME, CLASS.NAME or MODULE.NAME
# By gdb's number: the process, and how to take the breakpoint out of its control block.
_removals: Dict[int, Tuple[int, Callable[[], None]]] = {}


def _on_deleted(point: Any) -> None:
    process, remove = _removals.pop(point.number, (0, None))
    if remove is not None and process == gdb.selected_inferior().pid:
        remove()
        control.announce_change(wake=False)


gdb.events.breakpoint_deleted.connect(_on_deleted)


def _break_at_lines(number: int, rule: Dict[str, Any], temporary: bool = False) -> int:
    breakpoints.define(number, {"ignore": 0, "message": "", **rule})
    point = gdb.Breakpoint(f"*{control.get('stopFunction'):#x}", temporary=temporary)
    point.condition = f"$_stopline_hit({number}, 0, 0)"
    return int(point.number)


def _insert(number: int, rule: Dict[str, Any], remove: Callable[[], None], temporary: bool = False) -> int:
    try:
        control.announce_change()
    except (ValueError, gdb.error):
        remove()
        raise
    made = _break_at_lines(number, rule, temporary)
    _removals[made] = gdb.selected_inferior().pid, remove
    return made


def _insert_reached(remove: Callable[[], None]) -> int:
    def decide() -> Optional[breakpoints.Message]:
        return breakpoints.NO_MESSAGE if control.get("reached") & control.REACHED_GOAL else None

    return _insert(_REACHED, {"decide": decide}, remove)


def _decide_breakpoint_call() -> Optional[breakpoints.Message]:
    """gdb names only the oldest breakpoint of a stop, so this one gives way to those of a rewind."""
    if control.get("reached") != control.REACHED_BREAKPOINT_CALL:
        return None
    place = f"*{control.get('stopFunction'):#x}"
    gives_way = any(point.location == place and not point.condition for point in gdb.breakpoints())
    return None if gives_way else breakpoints.NO_MESSAGE


def _read_all_symbols(point: Any) -> None:
    """Otherwise a breakpoint would miss an installed library that is loaded after it has been set."""
    if point.pending:
        gdb.execute("set auto-solib-add on")


def watch(has_mpi4py: bool) -> Optional[Dict[str, int]]:
    """Stops at breakpoint(), and returns the breakpoint for uncaught exceptions. None if no script runs."""
    if not control.is_present():
        return {"number": gdb.Breakpoint("*PyErr_Display").number} if has_mpi4py else None
    with open(f"/proc/{gdb.selected_inferior().pid}/maps", "rb") as mappings:
        if b"/libmpi" not in mappings.read():  # the script has not made its imports yet
            gdb.events.breakpoint_created.connect(_read_all_symbols)
    quiet_loads.start()
    _break_at_lines(_BREAKPOINT_CALL, {"decide": _decide_breakpoint_call})
    return {"number": gdb.Breakpoint(f"*{control.get('uncaughtFunction'):#x}").number}


def start() -> Dict[str, int]:
    """Steps to the first line of a script that has no frame yet."""
    control.put("stepThread", thread_pointer())
    control.put("step", _STEP_INTO)
    return {"number": _insert_reached(lambda: control.put("step", 0))}


def step(kind: str, depth: int) -> Dict[str, int]:
    """`kind` is "into", "over" or "out". `depth` is that of the frame in which the step began, or 0."""
    frames = inspection.all_frames()
    current = frames[-depth] if 0 < depth <= len(frames) else inspection.current_frame()
    if current is None:
        raise ValueError("The thread runs no Python code.")
    kept = frames[current.level + (kind == "out"):]
    control.set_step_frames([frame.first_line for frame in reversed(kept)])
    control.put("stepThread", thread_pointer())
    control.put("stepsInLibraries", inspection.is_installed(current.file))
    control.put("step", _STEP_INTO if kind == "into" else _STEP_OVER)
    return {"number": _insert_reached(lambda: control.put("step", 0)), "depth": len(frames) - current.level}


def follow(event: int, calls: int, hops: List[List[int]]) -> Dict[str, int]:
    """The rank must be in the MPI call at which the route starts."""
    control.set_wanted_route(event, calls, hops)
    return {"number": _insert_reached(control.set_wanted_route)}


def _folders_of_scripts() -> List[str]:
    """Those of the command line's scripts, and of its module after -m."""
    with open(f"/proc/{gdb.selected_inferior().pid}/cmdline", "rb") as command:
        words = [os.fsdecode(word) for word in command.read().split(b"\0")[1:]]
    modules = [name.replace(".", "/") for option, name in zip(words, words[1:]) if option == "-m"]
    files = [word for word in words if word.endswith(".py")]
    files += [module + suffix for module in modules for suffix in (".py", "/__main__.py")]
    return [os.path.dirname(file) for file in map(inspection.absolute, files) if os.path.isfile(file)]


def _candidates(name: str) -> Iterator[str]:
    """Files that a relative name may mean. Asking for the interpreter's modules costs more, so that comes later."""
    folders = _folders_of_scripts()
    yield from (os.path.join(folder, name) for folder in folders)
    folders += inspection.directories()
    yield from (os.path.join(folder, name) for folder in folders)
    files, search_path = control.ask("source_files")
    yield from (inspection.absolute(file) for file in files if f"/{file}".endswith(f"/{name}"))
    yield from (inspection.absolute(os.path.join(folder, name)) for folder in search_path)
    for top in folders:
        yield from (os.path.join(folder, name) for folder, _, _ in itertools.islice(os.walk(top), _MOST_FOLDERS))


def _line_to_stop(path: str, line: int) -> int:
    try:
        found: Optional[int] = control.ask_source("line_to_stop", path, line)
    except (OSError, SyntaxError, ValueError):
        return line
    if found is None:
        raise ValueError(f"{os.path.basename(path)} has no code at or after line {line}.")
    return found


def _definitions(file: str, name: str) -> List[Tuple[str, int]]:
    owner, _, function = name.rpartition(".")
    try:
        lines = control.ask_source("function_lines", file, "" if file.endswith(f"/{owner}.py") else owner, function)
    except (OSError, SyntaxError, ValueError):
        return []
    return [(file, line) for line in lines]


def _find_function(files: List[str], name: str) -> List[Tuple[str, int]]:
    return [place for file in dict.fromkeys(files) if file.endswith(".py") and not inspection.is_installed(file)
            for place in _definitions(file, name)]


def _decide(index: int) -> Optional[breakpoints.Message]:
    outcome, text = control.outcome_of_rule(index)
    if outcome == 2:
        raise gdb.GdbError(text)
    return breakpoints.Message(text, {}) if outcome else None


def _add_rule(number: int, name: str, line: int, rule: Dict[str, Any], temporary: bool = False) -> int:
    try:
        control.ask_source("check_expression", rule["condition"])
    except SyntaxError as error:
        raise ValueError(f"The condition is no Python expression: {error.msg}.") from error
    index = control.add_rule(number, line, name, rule["condition"], rule["message"])

    def decide() -> Optional[breakpoints.Message]:
        """The logpoint of a function that is not known yet can also be hit in a library."""
        in_library = line == control.FUNCTION_RULE and gdb.newest_frame().pc() != control.get("stopFunction")
        return breakpoints._decide(rule, 0, 0) if in_library else _decide(index)

    return _insert(number, {**rule, "decide": decide}, lambda: control.remove_rule(index), temporary)


def add_function(number: int, name: str, rule: Dict[str, Any]) -> Dict[str, Any]:
    """For a function that no known file has."""
    if not _FUNCTION.fullmatch(name) or not control.is_present():
        raise ValueError("This is not the name of a Python function.")
    return {"number": _add_rule(number, name, control.FUNCTION_RULE, rule), "pending": True}


def _add_known_function(number: int, name: str, rule: Dict[str, Any], temporary: bool) -> Optional[Dict[str, Any]]:
    """Looks in the user's loaded modules, and then in the files beside the script."""
    found = _find_function([inspection.absolute(file) for file in control.ask("source_files")[0]], name)
    if len(found) > 1:
        places = ", ".join(f"{os.path.basename(file)}:{line}" for file, line in found)
        raise ValueError(f"Several Python functions have this name. Use one of {places}.")
    if found:
        return _add_line(number, *found[0], rule, temporary)
    found = _find_function([os.path.join(folder, file) for folder in _folders_of_scripts()
                            for file in sorted(os.listdir(folder))], name)
    if not found:
        return None
    # The script may import the function from another file, so the library goes by the name.
    return {"number": _add_rule(number, name, control.FUNCTION_RULE, rule, temporary), "file": found[0][0],
            "line": found[0][1]}


def _add_line(number: int, name: str, line: int, rule: Dict[str, Any], temporary: bool) -> Dict[str, Any]:
    name = os.path.normpath(name)
    name = inspection.absolute(name) if name.startswith("..") else name
    path = next(filter(os.path.isfile, [name] if os.path.isabs(name) else _candidates(name)), None)
    line = _line_to_stop(path, line) if path else line
    return {"number": _add_rule(number, name, line, rule, temporary), "file": path or name, "line": line,
            "pending": path is None}


def add(number: int, location: str, rule: Dict[str, Any], temporary: bool) -> Optional[Dict[str, Any]]:
    """None if the location is not in Python code."""
    place = re.fullmatch(r"(.*\.py|(?:.*/)?[^./]+):(\d+)", location)
    raised = re.fullmatch(r"raise ([\w.]+)", location)
    if not control.is_present():
        if place or raised:
            raise ValueError("Python breakpoints need a job that Stopline has started, with CPython 3.9 to 3.15.")
        return None
    if raised:
        return {"number": _add_rule(number, raised[1], control.RAISE_RULE, rule, temporary)}
    if place:
        return _add_line(number, place[1], int(place[2]), rule, temporary)
    return _add_known_function(number, location, rule, temporary) if _FUNCTION.fullmatch(location) else None
