"""Fortran's strings of deferred length, which gfortran describes as pointers."""
from typing import Any, Optional

import gdb  # type: ignore

from stopline_gdb.expressions.shapes import value_at

_LONGEST = 1 << 16


class Unallocated(ValueError):
    """The string or the polymorphic object has no memory."""


def string_type(length: int) -> Any:
    """Python cannot make such a type, but a literal has it."""
    if not 0 <= length <= _LONGEST:
        raise ValueError(f"A string of length {length} cannot be shown.")
    return gdb.parse_and_eval(f"'{'x' * length}'").type


def is_deferred(kind: Any) -> bool:
    kind = kind.strip_typedefs()
    return bool(kind.code == gdb.TYPE_CODE_PTR and kind.target().strip_typedefs().code == gdb.TYPE_CODE_STRING)


def text_of(pointer: Any, length: Optional[Any] = None) -> Any:
    """$_stopline_text(POINTER, LENGTH). Only the type of a component lacks the length."""
    if int(pointer) == 0:
        raise Unallocated("The string is not allocated.")
    return pointer.dereference() if length is None else value_at(int(pointer), string_type(int(length)))


def length_component(kind: Any, name: str) -> Optional[str]:
    """The hidden component with the length of another one. None unless that is a string of deferred length."""
    kinds = {field.name: field.type for field in kind.fields()} if kind.code == gdb.TYPE_CODE_STRUCT else {}
    return f"_{name}_length" if f"_{name}_length" in kinds and is_deferred(kinds.get(name, kind)) else None
