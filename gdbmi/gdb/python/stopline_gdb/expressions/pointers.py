"""Subscripts that gdb cannot apply: to a pointer to rows of variable length, and to a container in registers."""
import contextlib
import re
from typing import Any, Optional

import gdb  # type: ignore

from stopline_gdb.expressions.scopes import names_in
from stopline_gdb.frames.viewpoint import Viewpoint

_OWNERS = re.compile(r"std::(__cxx11::)?(vector|valarray|basic_string|unique_ptr|shared_ptr|weak_ptr)<")
_MEMBERS = re.compile(r"(?:\s*\.\s*\w+)*\s*")


def _pointer_in(value: Any) -> Any:
    for field in value.type.strip_typedefs().fields():
        if not hasattr(field, "bitpos"):  # a static member
            continue
        part = value[field]
        code = part.type.strip_typedefs().code
        if code == gdb.TYPE_CODE_PTR and field.name in ("_M_start", "_M_p", "_M_ptr", "_M_head_impl", "_M_data"):
            return part
        found = _pointer_in(part) if code == gdb.TYPE_CODE_STRUCT else None
        if found is not None:
            return found
    return None


def owned_pointer(value: Any) -> Any:
    """The pointer inside a string, vector or smart pointer of libstdc++, or None."""
    return _pointer_in(value) if _OWNERS.match(value.type.strip_typedefs().unqualified().tag or "") else None


def has_variable_rows(kind: Any) -> bool:
    kind = kind.strip_typedefs()
    return bool(kind.code == gdb.TYPE_CODE_PTR and kind.target().strip_typedefs().code == gdb.TYPE_CODE_ARRAY
                and kind.target().dynamic)


def pointer(value: Any) -> Any:
    """$_stopline_pointer(VALUE): a plain pointer to the first element."""
    inner = owned_pointer(value)
    if inner is not None:
        inner.fetch_lazy()
        return inner
    row = value.dereference().type
    if row.sizeof == 0:
        raise ValueError("The length of the array's rows is optimised out here. Compile with -O0.")
    return gdb.Value(int(value)).cast(row.pointer())


def with_plain_pointers(view: Optional[Viewpoint], text: str) -> str:
    if view is None or not re.search(r"\[|->|\*", text) or "sizeof" in text:
        return text
    for name, match in reversed(list(names_in(view, text))):
        symbol, members = gdb.lookup_symbol(name, view.block)[0], _MEMBERS.match(text, match.end())
        if symbol is None or symbol.addr_class == gdb.SYMBOL_LOC_STATIC or symbol.is_function or members is None:
            continue
        before, own, after = text[:match.start()], text[match.start():members.end()], text[members.end():]
        is_followed = after.startswith(("[", "->")) or re.search(r"(?:^|[^\w\s)\]])\s*\*\s*$", before)
        with contextlib.suppress(gdb.error):
            value = gdb.parse_and_eval(own) if is_followed else None
            if value is not None and (has_variable_rows(value.type) or (
                    value.address is None and "vector<bool" not in str(value.type.strip_typedefs())
                    and owned_pointer(value) is not None)):
                text = f"{before}$_stopline_pointer({own}){after}"
    return text
