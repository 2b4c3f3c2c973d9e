"""The simple variables of a Fortran frame, which tell the visits of one line apart.

In optimised code, gdb's own list can spin or abort at a string of variable length.
"""
import contextlib
from typing import Any, Dict

import gdb  # type: ignore

from stopline_gdb.frames.viewpoint import is_optimised

_COMPOSITE = (gdb.TYPE_CODE_ARRAY, gdb.TYPE_CODE_STRUCT, gdb.TYPE_CODE_UNION)


def _is_simple(symbol: Any) -> bool:
    if not (symbol.is_variable or symbol.is_argument or symbol.is_constant):
        return False
    kind = symbol.type.strip_typedefs()
    return kind.code not in _COMPOSITE and not (kind.dynamic and is_optimised(symbol.symtab))


def of_frame() -> Dict[str, str]:
    """The values have the form of GdbSession::scalars()."""
    frame = gdb.selected_frame()
    block = frame.block()
    values: Dict[str, str] = {}
    while block is not None:
        for symbol in filter(_is_simple, block):
            with contextlib.suppress(gdb.error):
                text = symbol.value(frame).format_string(deref_refs=True)
                if text.startswith("@0x"):
                    text = text.split(":", 1)[-1]
                if "<" not in text:
                    values.setdefault(symbol.name, text.strip())
        block = None if block.function else block.superblock
    return values
