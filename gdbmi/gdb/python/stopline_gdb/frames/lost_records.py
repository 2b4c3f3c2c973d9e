"""Fortran variables that are not in memory.

gdb aborts at the pointer and allocatable arrays of such a record, and prints such a string for ever.
"""
from typing import Any, Union

import gdb  # type: ignore

_LOST = "<optimized out>"


def is_lost(value: Any) -> bool:
    kind = value.type.strip_typedefs()
    return bool(kind.code == gdb.TYPE_CODE_STRUCT and getattr(kind, "dynamic", False) and value.address is None
                and value.is_optimized_out)


def is_readable(field: Any) -> bool:
    """Of a lost record. The compiler may keep such a component in a register."""
    return not field.type.dynamic


class _Printer:
    def __init__(self, value: Any) -> None:
        self._value = value

    def to_string(self) -> str:
        parts = {field.name: str(self._value[field]) if is_readable(field) else _LOST
                 for field in self._value.type.strip_typedefs().fields()}
        if set(parts.values()) == {_LOST}:
            return _LOST
        return "( " + ", ".join(f"{name} = {text}" for name, text in parts.items()) + " )"


def _is_lost_string(value: Any) -> bool:
    kind = value.type.strip_typedefs()
    if kind.code == gdb.TYPE_CODE_ARRAY:  # gdb makes this of a string that has lost only its length
        return bool(kind.sizeof == 0 and str(kind) == "character (*)")
    # Asked for the address of a string that is not in memory, gdb would call malloc in the program.
    return bool(kind.code == gdb.TYPE_CODE_STRING and value.is_optimized_out)


class _LostString:
    def to_string(self) -> str:
        return _LOST


def printer_for(value: Any) -> Union[_Printer, _LostString, None]:
    if _is_lost_string(value):
        return _LostString()
    return _Printer(value) if is_lost(value) else None
