"""Python frames and variables of core files and attached ranks, read with CPython's own gdb extension."""
import functools
import itertools
import os
from typing import Any, Dict, Iterator, List, Optional, Tuple

import gdb  # type: ignore

from stopline_gdb.machine.processor import argument

_MAX_FRAMES = 256
_MAX_VALUE = 1024


@functools.lru_cache(maxsize=None)
def _extension() -> Dict[str, Any]:
    for objfile in gdb.objfiles():
        path = os.path.realpath(objfile.filename)
        if not os.path.basename(path).startswith(("python", "libpython")):
            continue
        for script in filter(os.path.exists, (f"/usr/share/gdb/auto-load{path}-gdb.py", f"{path}-gdb.py",
                                              f"/usr/lib/debug{path}-gdb.py")):
            build = objfile.build_id or ""
            symbols = f"/usr/lib/debug/.build-id/{build[:2]}/{build[2:]}.debug"
            if os.path.exists(symbols):
                objfile.add_separate_debug_file(symbols)
            names: Dict[str, Any] = {"__name__": "libpython"}
            with open(script, encoding="utf-8") as source:
                exec(compile(source.read(), script, "exec"), names)
            return names
    raise ValueError("The interpreter's gdb extension is not installed.")


def _cast(value: Any, name: str) -> Any:
    return value.cast(gdb.lookup_type(name).pointer())


def _exception() -> Optional[Any]:
    """The second argument of PyErr_Display, where Stopline stops for an uncaught exception."""
    frame = gdb.newest_frame()
    if frame.pc() != int(gdb.parse_and_eval("&PyErr_Display")):
        return None
    return _cast(gdb.Value(argument(1)), "PyBaseExceptionObject")


def _walk() -> Iterator[Tuple[Any, int]]:
    """Frames with their lines, innermost first."""
    python = _extension()
    exception = _exception()
    if exception is not None:
        entries, entry = [], _cast(exception["traceback"], "PyTracebackObject")
        while entry:
            frame = python["PyFrameObjectPtr"](entry["tb_frame"])
            line = int(entry["tb_lineno"])
            entries.append((getattr(frame, "_frame", frame), line if line > 0 else frame.current_line_num()))
            entry = entry["tb_next"]
        yield from reversed(entries)
        return
    native = python["Frame"](gdb.newest_frame())
    while native:
        frame = native.get_pyop() if native.is_evalframe() else None
        if frame is not None and hasattr(frame, "previous"):  # since 3.11, one C frame runs many Python frames
            while True:
                if not (hasattr(frame, "is_shim") and frame.is_shim()):
                    yield frame, frame.current_line_num()
                if not frame._gdbval["previous"]:
                    return
                frame = frame.previous()
        if frame is not None:
            yield frame, frame.current_line_num()
        native = native.older()


def stack() -> Dict[str, Any]:
    frames = [{"function": frame.co_name.proxyval(set()), "file": frame.filename(), "line": line or 0}
              for frame, line in itertools.islice(_walk(), _MAX_FRAMES)
              if not frame.filename().startswith("<frozen ")]
    exception = _exception()
    if exception is None:
        return {"frames": frames}
    shown = _extension()["PyObjectPtr"].from_pyobject_ptr(_cast(exception, "PyObject"))
    return {"frames": frames, "detail": "uncaught " + shown.get_truncated_repr(200).replace(",)", ")")}


def _frame(index: int) -> Any:
    return [frame for frame, _ in _walk() if not frame.filename().startswith("<frozen ")][index]


def variables(index: int) -> List[List[str]]:
    frame = _frame(index)
    pairs = frame.iter_globals() if frame.co_name.proxyval(set()) == "<module>" else frame.iter_locals()
    return [[name.proxyval(set()), value.safe_tp_name(), value.get_truncated_repr(_MAX_VALUE)] for name, value in pairs
            if not name.proxyval(set()).startswith("__") and value.safe_tp_name() not in ("module", "function")]


def lookup(index: int, name: str) -> str:
    value = _frame(index).get_var_by_name(name.strip())[0]
    if value is None:
        raise ValueError(f"There is no Python variable {name}. A Python frame shows variables, not expressions.")
    return str(value.get_truncated_repr(_MAX_VALUE))
