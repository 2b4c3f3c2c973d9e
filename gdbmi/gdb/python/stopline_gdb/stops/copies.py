"""Adapts gdb's places for a line to the stops that the seeker finds. See resources/docs/internals/lines.md.

gdb breaks once in each block of the source, and only at rows that begin a statement. So it misses the copies of an
optimised line, and can take code of another statement.
"""
import os
import re
from typing import Any, Dict, List

import gdb  # type: ignore
from stopline_gdb.frames.dwarf import Description, resolved_line
from stopline_gdb.frames.statement_order import doubt_at
from stopline_gdb.frames.viewpoint import function_block, may_be_optimised
from stopline_gdb.source.files import source_file

_COPIES_LOOPS = re.compile(r" -(O3|Ofast|ftree-(loop-)?vectorize)\b")
_OPTIMISED_FORTRAN = re.compile(r"GNU Fortran.* -O([1-3sg]|fast)?( |$)")
_MISPLACES_ROWS = re.compile(r"^GNU Fortran| -fopenmp")
_DO_STATEMENT = re.compile(r"[\s\d]*(\w+\s*:\s*)?do(\s+\w|\d+\s|$)")
_FORTRAN_FILE = re.compile(r"(?i)\.f(or|\d\d)?$")
_MOST_EXAMINED = 4  # copies of a line


def _shows(address: int, found: Description) -> bool:
    shown = gdb.find_pc_line(address)
    return bool(shown.line == found["line"]
                and os.path.basename(shown.symtab.filename) == os.path.basename(found["file"]))


def _is_inlined(address: int) -> bool:
    block = function_block(gdb.block_for_pc(address))
    return block is not None and function_block(block.superblock) is not None


def _address_for(stop: Description, own: List[int], found: Description) -> int:
    """Among equivalent addresses, gdb's `own` one gives the right inlined frame. Another should show the line."""
    kept = (one for one in own if stop["from"] <= one <= stop["to"])
    shown = (one for one in [stop["address"], *stop["rows"]] if _shows(one, found))
    return int(next(kept, 0) or next(shown, stop["address"]))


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


def _doubt_about(condition: str, found: Description, stops: List[int]) -> List[str]:
    for address in stops[:_MOST_EXAMINED] if condition and found["optimised"] else ():
        symtab = gdb.find_pc_line(address).symtab
        doubt = doubt_at(address, symtab, found["file"], found["line"], condition) if symtab is not None else ""
        if doubt:
            return [doubt, "Test other variables, choose a later line, or compile the file with -O0."]
    return []


def _doubt_about_count(found: Description) -> List[str]:
    """The compiler can merge the code of a line with that of other iterations."""
    name = os.path.basename(found["file"])
    if found["doubt"]:
        return [f"line {found['line']} of {name} {found['doubt']}",
                "Choose a line outside the loop, or compile the file with -O1."]
    return []


def _needs_seeker(place: Any) -> bool:
    return may_be_optimised(place.symtab) or bool(_MISPLACES_ROWS.search(place.symtab.producer or ""))


def missed(location: str, condition: str = "", counts: bool = False) -> Dict[str, Any]:
    """An address in each further copy of a line. `instead`: they replace gdb's own places. `counts`: the number of
    stops matters. `line`: gdb names another one for the addresses. `frame`: the file and the line, if an address
    lies in a call that is inlined into the line."""
    name, _, number = location.rpartition(":")
    try:
        places = [one for one in gdb.decode_line(location)[1] or () if one.pc and one.symtab]
    except gdb.error as error:
        if "No source file" in str(error):
            return {}
        places = []  # no statement is marked from this line on
    own = [int(place.pc) for place in places]
    found = resolved_line(name, int(number), own) if not places or any(map(_needs_seeker, places)) else None
    if found is None:
        return {}
    stops = list(dict.fromkeys(_address_for(stop, own, found) for stop in found["stops"]))
    further = [one for one in stops if one not in own]
    # In unoptimised C and C++, gdb also breaks in the other blocks of a line.
    keeps_blocks = not found["optimised"] and not further and not _FORTRAN_FILE.search(found["file"])
    instead = not own or not (keeps_blocks or set(own) <= set(stops))
    doubt = _doubt(places, found["in_do_loop"]) or _doubt_about(condition, found, stops)
    addresses = stops if instead else further
    is_inside_call = any(_is_inlined(one) and not _shows(one, found) for one in addresses)
    return {"addresses": addresses, "instead": instead, "line": found["line"] * instead,
            "frame": [found["file"], found["line"]] if is_inside_call else [],
            "doubt": doubt or (_doubt_about_count(found) if counts or condition else [])}
