"""Fortran's optional arguments. gdb lacks present(), and reads an absent argument at the address 0."""
import contextlib
import re
from typing import Any

import gdb  # type: ignore

from stopline_gdb.expressions.dummy_bounds import is_plain
from stopline_gdb.expressions.shapes import REFERENCES
from stopline_gdb.frames.terms import Lost

_INQUIRY = re.compile(r"""(?i)'[^']*'|"[^"]*"|(?<![\w%$:])present\s*\(\s*(\w+)\s*\)""")


def asks_presence(text: str) -> bool:
    return any(_INQUIRY.findall(text))


def with_presence(text: str) -> str:
    """Respells present(x), unless the program has its own meaning for that name."""
    if not asks_presence(text) or gdb.lookup_symbol("present")[0] is not None:
        return text
    return _INQUIRY.sub(lambda found: f"$_stopline_present('{found[1].lower()}', $pc)" if found[1] else found[0], text)


def is_present(own: Any, name: str) -> bool:
    """`own` is the frame's locals.Locals. Raises ValueError if the name is no argument, or if its place is lost."""
    symbol = gdb.lookup_symbol(name)[0]
    if symbol is None or not symbol.is_argument:
        raise ValueError(f"{name} is not an argument of this procedure.")
    with contextlib.suppress(Lost, gdb.error):
        # gfortran adds a flag to an argument that is passed by value.
        for flag in (gdb.lookup_symbol(prefix + name)[0] for prefix in "_."):
            if flag is not None and flag.type.strip_typedefs().code == gdb.TYPE_CODE_BOOL:
                return bool(flag.value(gdb.selected_frame()))
        array = own.array(name)
        if array is not None:
            return bool(array.is_present())
        value = own.value(name)
        value = value.referenced_value() if value.type.strip_typedefs().code in REFERENCES else value
        if value.address is not None:
            # The container of a polymorphic argument can be empty, which only an allocatable or a pointer may be.
            if int(value.address) == 0 or not is_plain(value.type):
                return int(value.address) != 0
            return any(bytes(gdb.selected_inferior().read_memory(value.address, 8)))
    raise Lost(f"{name} is optimised out here.")


def is_absent(own: Any, name: str) -> bool:
    """False unless that is certain."""
    with contextlib.suppress(ValueError, RuntimeError):
        return not is_present(own, name)
    return False
