"""Evaluates an expression that calls functions, in a copy of the rank that is thrown away afterwards."""
import contextlib
import re
import signal
from typing import Any, Dict, List

import gdb  # type: ignore

from stopline_gdb.expressions import evaluation
from stopline_gdb.expressions.accessors import allow_call_operators, refusal
from stopline_gdb.frames.language import in_fortran
from stopline_gdb.searches.allocations import evaluate_and_tell_creation
from stopline_gdb.searches.origin import cell_of, try_read
from stopline_gdb.source.statements import references

_SECONDS = 30
_LITERAL = re.compile(r'"(?:\\.|[^"\\])*"')


def _identity(frame: Any) -> List[Any]:
    return [int(frame.read_register("sp")), frame.name()]


def place() -> List[Any]:
    """Identifies the selected frame of the rank itself, for evaluate()."""
    if in_fortran():
        raise ValueError("Fortran functions are not called.")
    return _identity(gdb.selected_frame())


def _select(wanted: List[Any]) -> bool:
    for thread in gdb.selected_inferior().threads():
        thread.switch()
        frame = gdb.newest_frame()
        while frame is not None and _identity(frame) != wanted:
            frame = frame.older()
        if frame is not None:
            frame.select()
            return True
    return False


def _with_call_operators(text: str) -> str:
    """gdb before version 15 does not find operator() by itself."""
    for reference in references(text, False):
        for inner in reference.inner:
            text = text.replace(inner, _with_call_operators(inner))
        for prefix in reversed(reference.prefixes):
            value = try_read(prefix)
            if value is not None and value.type.strip_typedefs().code == gdb.TYPE_CODE_STRUCT:
                text = re.sub(rf"(?<![\w.>]){re.escape(prefix)}\s*\(", lambda call: call[0][:-1] + ".operator()(", text)
    return text


def _evaluate(text: str) -> Dict[str, Any]:
    qualified = evaluation.qualify(text)
    literals = iter(_LITERAL.findall(qualified))  # they include the patterns of accessors
    called = _LITERAL.sub(lambda _: str(next(literals)), _with_call_operators(_LITERAL.sub('""', qualified)))
    value, is_created = evaluate_and_tell_creation(lambda: evaluation.evaluate(called))
    if is_created:
        return {"value": str(value), "noCell": f"{text} does not exist yet. The call would create it."}
    try:
        return {"value": str(value), **cell_of(text, value)}
    except ValueError as error:
        return {"value": str(value), "noCell": str(error)}


def _locate_in_python(text: str, frame: int) -> Dict[str, Any]:
    from stopline_gdb.python import inspection

    try:
        return {"value": "", **inspection.cell(frame, text)}
    except ValueError as error:
        return {"error": f"In a replay: {error}"}


def evaluate(text: str, frame: List[Any]) -> Dict[str, Any]:
    """The value as text, and its memory if it has any."""
    signal.alarm(_SECONDS)
    allow_call_operators()
    for command in ("handle SIGSYS nostop noprint pass", "handle SIGSTOP nostop noprint nopass",
                    "set scheduler-locking on"):
        gdb.execute(command, to_string=True)
    try:
        if frame[0] == "python":
            return _locate_in_python(text, frame[1])
        with contextlib.suppress(gdb.error):  # the symbols of libraries take time, and are seldom needed
            if _select(frame):
                return _evaluate(text)
        gdb.execute("sharedlibrary", to_string=True)
        return _evaluate(text) if _select(frame) else {"error": "The frame was not found in a replay."}
    except gdb.error as error:
        inlined = re.search("inlined|Couldn't find method|no member or method|No symbol \"operator", str(error))
        hint = " If the compiler has inlined the function, name the member that it returns." if inlined else ""
        hint += f" {refusal(text, evaluation.evaluate)}".rstrip() if inlined else ""
        return {"error": str(error).splitlines()[0].rstrip(".") + "." + hint}
    finally:
        gdb.execute("kill", to_string=True)
