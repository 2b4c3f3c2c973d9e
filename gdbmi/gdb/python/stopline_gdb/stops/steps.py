"""Ends Step Over and Step Out by breakpoints where calls are inlined. See resources/docs/internals/languages.md."""
import re
from typing import Any, Dict, List, Optional, Tuple

import gdb  # type: ignore

from stopline_gdb.frames import dwarf

_MOST_TARGETS = 600
_MOST_FOREIGN_HITS = 100  # by other threads and recursive calls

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


def _targets(frame: Any, depth: int, line: int) -> Optional[List[Any]]:
    producer = frame.find_sal().symtab.producer or ""
    if producer.startswith("GNU") and " -" in producer and not re.search(" -O(?!0)", producer):
        return None
    block = frame.block()
    while block.function is None:
        block = block.superblock
    targets = dwarf.step_targets(_asked.setdefault((block.start, block.end, depth), dwarf.code_of(frame)), depth)
    if targets and [line, False] not in (target[1:] for target in targets):  # it may be a line of another call
        return dwarf.step_targets(dwarf.code_of(frame), depth, line)
    return targets


def begin(line: int, leaves: bool) -> Optional[int]:
    """Returns the level of the frame to finish, -1 to continue, or None if gdb's own step is to be used."""
    global _step
    end()
    frame = gdb.selected_frame()
    real = _real_frame(frame)
    targets = _targets(frame, real.level() - frame.level(), line)
    if not targets or len(targets) > _MOST_TARGETS:
        return None
    if leaves and real == frame and not any(in_caller for _, _, in_caller in targets):
        return None
    level = -1 if real.older() is None else int(real.level())
    _step = _Step(frame, {address: number for address, number, in_caller in targets
                          if in_caller or not (leaves or number == line)})
    return level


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
