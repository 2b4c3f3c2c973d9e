"""gfortran gives a call through a generic interface of MPI the line of the construct around it."""
import re
from typing import Any, List

import gdb  # type: ignore
from stopline_gdb.frames.viewpoint import may_be_optimised
from stopline_gdb.source.files import source_file

_MPI_CALL = re.compile(r"\bcall\s+(mpi_\w+)")


def mpi_call_at(place: Any, line: int) -> str:
    """The subroutine, if gdb has moved a breakpoint from the line of its call to a later statement."""
    is_moved = place.line > line and (place.symtab.producer or "").startswith("GNU Fortran")
    source = source_file(place.symtab.fullname(), True) if is_moved else None
    for statement in source.at(line) if source else ():
        call = _MPI_CALL.search(statement.code)
        if call and statement.last_line < place.line:
            return call[1]
    return ""


def call_instruction(place: Any, line: int, name: str) -> List[int]:
    """Unoptimised code has the calls in the order of the source. Empty if they cannot be paired."""
    block = gdb.block_for_pc(place.pc)
    while block is not None and block.function is None:
        block = block.superblock
    source = source_file(place.symtab.fullname(), True)
    if block is None or source is None or may_be_optimised(place.symtab):
        return []
    callee = re.compile(rf"<{name}(_f08\w*)?_[@>]")
    code = gdb.selected_inferior().architecture().disassemble(block.start, place.pc - 1)
    addresses = [one["addr"] for one in code if callee.search(one["asm"])]
    written = [one for one in source.statements
               if block.function.line <= one.last_line < place.line and name in _MPI_CALL.findall(one.code)]
    if len(written) != len(addresses):
        return []
    return [address for address, one in zip(addresses, written) if one.first_line <= line <= one.last_line][:1]
