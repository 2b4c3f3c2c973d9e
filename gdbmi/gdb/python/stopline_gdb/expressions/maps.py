"""map[key] and map.at(key) for std::map and std::unordered_map. The program's operator[] would insert the key."""
from typing import Any

import gdb  # type: ignore

from stopline_gdb.expressions.pointers import owned_pointer

_NUMBERS = (gdb.TYPE_CODE_INT, gdb.TYPE_CODE_CHAR, gdb.TYPE_CODE_BOOL, gdb.TYPE_CODE_ENUM, gdb.TYPE_CODE_FLT,
            gdb.TYPE_CODE_PTR)


def _plain(value: Any) -> Any:
    is_reference = value.type.strip_typedefs().code in (gdb.TYPE_CODE_REF, gdb.TYPE_CODE_RVALUE_REF)
    return value.referenced_value() if is_reference else value


def _is_string(kind: Any) -> bool:
    return str(kind.strip_typedefs().unqualified().tag).startswith("std::__cxx11::basic_string<char,")


def _characters(value: Any) -> str:
    if _is_string(value.type):
        return str(owned_pointer(value).string("latin-1", length=int(value["_M_string_length"])))
    return str(value.string("latin-1"))


def _comparable(key: Any, kind: Any) -> Any:
    """Equal keys give equal results. `kind` is the type of the map's keys."""
    key, kind = _plain(key), kind.strip_typedefs().unqualified()
    if _is_string(kind):
        return _characters(key)
    if kind.code in _NUMBERS:
        return (float if kind.code == gdb.TYPE_CODE_FLT else int)(key.cast(kind))
    if str(kind.tag).startswith("std::pair<"):
        return [_comparable(key[name], key[name].type) for name in ("first", "second")]
    raise ValueError(f"Keys of type {kind} cannot be compared without calling the program.")


def value_type(kind: Any) -> Any:
    """None unless the type is that of a map."""
    kind = kind.strip_typedefs()
    return kind.template_argument(1) if (kind.tag or "").startswith(("std::map<", "std::unordered_map<")) else None


def entry(whole: Any, key: Any) -> Any:
    """$_stopline_entry(MAP, KEY): a pointer to the value."""
    whole = _plain(whole)
    kind = whole.type.strip_typedefs().template_argument(0)
    wanted = _comparable(key, kind)
    printer: Any = gdb.default_visualizer(whole)
    if printer is None:
        raise ValueError("A map cannot be read without GCC's pretty printers.")
    parts = (part for _, part in printer.children())
    for own, value in zip(parts, parts):
        if _comparable(own, kind) == wanted:
            return value.address
    order = whole.type.strip_typedefs().template_argument(2 + ("unordered" in whole.type.strip_typedefs().tag))
    if not str(order.strip_typedefs().tag).startswith(("std::less<", "std::greater<", "std::equal_to<")):
        raise ValueError(f"No key of the map equals {_plain(key)}, but its own comparison may find one. "
                         "Print the map, and name a key as it is stored.")
    raise ValueError(f"The map has no key {_plain(key)}.")
