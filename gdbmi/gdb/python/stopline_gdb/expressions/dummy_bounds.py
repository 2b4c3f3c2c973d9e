"""The lower bounds of a polymorphic argument of assumed shape.

gfortran passes it the descriptor of the actual argument, and only its declaration has its own lower bounds.
"""
import contextlib
from typing import Any, Iterator, List, Optional, Tuple

import gdb  # type: ignore

from stopline_gdb.expressions.extension import is_container
from stopline_gdb.expressions.shapes import REFERENCES
from stopline_gdb.frames.procedures import block_of, source_of
from stopline_gdb.frames.terms import Lost
from stopline_gdb.frames.viewpoint import function_block


def is_plain(kind: Any) -> bool:
    """The container is neither an allocatable nor a pointer."""
    return is_container(kind) and bool(kind.strip_typedefs().name.endswith("t"))


def _arguments_at(address: int) -> Iterator[Tuple[Any, Any]]:
    """Those of the selected frame and of its hosts, each with its procedure."""
    frame = gdb.selected_frame()
    block = function_block(block_of(frame))
    while block is not None:
        for symbol in (one for one in block if one.is_argument):
            kind = symbol.type.strip_typedefs()
            with contextlib.suppress(gdb.error):
                if is_plain(kind.target() if kind.code in REFERENCES else kind):
                    value = frame.read_var(symbol.name, block)
                    place = (value.referenced_value() if kind.code in REFERENCES else value).address
                    if place is not None and int(place) == address:
                        yield symbol, block.function
        block = function_block(block.superblock)


def _declared(argument: Any, procedure: Any, rank: int) -> List[int]:
    with contextlib.suppress(Lost, gdb.error):
        bounds = source_of(procedure).bounds(argument.name, False)
        lower = [int(gdb.parse_and_eval(one[0])) for one in bounds if one is not None]
        if len(lower) == rank:
            return lower
    raise ValueError(f"Only the source has the lower bounds of {argument.name}. It is missing or newer than the "
                     "program, or their variables change.")


def lower_bounds(address: int, rank: int) -> Optional[List[int]]:
    """None unless the plain container at the address is an argument."""
    found = [_declared(argument, procedure, rank) for argument, procedure in _arguments_at(address)]
    if any(one != found[0] for one in found):
        raise ValueError("Two arguments with different bounds share this polymorphic array.")
    return found[0] if found else None
