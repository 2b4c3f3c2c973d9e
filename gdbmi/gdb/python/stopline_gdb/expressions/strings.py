"""Fortran's strings of deferred length, which gfortran describes as pointers.

It describes an array of them as an empty structure, so its descriptor is read here. The same holds for an array of
assumed shape whose strings have an assumed length.
"""
import contextlib
import struct
from typing import Any, List, Optional

import gdb  # type: ignore

from stopline_gdb.expressions.shapes import DIMENSION, DIMENSIONS_OFFSET, HIGHEST_RANK, Dimension, Shape, value_at
from stopline_gdb.frames.activations import Storage, load
from stopline_gdb.frames.procedures import procedure_of
from stopline_gdb.frames.terms import Lost
from stopline_gdb.frames.viewpoint import Viewpoint

_LONGEST = 1 << 16
_DESCRIPTOR = struct.Struct("Q8xq4xbb2xq")  # data, length of an element, rank, type, distance of the elements
_CHARACTER = 6  # This is the type of strings in a descriptor.
_LARGEST_STACK = 1 << 30


class Unallocated(ValueError):
    """The string or the polymorphic object has no memory."""


def string_type(length: int) -> Any:
    """Python cannot make such a type, but a literal has it."""
    if not 0 <= length <= _LONGEST:
        raise ValueError(f"A string of length {length} cannot be shown.")
    if length == 0:  # gdb has no empty literal.
        return string_type(1).target().array(1, 0)
    return gdb.parse_and_eval(f"'{'x' * length}'").type


def is_deferred(kind: Any) -> bool:
    kind = kind.strip_typedefs()
    return bool(kind.code == gdb.TYPE_CODE_PTR and kind.target().strip_typedefs().code == gdb.TYPE_CODE_STRING)


def is_string_array(kind: Any) -> bool:
    kind = kind.strip_typedefs()
    return bool(kind.code == gdb.TYPE_CODE_STRUCT and kind.name is None and kind.sizeof == 0)


def _descriptor_of(array: Any) -> Storage:
    """An optimiser omits stores to a descriptor on the stack, which can then hold the fields of an earlier one."""
    view = Viewpoint.of_frame()
    if array.address is None or (view is not None and view.may_be_optimised and 0 <= int(array.address) - int(
            gdb.newest_frame().read_register("sp")) < _LARGEST_STACK):
        raise Lost("The array of strings is optimised out here. Compile with -O0.")
    return Storage(int(array.address))


def has_texts(array: Any) -> Any:
    """$_stopline_has_texts(ARRAY): whether an array of strings is allocated."""
    return gdb.parse_and_eval(".true." if any(load(_descriptor_of(array), 8)) else ".false.")


def _texts_of(array: Any, lower_bounds: List[int]) -> Any:
    descriptor = _descriptor_of(array)
    address, length, rank, kind, span = _DESCRIPTOR.unpack(load(descriptor, _DESCRIPTOR.size))
    if address == 0:
        raise Unallocated("The array of strings is not allocated.")
    if kind != _CHARACTER or not 1 <= rank <= HIGHEST_RANK or length < 1 or span < length:
        raise Lost("The array has no valid descriptor here.")
    dimensions: List[Dimension] = []
    for stride, lower, upper in DIMENSION.iter_unpack(load(descriptor, rank * DIMENSION.size, DIMENSIONS_OFFSET)):
        first = lower_bounds[len(dimensions)] if len(lower_bounds) == rank else lower
        dimensions.append(Dimension(first, first + upper - lower, (stride or 1) * span))
    return Shape("the array", address, string_type(length), dimensions).whole(False)


def declared_lower_bounds(symbol: Any) -> List[str]:
    """An argument of assumed shape does not take its lower bounds from the descriptor. Other arrays have none here."""
    length = gdb.lookup_symbol(f"_{symbol.name}")[0] if symbol.is_argument else None
    if length is None or length.type.strip_typedefs().code != gdb.TYPE_CODE_INT:  # The length is deferred.
        return []
    with contextlib.suppress(Lost):
        procedure = procedure_of(gdb.selected_frame())
        bounds = procedure.bounds(symbol.name, False)
        if procedure.keeps_bounds(symbol.name):
            return []
        if bounds and all(bounds):
            return [one[0] for one in bounds if one]
    raise Lost(f"The bounds of {symbol.name} are unknown, because the source is missing or newer than the program.")


def text_of(pointer: Any, *numbers: Any) -> Any:
    """$_stopline_text(POINTER, LENGTH) or $_stopline_text(ARRAY, LOWER-BOUNDS).

    Only the type of a component lacks the length.
    """
    if is_string_array(pointer.type):
        return _texts_of(pointer, list(map(int, numbers)))
    if int(pointer) == 0:
        raise Unallocated("The string is not allocated.")
    return value_at(int(pointer), string_type(int(numbers[0]))) if numbers else pointer.dereference()


def length_component(kind: Any, name: str) -> Optional[str]:
    """The hidden component with the length of another one. None unless that has strings of deferred length."""
    kinds = {field.name: field.type for field in kind.fields()} if kind.code == gdb.TYPE_CODE_STRUCT else {}
    has_strings = name in kinds and (is_deferred(kinds[name]) or is_string_array(kinds[name]))
    return f"_{name}_length" if has_strings and f"_{name}_length" in kinds else None
