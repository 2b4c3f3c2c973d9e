"""Ends a line step by breakpoints where calls are inlined, or where a line loops.

See resources/docs/internals/languages.md.
"""
import re
import signal
from typing import Any, Callable, Dict, List, Optional, Tuple

import gdb  # type: ignore

from stopline_gdb.frames import dwarf
from stopline_gdb.frames.language import in_fortran
from stopline_gdb.frames.viewpoint import function_block
from stopline_gdb.stops import line_exits

_MOST_TARGETS = 600
_MOST_FOREIGN_HITS = 100  # by other threads and recursive calls
_FAULTS = (signal.SIGSEGV, signal.SIGBUS, signal.SIGFPE, signal.SIGILL)
_BEFORE_CALL = 0  # It stands for the line of a target from which gdb's own step goes on.

_asked: Dict[Tuple[int, ...], int] = {}  # one address for each call, so that the seeker's answer is reused


def _real_frame(frame: Any) -> Any:
    while frame.type() == gdb.INLINE_FRAME:
        frame = frame.older()
    return frame


def _activation(frame: Any) -> int:
    caller = _real_frame(frame).older()
    return 0 if caller is None else int(caller.read_register("sp"))


class _Step:
    def __init__(self, frame: Any, lines: Dict[int, int]) -> None:
        self.thread = gdb.selected_thread()
        self.activation = _activation(frame)
        self.foreign_hits = 0
        self.reached = 0
        self.points = [_Target(self, address, line) for address, line in lines.items()]

    def hit(self, line: int) -> bool:
        if gdb.selected_thread() == self.thread and _activation(gdb.newest_frame()) >= self.activation:
            self.reached = line
            return True
        self.foreign_hits += 1
        return self.foreign_hits > _MOST_FOREIGN_HITS


class _Target(gdb.Breakpoint):  # type: ignore
    """At an internal breakpoint, gdb would hide the frame of a call whose code resumes there."""

    def __init__(self, step: _Step, address: int, line: int) -> None:
        super().__init__(f"*{address:#x}")
        self.step, self.line = step, line

    def stop(self) -> bool:
        return self.step.hit(self.line)


_step: Optional[_Step] = None


def _is_unoptimised(frame: Any) -> bool:
    producer = frame.find_sal().symtab.producer or ""
    return producer.startswith("GNU") and " -" in producer and not re.search(" -O(?!0)", producer)


def _statements(frame: Any, line: int) -> dwarf.Description:
    depth = _real_frame(frame).level() - frame.level()
    block = function_block(frame.block())
    found = dwarf.step_targets(_asked.setdefault((block.start, block.end, depth), dwarf.code_of(frame)), depth)
    is_listed = found and [line, False] in (one[1:] for one in found["statements"])
    if found and found["inlines"] and not is_listed:  # it may be a line of another call
        found = dwarf.step_targets(dwarf.code_of(frame), depth, line)
    return found or {"statements": [], "inlines": False}


def _other_statements(found: dwarf.Description, line: int, leaves: bool) -> Dict[int, int]:
    return {address: number for address, number, in_caller in found["statements"]
            if in_caller or not (leaves or number == line)}


def _is_closed(way: line_exits.Way) -> bool:
    """True if the step cannot avoid the exits. Fortran has no exceptions."""
    return way.is_known and (not way.calls or in_fortran())


def _has_faulted() -> bool:
    """From there, gdb's own step would enter the signal's handler, which is usually that of MPI."""
    try:
        return int(gdb.parse_and_eval("$_siginfo")["si_signo"]) in _FAULTS
    except gdb.error:  # The thread has had no signal.
        return False


def _slow_way(frame: Any, is_exit: Callable[[int], bool], enters: bool) -> Optional[line_exits.Way]:
    """The way, if gdb would pass a loop on it by single instructions, or if the thread has faulted.

    Only gdb's own step can enter a function. So the way of Step Into also ends before each call that it may enter.
    """
    way = line_exits.way_from(frame.pc(), is_exit)
    entered = set(filter(line_exits.may_enter_source, way.calls)) if enters and way.loops else set()
    if frame.pc() in entered:
        return None
    if entered:
        way = line_exits.way_from(frame.pc(), lambda address: address in entered or is_exit(address))
    return way if (way.loops or _has_faulted()) and (way.is_known or not enters) else None


def _ends_in_plain_code(frame: Any, line: int, enters: bool) -> Optional[Dict[int, int]]:
    """Each row of the line table begins a statement, so a line that does not loop needs no further question."""
    file = frame.find_sal().symtab.filename

    def is_exit(address: int) -> bool:
        row = gdb.find_pc_line(address)
        return bool(row.line != line or row.symtab is None or row.symtab.filename != file)

    way = _slow_way(frame, is_exit, enters)
    if way is None:
        return None
    rows = {address: gdb.find_pc_line(address) for address in way.exits if is_exit(address)}
    calls = dict.fromkeys(way.exits - set(rows), _BEFORE_CALL)
    if _is_closed(way) and all(row.line and row.pc == address for address, row in rows.items()):
        return {**calls, **{address: row.line for address, row in rows.items()}}
    others = _other_statements(_statements(frame, line), line, False)
    return {**calls, **others} if others else None


def _has_inlined_code(frame: Any, way: line_exits.Way) -> bool:
    own = function_block(frame.block())
    blocks = (function_block(gdb.block_for_pc(address)) for address in way.code)
    return any(block is None or (block.start, block.end) != (own.start, own.end) for block in blocks)


def _ends_of_step(frame: Any, line: int, leaves: bool, enters: bool) -> Optional[Dict[int, int]]:
    """The lines at which the step ends, by their addresses. None if gdb's own step is right and fast."""
    if _is_unoptimised(frame):
        return None if leaves else _ends_in_plain_code(frame, line, enters)
    found = _statements(frame, line)
    ends = _other_statements(found, line, leaves)
    if not found["statements"]:
        return None
    if leaves:
        return ends if found["inlines"] and (ends or _real_frame(frame) != frame) else None
    if found["inlines"] and len(ends) <= _MOST_TARGETS and not enters:
        return ends
    way = _slow_way(frame, ends.__contains__, enters)
    if way is None or (enters and found["inlines"] and _has_inlined_code(frame, way)):
        return None
    exits = {address: ends.get(address, _BEFORE_CALL) for address in way.exits}
    return exits if _is_closed(way) else {**exits, **ends}


def begin(line: int, leaves: bool, enters: bool) -> Optional[int]:
    """Returns the level of the frame to finish, -1 to continue, or None if gdb's own step is to be used."""
    global _step
    end()
    frame = gdb.selected_frame()
    ends = _ends_of_step(frame, line, leaves, enters)
    if ends is None or len(ends) > _MOST_TARGETS:
        return None
    real = _real_frame(frame)
    _step = _Step(frame, ends)
    return -1 if real.older() is None else int(real.level())


def end() -> Dict[str, Any]:
    """Removes the breakpoints, and gives their numbers. The line is 0 unless the step has reached a statement."""
    global _step
    step, _step = _step, None
    if step is None:
        return {}
    points = [point for point in step.points if point.is_valid()]
    numbers = [point.number for point in points]
    for point in points:
        point.delete()
    return {"line": step.reached, "breakpoints": numbers}


def inlined_program(address: int) -> Optional[str]:
    """The name of a Fortran main program that is inlined into the `main` at this address."""
    def functions_at(code: int) -> List[Any]:
        found, block = [], gdb.block_for_pc(code)
        while block is not None:
            found += [block] if block.function is not None else []
            block = block.superblock
        return found

    main = functions_at(address)[-1]
    for code in range(address, main.end):
        blocks = functions_at(code)
        if len(blocks) > 1:
            return str(blocks[-2].function.name)
    return None
