"""Evaluates an expression at the visits of a line in a probe, where the seeker's own evaluator cannot."""
import re
import struct
from typing import List, Tuple

import gdb  # type: ignore

from stopline_gdb.expressions import evaluation, mpi_names
from stopline_gdb.frames.viewpoint import select_frame_of
from stopline_gdb.machine.processor import thread_pointer
from stopline_gdb.searches.libraries import load_described_libraries
from stopline_gdb.values.objects import shown

# The numbers of seek::VisitValue::Kind.
_MISSING, _SIGNED, _UNSIGNED, _FLOAT, _DOUBLE, _TEXT = range(6)
_INTEGERS = (gdb.TYPE_CODE_INT, gdb.TYPE_CODE_CHAR, gdb.TYPE_CODE_BOOL, gdb.TYPE_CODE_ENUM, gdb.TYPE_CODE_PTR)
# These are faults of the expression, not of one visit.
_FATAL = re.compile(r"No symbol|ambiguous|syntax error|no member|Cannot evaluate function|Couldn't find method|"
                    r"Invalid|Could not find operator|unknown return type|not a number|[Ww]rong number|"
                    r"may-call-functions|would change the program|has to be called")
_LONGEST_TEXT = 200
_BAN_MARK = "\t"  # EffectBan::kMark


def _word(number: int) -> bytes:
    return struct.pack("<Q", number % 2 ** 64)


def _text(text: str) -> bytes:
    encoded = text.encode(errors="replace")
    return _word(len(encoded)) + encoded


def _evaluate(expression: str, is_condition: bool) -> Tuple[int, int, str]:
    value = evaluation.evaluate(expression)
    kind = value.type.strip_typedefs()
    if value.is_optimized_out:
        return _MISSING, 0, "optimised out"
    if kind.code == gdb.TYPE_CODE_FLT:
        return _FLOAT if kind.sizeof == 4 else _DOUBLE, struct.unpack("<Q", struct.pack("<d", float(value)))[0], ""
    has_name = not is_condition and mpi_names.printer_for(value) is not None
    if kind.code in _INTEGERS and not has_name and -2 ** 63 <= int(value) < 2 ** 64:
        return _SIGNED if int(value) < 2 ** 63 else _UNSIGNED, int(value), ""
    return _TEXT, 0, " ".join(shown(value).split())[:_LONGEST_TEXT]


class _Visits:
    def __init__(self, expression: str, total: int, until_true: bool, line: int) -> None:
        self.line = line
        self.expression, self.total, self.until_true = expression, total, until_true
        self.entries: List[bytes] = []
        self.error = ""
        self.done = False

    def add(self) -> None:
        place = _word(thread_pointer()) + _word(gdb.newest_frame().pc())
        select_frame_of(self.line)
        try:
            kind, bits, text = _evaluate(self.expression, self.until_true)
        except (gdb.error, ValueError) as error:
            kind, bits, text = _MISSING, 0, str(error).split("\n", 1)[0].rstrip(".").replace("optimized", "optimised")
            self.error = text if _FATAL.search(text) else ""
        if self.until_true and kind == _TEXT:
            self.error = "the condition is no number"
        self.entries.append(place + _word(kind) + _word(bits) + _text(text))
        self.done = bool(self.error) or len(self.entries) >= self.total


class _Visit(gdb.Breakpoint):  # type: ignore
    def __init__(self, address: int, visits: _Visits, stops: bool) -> None:
        super().__init__(f"*{address:#x}")  # not internal; see select_frame_of()
        self.visits, self.stops = visits, stops
        self.silent = True

    def stop(self) -> bool:
        if not self.stops and not self.visits.done:
            self.visits.add()
        return self.stops or self.visits.done


def evaluate(path: str, total: int, until_true: bool, line: int, *addresses: int) -> int:
    """Reads the expression from the file, runs through `total` visits, and writes a GdbValues there."""
    with open(path, encoding="utf-8", errors="replace") as file:
        visits = _Visits(file.read(), total, until_true, line)
    if any(gdb.solib_name(address) for address in addresses):
        gdb.execute("sharedlibrary", to_string=True)
    load_described_libraries()
    for command in ("handle SIGSYS nostop noprint pass", "handle SIGSTOP nostop noprint nopass",
                    "set unwindonsignal on", "set language c"):
        gdb.execute(command, to_string=True)
    if visits.expression.endswith(_BAN_MARK):
        gdb.execute("set may-call-functions off", to_string=True)
    # gdb can call a function only while the program is really stopped.
    may_call = bool(re.search(r"[\w>]\s*\(|\[", visits.expression))
    points = [_Visit(address, visits, may_call) for address in addresses]
    gdb.execute("set language auto", to_string=True)
    if gdb.newest_frame().pc() in addresses:
        visits.add()
    while not visits.done:
        gdb.execute("continue", to_string=True)
        if not may_call or not gdb.selected_inferior().pid or gdb.newest_frame().pc() not in addresses:
            break
        for point in points:  # the expression may call the function that has the line
            point.enabled = False
        gdb.execute("set scheduler-locking on", to_string=True)
        visits.add()
        gdb.execute("set scheduler-locking off", to_string=True)
        for point in points:
            point.enabled = True
    with open(path, "wb") as reply:
        reply.write(_text(visits.error) + _word(len(visits.entries)) + b"".join(visits.entries))
    if gdb.selected_inferior().pid:
        gdb.execute("kill", to_string=True)
    return len(visits.entries)
