"""The places of an optimised line that gdb leaves out.

A vectoriser makes several versions of a loop, and gdb breaks only in the first. gdb also loses a statement that begins
with inlined code of another file, and breaks on a later line instead. In optimised Fortran, a statement begins where
its addresses are computed, which is often before its loop.
"""
import os
import re
from typing import Any, Dict, Iterator, List, Tuple

import gdb  # type: ignore
from stopline_gdb.frames.dwarf import construct_heads, pieces_in_do_loops, statement_rows
from stopline_gdb.frames.statement_order import doubt_at, stops_for
from stopline_gdb.frames.viewpoint import may_be_optimised
from stopline_gdb.source.files import source_file
from stopline_gdb.stops import detours
from stopline_gdb.stops.generic_calls import call_instruction, mpi_call_at
from stopline_gdb.stops.unrolled import Unrolled

_COPIES_LOOPS = re.compile(r" -(O3|Ofast|ftree-(loop-)?vectorize)\b")
_OPTIMISED_FORTRAN = re.compile(r"GNU Fortran.* -O([1-3sg]|fast)?( |$)")
_DO_STATEMENT = re.compile(r"[\s\d]*(\w+\s*:\s*)?do(\s+\w|\d+\s|$)")
_LONGEST_LOOP = 4096  # bytes
_MOST_EXAMINED = 4  # copies of a line


def _rows(file: str, line: int) -> Dict[int, bool]:
    """The addresses of a line in gdb's table, and whether a statement begins there."""
    name = re.sub(r"[.*[\\]", r"\\\g<0>", os.path.basename(file))
    table = gdb.execute(rf"maintenance info line-table \(^\|/\){name}$", to_string=True)
    rows: Dict[int, bool] = {}
    for address, mark in re.findall(rf"^\d+ +{line} +(0x\w+)(?: +0x\w+)?( +Y)?", table, re.MULTILINE):
        rows[int(address, 16)] = rows.get(int(address, 16), False) or bool(mark)
    return rows


def _dropped_rows(rows: Dict[int, bool], file: str, line: int) -> List[int]:
    """gdb drops the beginning of a statement that follows other code of its line, as at the top of a loop."""
    symtabs = {row: gdb.find_pc_line(row).symtab for row, begins in rows.items() if not begins}
    units = {one.static_block().start: row for row, one in symtabs.items()
             if one is not None and (one.producer or "").startswith("GNU C")}
    return [row for address in units.values() for row in statement_rows(address, os.path.basename(file), line)
            if row not in rows]


def _shows(address: int, file: str, line: int) -> bool:
    shown = gdb.find_pc_line(address)
    return bool(shown.line == line and
                (shown.symtab.filename == file or shown.symtab.fullname().endswith("/" + file.lstrip("/"))))


def _statements(place: Any) -> List[int]:
    """The addresses at which the line of a place begins."""
    file = place.symtab.filename
    rows = _rows(file, place.line)
    rows.update(dict.fromkeys(_dropped_rows(rows, file, place.line), True))
    return sorted(row for row, begins in rows.items() if begins and _shows(row, file, place.line))


def _loop_around(address: int) -> range:
    """The addresses of the innermost loop. It is empty for code that only prepares a loop."""
    for at, target in _branches(address, address + _LONGEST_LOOP):
        if target <= at:
            return range(target, at) if target <= address else range(0)
    return range(0)


def _branches(start: int, end: int) -> Iterator[Tuple[int, int]]:
    """The conditional branches with their targets."""
    while start < end and gdb.find_pc_line(start).line:
        instruction, = detours.instructions(start, start + 1)
        if instruction.target and instruction.falls_through:
            yield start, instruction.target
        start = instruction.end


def _in_do_loops(places: List[Any]) -> Iterator[Tuple[List[int], List[int]]]:
    """The addresses to break at, and all rows, of each piece of code that executes a Fortran line in a DO loop."""
    fortran = [one for one in places if _OPTIMISED_FORTRAN.match(one.symtab.producer or "")]
    for file, line in sorted({(one.symtab.filename, one.line) for one in fortran}):
        for entries, rows in pieces_in_do_loops(os.path.basename(file), line, [one.pc for one in fortran]):
            shown = [row for row in rows if _shows(row, file, line)]
            hidden = set(entries) & set(rows) - set(shown)  # gdb would name another line there
            yield shown[:1] if hidden else entries, rows


def _runs_into(start: int, address: int) -> bool:
    return 0 < address - start < _LONGEST_LOOP and not any(
        one.may_leave for one in detours.instructions(start, address))


def _function_at(address: int) -> int:
    block = gdb.block_for_pc(address)
    while block.superblock is not None and not block.superblock.is_static:
        block = block.superblock
    return int(block.start)


def _lost_line(file: str, line: int) -> List[int]:
    """For a line with code but no statement: its first address in each innermost loop, or else in each function."""
    rows = _rows(file, line)
    functions: Dict[int, Dict[range, int]] = {}
    for row in () if any(rows.values()) else sorted([*rows, *_dropped_rows(rows, file, line)]):
        if _shows(row, file, line):
            functions.setdefault(_function_at(row), {}).setdefault(_loop_around(row), row)
    found: List[int] = []
    for firsts in functions.values():
        loops = [loop for loop in firsts if loop]
        innermost = [one for one in loops if not any(other != one and other.stop in one for other in loops)]
        found += [firsts[loop] for loop in innermost or [range(0)]]
    return found


def _places(location: str) -> List[Any]:
    try:
        return [one for one in gdb.decode_line(location)[1] or () if one.pc and one.symtab]
    except gdb.error:
        return []


def _doubt(places: List[Any], in_loop: bool) -> List[str]:
    """Why a breakpoint in Fortran can still miss visits of its line, and the remedy. Usually empty."""
    for place in places:
        producer = place.symtab.producer or ""
        unrolled = bool(re.search(r" -funroll(-all)?-loops", producer))
        if not _OPTIMISED_FORTRAN.match(producer) or not (unrolled or _COPIES_LOOPS.search(producer)):
            continue
        path = place.symtab.fullname()
        source = source_file(path, True)
        if source is None:
            return [f"a vectorised loop cannot be recognised without {path}", "Put that file on the rank's host."]
        if any(_DO_STATEMENT.match(one.code) for one in source.at(place.line)[:1]):
            return ["the compiler can drop a DO statement from versions of its loop",
                    "Set the breakpoint in the loop's body, or compile the file with -O1."]
        if unrolled and in_loop:
            return ["a loop of few iterations can skip the unrolled code", "Compile the file without -funroll-loops."]
    return []


def _after_calls(places: List[Any], addresses: List[int]) -> List[int]:
    if not places or not _OPTIMISED_FORTRAN.match(places[0].symtab.producer or ""):
        return addresses
    return list(dict.fromkeys(stop for one in addresses for stop in stops_for(one, places[0].symtab, places[0].line)))


def _doubt_about(condition: str, places: List[Any], stops: List[int]) -> List[str]:
    for address in stops[:_MOST_EXAMINED] if condition and places and may_be_optimised(places[0].symtab) else ():
        doubt = doubt_at(address, places[0].symtab, places[0].line, condition)
        if doubt:
            return [doubt, "Test other variables, choose a later line, or compile the file with -O0."]
    return []


def _unrolled(file: str, line: int, stops: List[int]) -> Unrolled:
    rows = _rows(file, line)
    return Unrolled(line, stops, {row: begins for row, begins in rows.items() if _shows(row, file, line)})


def _doubt_if_moved(place: Any, line: int) -> List[str]:
    """gdb takes the next line for an assignment whose code the compiler has merged with another."""
    is_fortran = bool(re.search(r"(?i)\.f(or|\d\d)?$", place.symtab.filename))
    source = source_file(place.symtab.fullname(), is_fortran) if place.line != line else None
    if source is None or not any(re.search(r"[\])]\s*=[^=]", one.code) and one not in source.at(place.line)
                                 for one in source.at(line)):
        return []
    return [f"line {line} of {os.path.basename(place.symtab.filename)} has no code, so it stops at line {place.line}",
            "Choose another line, or compile the file with -O0."]


def _after_construct_head(places: List[Any]) -> List[int]:
    """The line's own code, if gdb would break at the head of the construct around it. Usually empty."""
    producer = (places[0].symtab.producer or "") if places else ""
    if not producer.startswith("GNU Fortran") or _OPTIMISED_FORTRAN.match(producer):
        return []
    first = min(places, key=lambda place: int(place.pc))
    lines = [(entry.pc, entry.line) for entry in first.symtab.linetable() if entry.pc > first.pc]
    later = sorted(address for address, line in lines if line == first.line)
    heads = construct_heads(first.pc, first.symtab.fullname()) if later else []
    return [row for row in later if row not in heads][:1] if first.pc in heads else []


def missed(location: str, condition: str = "", counts: bool = False) -> Dict[str, Any]:
    """An address in each further copy of a line. `instead`: they replace gdb's own places. `counts`: the number of
    stops matters. `line`: gdb names another one for the addresses."""
    name, _, number = location.rpartition(":")
    line, counts = int(number), counts or bool(condition)
    places = _places(location)
    if not any(_shows(place.pc, place.symtab.filename, line) for place in places):
        files = {place.symtab.filename for place in places} or {name}  # gdb may find no later line either
        lost = [row for file in sorted(files) for row in _lost_line(file, line)]
        if lost:
            unrolled = _unrolled(min(files), line, lost)
            return {"addresses": unrolled.stops, "instead": True,
                    "doubt": unrolled.doubt * counts
                    or _doubt_about(condition, [gdb.find_pc_line(lost[0])], unrolled.stops)}
    subroutine = mpi_call_at(places[0], line) if len(places) == 1 else ""
    calls = call_instruction(places[0], line, subroutine) if subroutine else []
    if calls:
        return {"addresses": calls, "instead": True, "doubt": [], "line": line}
    own_code = _after_construct_head(places)
    if own_code:
        return {"addresses": own_code, "instead": True, "doubt": []}
    known = [place.pc for place in places]
    pieces = list(_in_do_loops(places))
    copied = {one.symtab.filename: one for one in places
              if not pieces and _COPIES_LOOPS.search(one.symtab.producer or "")}
    for row in sorted(row for place in copied.values() for row in _statements(place)):
        loop = range(0) if row in known else _loop_around(row)
        if loop and not any(address in loop for address in known):
            known.append(row)
    inside = [entry for entries, rows in pieces if not set(known) & set(rows) for entry in entries]
    kept = [address for address in known if not any(_runs_into(address, row) for row in inside)]
    stops, doubt = kept + inside, []
    if places and may_be_optimised(places[0].symtab):
        unrolled = _unrolled(places[0].symtab.filename, places[0].line, stops)
        stops = stops if pieces and unrolled.doubt else unrolled.stops
        doubt = (_doubt_if_moved(places[0], line) or unrolled.doubt) if counts else []
    stops = _after_calls(places, stops)
    instead = stops[:len(places)] != known[:len(places)]
    return {"addresses": stops if instead else stops[len(places):], "instead": instead,
            "doubt": _doubt(places, bool(pieces)) or _doubt_about(condition, places, stops) or doubt}
