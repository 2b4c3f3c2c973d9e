"""What the seeker needs from gdb: the state at a stop, addresses of breakpoints, and their conditions."""
import contextlib
import re
import sys
from typing import Any, Dict, Iterator, List

import gdb  # type: ignore

from stopline_gdb.expressions.evaluation import qualify
from stopline_gdb.expressions.extension import is_container
from stopline_gdb.frames.language import in_fortran
from stopline_gdb.machine.processor import DWARF_REGISTERS, RED_ZONE, register, thread_pointer
from stopline_gdb.searches.hidden_pointers import POINTER_BYTES, slots_behind
from stopline_gdb.searches.libraries import load_described_libraries
from stopline_gdb.searches.origin import Cell, cell_of, is_scalar, try_read
from stopline_gdb.source.statements import references
from stopline_gdb.stops import breakpoints

_MOST_CELLS = 32
_WORD = 4
_FRAME_BYTES = 512


def _words(address: int, size: int) -> List[Cell]:
    """A cell of whole words, or none if the memory cannot be read."""
    try:
        data = bytes(gdb.selected_inferior().read_memory(address, -(-size // _WORD) * _WORD))
    except gdb.error:
        return []
    return [{"address": address, "bytes": data.hex()}]


def _pointer_at(address: int) -> int:
    return int.from_bytes(gdb.selected_inferior().read_memory(address, 8), sys.byteorder)


def _in_own_storage(offset_name: str) -> int:
    """0 before the rank's first thread, and with an old preloaded library."""
    try:
        found = re.search(r"0x[0-9a-f]+", gdb.execute(f"info address {offset_name}", to_string=True))
    except gdb.error:
        return 0
    offset = _pointer_at(int(found[0], 16)) if found else 0
    return (thread_pointer() + offset) % 2 ** 64 if offset else 0


def _counters(birth: int, barriers: int, regions: int, regions_of_team: int) -> Iterator[int]:
    phase, steps = _in_own_storage("stopline_phase_offset"), _in_own_storage("stopline_step_offset")
    if phase:
        yield from (phase + birth, phase + barriers, _pointer_at(phase + regions_of_team) or phase + regions)
    if steps:
        yield steps


def registers() -> List[str]:
    return [f"{register(name):x}" for name in DWARF_REGISTERS]


def _frame_variables() -> Iterator[Any]:
    with contextlib.suppress(RuntimeError):  # there is no debug information
        block = gdb.selected_frame().block()
        while block is not None and not block.is_static:
            yield from (symbol for symbol in block if symbol.is_variable or symbol.is_argument)
            block = None if block.function else block.superblock


def state(phase_offsets: List[int]) -> Dict[str, Any]:
    """A seek::StopState. The offsets are those of the members of trace::ThreadPhase."""
    frame = gdb.newest_frame()
    variables: List[Cell] = []
    for symbol in _frame_variables():
        with contextlib.suppress(gdb.error, ValueError):
            cell = cell_of(symbol.name, symbol.value(frame))
            variables += _words(cell["address"], len(cell["bytes"]) // 2)
    return {"registers": registers(),
            "frame": _words(register("sp") - RED_ZONE, _FRAME_BYTES),
            "variables": variables[:_MOST_CELLS],
            "counters": [cell for address in _counters(*phase_offsets) for cell in _words(address, _WORD)]}


def condition_cells(condition: str) -> List[Cell]:
    """The memory that decides a condition. It fails if anything else has a say."""
    condition = condition if in_fortran() else qualify(condition)
    if "$" in condition or re.search(r"(?:^|[^\w\s)\]])\s*\*\s*[(*]|\)\s*(?:->|\[)", condition):
        raise ValueError("The condition depends on more than its variables.")
    cells = []
    for reference in references(condition, in_fortran()):
        value = try_read(reference.text)
        if value is None:
            raise ValueError(f"{reference.text} is no variable.")
        if value.type.code != gdb.TYPE_CODE_ENUM or value.address is not None:
            cells.append(cell_of(reference.text, value))
        for owner in map(try_read, reference.prefixes):
            if owner is not None and is_container(owner.type):
                cells.append(cell_of("", owner["_data"]))
            elif owner is not None and is_scalar(owner):
                cells.append(cell_of("", owner))
        name = re.findall(r"[\w:]+", reference.text)[0]
        for slot in slots_behind(name.lower() if in_fortran() else name):
            cells += _words(slot, POINTER_BYTES)
        for inner in reference.inner:
            cells += condition_cells(inner)
    return cells


def sites(number: int) -> Dict[str, Any]:
    """The addresses of a breakpoint, and in `masks` the further arguments of breakpoints.hit()."""
    listing = gdb.execute(f"info breakpoints {number}", to_string=True)
    masks = re.search(r"_stopline_hit\(\d+, (\d+), (\d+)\)", listing)
    lines = sorted({int(text) for text in re.findall(r"^\d.* at .*:(\d+)", listing, re.MULTILINE)})
    rule = next((breakpoints.rule_of(one) for one in gdb.breakpoints() if one.number == number), None)
    lines = (rule or {}).get("frame", [])[1:] or lines
    return {"addresses": [int(text, 16) for text in re.findall(r"^\d.*? y +(0x[0-9a-f]+)", listing, re.MULTILINE)],
            "filter": breakpoints.argument_filter(masks[0]) if masks else "",
            "masks": ([int(masks[1]), int(masks[2])] if masks else [0, 0]) + lines}


class _Tally:
    """Counts the hits of some threads, and remembers the last one at which a rule held."""

    def __init__(self, totals: List[List[int]]) -> None:
        self.numbers: Dict[int, Iterator[int]] = {}
        self.total, self.seen, self.last = 0, 0, 0
        for thread, count in totals:
            self.numbers[thread] = iter(range(self.total + 1, self.total + count + 1))
            self.total += count

    def hit(self, rules: List[Dict[str, Any]]) -> bool:
        number = next(self.numbers.get(thread_pointer(), iter(())), 0)
        if number:
            self.seen += 1
            for rule in rules:
                breakpoints.define(0, rule)
                with contextlib.suppress(gdb.GdbError):  # as going forward, a condition that fails stops
                    if not breakpoints.hit(0, *rule["masks"]):
                        continue
                self.last = number
        return self.seen == self.total


class _Site(gdb.Breakpoint):  # type: ignore
    def __init__(self, address: int, size: int, tally: _Tally, rules: List[Dict[str, Any]]) -> None:
        place = f"*(char(*)[{size}]){address:#x}" if size else f"*{address:#x}"
        super().__init__(place, gdb.BP_WATCHPOINT if size else gdb.BP_BREAKPOINT, internal=bool(size))
        self.tally, self.rules = tally, rules

    def stop(self) -> bool:
        return self.tally.hit(self.rules)


def last_hit(totals: List[List[int]], *entries: Any) -> int:
    """Runs a probe through some hits of each thread, which are numbered one thread after the other.

    Returns the number of the last one whose rule held, or 0. A number beyond all hits means that some did not come.
    """
    tally = _Tally(totals)
    rules: Dict[Any, List[Dict[str, Any]]] = {}
    for address, size, rule in entries:
        rules.setdefault((address, size), []).append(rule)
        library = gdb.solib_name(address)
        if size or library:  # the program's frame may lie beyond any library
            gdb.execute("sharedlibrary", to_string=True)
    load_described_libraries()
    for command in ("handle SIGSYS nostop noprint pass", "handle SIGSTOP nostop noprint nopass", "set language c"):
        gdb.execute(command, to_string=True)
    for (address, size), own in rules.items():
        _Site(address, size, tally, own)
    gdb.execute("set language auto", to_string=True)
    for thread in gdb.selected_inferior().threads():  # gdb steps over a breakpoint in the selected thread
        thread.switch()
        if thread_pointer() == totals[0][0]:
            break
    here = rules.get((gdb.newest_frame().pc(), 0))
    if here is None or not tally.hit(here):
        gdb.execute("continue", to_string=True)
    gdb.execute("kill", to_string=True)
    return tally.last if tally.seen == tally.total else tally.total + 1
