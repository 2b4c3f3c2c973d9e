"""The pointers that a name stands for: `this`, references, and Fortran's arguments and descriptors.

Such a name means other memory in each call, so the value in that memory does not identify a call.
"""
from typing import List

import gdb  # type: ignore

from stopline_gdb.expressions.shapes import REFERENCES
from stopline_gdb.frames.activations import Activation, Storage, load
from stopline_gdb.frames.language import in_fortran
from stopline_gdb.frames.terms import Lost, parts_of

POINTER_BYTES = 8


def slots_behind(name: str) -> List[int]:
    """Their addresses in the selected frame. Raises Lost if one is not in memory."""
    symbol, is_member = gdb.lookup_symbol(name)
    if is_member:
        slot = gdb.parse_and_eval("this").address
        if slot is None:
            raise Lost()
        return [int(slot)]
    if symbol is None or not symbol.needs_frame:
        return []
    is_reference = symbol.type.strip_typedefs().code in REFERENCES
    if not is_reference and not (in_fortran() and (symbol.is_argument or symbol.type.dynamic)):
        return []
    call = Activation(gdb.selected_frame())
    variable = call.variable(symbol)
    if variable is None or variable["location"]["pieces"]:
        raise Lost()
    term = variable["location"]["address"]
    if any(part["kind"] in ("register", "entry") for part in parts_of(term)):
        raise Lost()
    slots = [call.number(part["operands"][0]) for part in parts_of(term) if part["kind"] == "load"]
    array = variable["array"]
    further = array["pointers"] + bool(array["data"]) if array else int(is_reference)
    address = call.number(term)
    for _ in range(further):
        slots.append(address)
        address = int.from_bytes(load(Storage(address), POINTER_BYTES), "little")
    return slots
