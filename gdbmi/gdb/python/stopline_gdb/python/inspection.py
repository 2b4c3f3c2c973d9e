"""Python frames and values. The rank's interpreter reads them, see python/rank.py.

A `frame` is an index among the frames that are shown.
"""
import contextlib
import functools
import itertools
import os
import re
from typing import Any, Dict, List, NamedTuple, Optional, Tuple

import gdb  # type: ignore

from stopline_gdb.machine.processor import thread_pointer
from stopline_gdb.python import control
from stopline_gdb.python import extension

_MOST_FRAMES = 256
_MOST_READS = 24
_INSTALLED = re.compile(r"^/usr/lib/|/(site|dist)-packages/|/lib(64)?/python3")
_HIDDEN = re.compile(r"^<|/mpi4py/(run|__main__)\.py$")


class Frame(NamedTuple):
    function: str
    file: str
    line: int
    first_line: int
    level: int  # in the interpreter's stack, from the innermost frame


class _Kept(NamedTuple):
    thread: int
    depth: int  # from the outermost frame
    function: str
    text: str
    path: List[int]
    state: Any


# All frames and the exception at this stop, by process and thread.
_stacks: Dict[Tuple[int, ...], Tuple[List[Frame], str]] = {}
_kept: Dict[str, _Kept] = {}
_handles = itertools.count(1)
# The arrays of the viewer, latest last: expression, address, shape and strides.
_viewed: List[Tuple[str, int, List[int], List[int]]] = []

gdb.events.cont.connect(lambda _event: _stacks.clear())


def is_installed(path: str) -> bool:
    """As isInstalledPath() in the library."""
    return bool(_INSTALLED.search(path))


@functools.lru_cache(maxsize=None)
def _start_directory(_process: int) -> str:
    return os.fsdecode(control.ask("start_directory"))


def directories() -> List[str]:
    """That of the process's start, and the current one."""
    process = gdb.selected_inferior().pid
    current = os.readlink(f"/proc/{process}/cwd")
    with open(f"/proc/{process}/environ", "rb") as environment:  # which is that of the start
        if os.fsencode("PWD=" + current) in environment.read().split(b"\0"):
            return [current]
    try:
        return list(dict.fromkeys([_start_directory(process) or current, current]))
    except ValueError:  # the rank cannot be copied
        return [current]


def absolute(path: str) -> str:
    """As FrameReader::fileOf() in the library."""
    places = [path] if os.path.isabs(path) else [os.path.join(folder, path) for folder in directories()]
    return os.path.normpath(next(filter(os.path.exists, places), places[0]))


def _read_stack() -> Tuple[List[Frame], str]:
    key = tuple(gdb.selected_thread().ptid)
    if key not in _stacks:
        frames, exception = control.ask("stack", control.get("uncaught"))
        _stacks[key] = [Frame(function, file if file.startswith("<") else absolute(file), line, first_line, level)
                        for level, (function, file, line, first_line) in enumerate(frames)], exception
    return _stacks[key]


def all_frames() -> List[Frame]:
    return _read_stack()[0]


def _shown_frames() -> List[Frame]:
    return [frame for frame in all_frames() if not _HIDDEN.search(frame.file)][:_MOST_FRAMES]


def current_frame() -> Optional[Frame]:
    """The frame that has stopped at a line, or else the innermost one of the user."""
    frames = _shown_frames()
    at_line = control.get("atLine") == thread_pointer()
    return next(iter([frame for frame in frames if at_line or not is_installed(frame.file)] + frames), None)


def _level(frame: int) -> int:
    frames = _shown_frames()
    if frame >= len(frames):
        raise ValueError("The Python frame no longer exists.")
    return frames[frame].level


def stack() -> Dict[str, Any]:
    if not control.is_present():
        return extension.stack()
    reply: Dict[str, Any] = {"route": control.route()} if control.get("atLine") else {}
    if control.get("reached") & control.REACHED_BREAKPOINT_CALL:
        reply["detail"] = "breakpoint()"
    try:
        current = current_frame()
    except (ValueError, gdb.error) as error:
        return reply if "has ended" in str(error) else {**reply, "problem": str(error)}
    if _read_stack()[1]:
        reply["detail"] = _read_stack()[1]
    return {**reply, "frames": [{"function": frame.function, "file": frame.file, "line": frame.line,
                                 "library": current is not None and frame.level < current.level}
                                for frame in _shown_frames()]}


def handled_exception(_frame: int) -> Dict[str, Any]:
    """It has only the user's frames, innermost first, and none if the thread handles no exception."""
    _require_control()
    text, frames = control.ask("handled_exception")
    return {"text": text, "frames": [{"function": function, "file": absolute(file), "line": line}
                                     for function, file, line in frames
                                     if not _HIDDEN.search(file) and not is_installed(file)]}


def _rows(function: str, frame: int) -> List[Any]:
    try:
        return list(control.ask(function, _level(frame), True))
    except ValueError:  # one of the program's __repr__ methods cannot run in a copy
        return list(control.ask(function, _level(frame), False))


def variables(frame: int) -> List[Any]:
    return _rows("variables", frame) if control.is_present() else extension.variables(frame)


def global_variables(frame: int) -> List[Any]:
    _require_control()
    return _rows("global_variables", frame)


def evaluate(frame: int, text: str) -> str:
    if not control.is_present():
        return extension.lookup(frame, text)
    return str(control.ask("evaluate", _level(frame), text))


def assign(frame: int, text: str) -> str:
    """Returns the new value. Stopline logs only a successful assignment, so reading it back must not fail."""
    _require_control()
    target = control.assign(_level(frame), text)
    try:
        return evaluate(frame, target)
    except ValueError as error:
        return f"<assigned; reading it gives {error}>"


def _require_control() -> None:
    if not control.is_present():
        raise ValueError("This needs a job that Stopline has started, with CPython 3.9 to 3.15.")


def _keep(handle: str, kept: _Kept) -> List[Any]:
    _kept[handle] = kept
    return [*kept.state[0], handle]


def open_value(frame: int, text: str) -> List[Any]:
    _require_control()
    level = _level(frame)
    return _keep(f"python {next(_handles)}", _Kept(gdb.selected_thread().num, len(all_frames()) - level,
                                                   all_frames()[level].function, text, [],
                                                   control.ask("whole", level, text)))


def _place(kept: _Kept) -> Optional[Tuple[int, str, List[int]]]:
    level = len(all_frames()) - kept.depth
    exists = kept.thread == gdb.selected_thread().num and level >= 0 and all_frames()[level].function == kept.function
    return (level, kept.text, kept.path) if exists else None


def parts(handle: str, first: int, end: int) -> List[Any]:
    place = _place(_kept[handle]) if handle in _kept else None
    if place is None:
        raise ValueError("The value's frame has returned.")
    return [_keep(f"{handle}.{index}", _kept[handle]._replace(path=place[2] + [index], state=state))
            for index, state in enumerate(control.ask("parts", *place, first, end), first)]


def _forget_parts(handle: str) -> None:
    for other in [other for other in _kept if other.startswith(handle + ".")]:
        del _kept[other]


def close(handle: str) -> None:
    _kept.pop(handle, None)
    _forget_parts(handle)


def changes() -> List[Dict[str, Any]]:
    """Of the open values, since the last time."""
    places = {handle: place for handle, kept in _kept.items() if (place := _place(kept))}
    states = dict(zip(places, control.ask("states", list(places.values())))) if places else {}
    found = []
    for handle in list(_kept):
        old, new = _kept[handle].state if handle in _kept else None, states.get(handle)
        if old is None:
            continue
        if new is None:
            found.append({"handle": handle, "gone": True})
            continue
        (_, kind, value, count), names = new
        reshaped = (kind, count, names) != (old[0][1], old[0][3], old[1])
        if reshaped:
            _forget_parts(handle)
        if reshaped or value != old[0][2]:
            found.append({"handle": handle, "value": value, "type": kind, "parts": count, "reshaped": reshaped})
        _kept[handle] = _kept[handle]._replace(state=new)
    return found


def _check_memory(text: str, address: int, data: bytes) -> None:
    """A cached property, for one, makes its array only in the copy."""
    try:
        if not data or control.read(address, len(data)) == data:
            return
    except gdb.error:
        pass
    raise ValueError(f"{text} is computed, so it is not in the rank's memory.")


def describe(frame: int, text: str) -> Dict[str, Any]:
    """As arrays.describe()."""
    from stopline_gdb.expressions.slices import Axis
    from stopline_gdb.values.arrays import local_process

    _require_control()
    address, shape, strides, kind, size, label, first = control.ask("array", _level(frame), text)
    _check_memory(text, address, first)
    _viewed[:] = _viewed[-15:] + [(text, address, shape, strides)]
    axes = [Axis(0, length, 1, stride, False) for length, stride in zip(shape, strides)]
    if kind == "complex":
        kind, size = "real", size // 2
        axes.append(Axis(0, 2, 1, size, False))
    return {"blocks": [address], "axes": [axis._asdict() for axis in reversed(axes)], "element": kind, "size": size,
            "type": label, "fortran": False, **local_process()}


def _viewed_element(address: int) -> str:
    """The viewer names an element by its address, which can differ in a replay."""
    from stopline_gdb.python.rank import index_at

    for text, start, shape, strides in reversed(_viewed):
        index = index_at(address - start, shape, strides, 1)
        if index is not None:
            return f"{text}{index}" if re.fullmatch(r"[\w.]+", text) else f"({text}){index}"
    raise ValueError("The address is in no array that has been viewed. Name the element, as in u[3].")


def cell(frame: int, text: str) -> Dict[str, Any]:
    """As origin.cell_of(), and whether the number is in an array. With "&", a float gives its reference too."""
    _require_control()
    number = None if text.startswith("&") else control.ask("element", _level(frame), text)
    if number is None:
        address, data, shown = control.ask_reference(_level(frame), text.lstrip("&"))
        _check_memory(text, address, data)
        return {"text": text, "address": address, "bytes": (data + shown.encode()).hex(), "kind": "object",
                "inArray": False}
    address, data, kind, in_array = number
    _check_memory(text, address, data)
    return {"text": text, "address": address, "bytes": data.hex(), "kind": kind, "inArray": in_array}


def locate(frame: int, text: str) -> Dict[str, Any]:
    """The cell, and the arguments with which calls.evaluate() finds it in a replay."""
    from stopline_gdb.stops.breakpoints import PLAIN_MEMORY

    plain = PLAIN_MEMORY.fullmatch(text)
    text = _viewed_element(int(plain[3], 16)) if plain else text
    return {**cell(frame, text), "inReplay": [text, ["python", frame]]}


def watched_memory(frame: int, text: str) -> Dict[str, Any]:
    """As breakpoints.locate()."""
    from stopline_gdb.stops import breakpoints

    if breakpoints.PLAIN_MEMORY.fullmatch(text):
        return breakpoints.locate(text)
    found = cell(frame, text)
    size = len(found["bytes"]) // 2
    if not found["inArray"] or size > 8:
        raise ValueError("In Python, only a real or integer element of a NumPy array can be watched.")
    kind = {4: "float", 8: "double"} if found["kind"] == "real" else {1: "char", 2: "short", 4: "int", 8: "long"}
    sign = "unsigned " if found["kind"] == "unsigned" else ""
    return {"memory": f"*({sign}{kind[size]}*){found['address']:#x}", "bytes": size, "address": found["address"],
            "local": False}


def _statement(path: str, line: int) -> str:
    try:
        return str(control.ask_source("statement", path, line))
    except (OSError, SyntaxError, ValueError):
        return ""


def explain(_frame: int, path: str, line: int, cells: List[Optional[List[int]]]) -> Dict[str, Any]:
    """As origin.explain()."""
    found = control.ask("names", [one[0] for one in cells if one and one[2]])
    kinds = {"i": "signed", "u": "unsigned", "b": "unsigned"}
    names: List[Dict[str, str]] = []
    for one in cells:
        if one and one[0] in found:
            names.append({"text": found[one[0]][0], "kind": kinds.get(found[one[0]][1], "real")})
        else:  # the first cell is the one that is assigned
            names.append({"guess": "an intermediate value"} if names and one and one[2] else {})
    return {"statement": _statement(path, line), "names": names}


def explain_object(frame: int, path: str, line: int, _cells: Any) -> Dict[str, Any]:
    """The statement that has stored a reference, and the cells of the variables that it reads."""
    found: Dict[str, Any] = {}
    for texts in control.ask_source("reads", path, line)[:_MOST_READS]:
        for text in texts:  # a method or a slice stands for its object
            with contextlib.suppress(ValueError):
                found[text] = found.get(text) or cell(frame, text)
                break
    return {"statement": _statement(path, line), "reads": list(found.values())}


def _listing(finder: str, path: str, line: int, name: str, current: int = 0) -> str:
    try:
        lines = control.ask_source(finder, path, line, name)
    except (OSError, SyntaxError) as error:
        raise ValueError(f"{path} cannot be listed: {error}") from error
    return "\n".join(f"{'>' if number == current else ' '}{number:4}  {text}" for number, text in lines)


def console(frame: int, command: str) -> Optional[str]:
    """None for a command that gdb has to answer."""
    if not control.is_present():
        return None
    if command.split() == ["info", "args"]:
        return "\n".join(f"{row[0]} = {row[2]}" for row in variables(frame) if row[4]) or "No arguments."
    if command.strip() == "list":
        here = all_frames()[_level(frame)]
        return _listing("scope_lines", here.file, here.line, here.function, here.line)
    if listed := re.fullmatch(r"\s*list\s+([^\W\d][\w.]*)", command):
        path, line, name = control.ask("definition", _level(frame), listed[1])
        return _listing("definition_lines", absolute(path), line, name)
    if formatted := re.fullmatch(r"\s*printf\s+([^$]+)", command):
        return str(control.ask("printf", _level(frame), formatted[1]))
    known = re.fullmatch(r"\s*(?:(?:p|print|output)\s*/([xotd])|ptype|whatis)\s+([^$]+)", command)
    return control.ask("console", _level(frame), known[1] or "", known[2]) if known else None


def counterpart(frame: int, helper: str, arguments: List[Any]) -> Any:
    """Does the work of a helper for compiled code."""
    known: Dict[str, Any] = {"arrays.describe": describe, "breakpoints.locate": watched_memory,
                             "console.answer": console, "origin.explain": explain, "origin.locate": locate,
                             "origin.explain_object": explain_object, "python.handled_exception": handled_exception}
    if helper not in known:
        raise ValueError("This does not work in a Python frame.")
    return known[helper](frame, *arguments)
