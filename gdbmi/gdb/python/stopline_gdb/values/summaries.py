"""Short texts for the members and elements that gdb's variable objects show as {...} or [5].

Python has no access to a variable object, but gdb passes each new value of one to its visualizer.
"""
import contextlib
import itertools
import re
from typing import Any, Callable, Dict, Iterable, Iterator

import gdb  # type: ignore

from stopline_gdb.expressions.classes import ObjectPrinter, Polymorphic, components, elements, ranges
from stopline_gdb.expressions.extension import is_container
from stopline_gdb.expressions.strings import Unallocated, is_string_array, text_of
from stopline_gdb.frames.language import in_fortran

_MOST_PARTS = 4
_MOST_LEVELS = 2
_LONGEST_SCALAR = 40
_ELLIPSIS = "..."

_values: Dict[str, Any] = {}


def observer(handle: str, is_polymorphic: bool = False) -> Callable[[Any], Any]:
    def visualizer(value: Any) -> Any:
        try:
            printer = gdb.default_visualizer(value)
        except TypeError:  # For a part that it cannot read, gdb passes an empty Value. Any other use of it crashes.
            _values.pop(handle, None)
            return None
        _values[handle] = value
        return ObjectPrinter(value) if is_polymorphic else printer
    return visualizer


def _braced(parts: Iterable[str], level: int) -> str:
    if level >= _MOST_LEVELS:
        return "{...}"
    first = list(itertools.islice(parts, _MOST_PARTS + 1))
    return "{" + ", ".join(first[:_MOST_PARTS] + [_ELLIPSIS] * (len(first) > _MOST_PARTS)) + "}"


def _is_array(value: Any) -> bool:
    return bool(value.type.strip_typedefs().code == gdb.TYPE_CODE_ARRAY)


def _is_unallocated(kind: Any) -> bool:
    return re.search(r"\(:[,:]*\)$", str(kind.strip_typedefs())) is not None


def fortran_bounds(kind: Any) -> str:
    """Such as "(1:6,0:5)". Empty for anything but a Fortran array that has bounds."""
    bounds = ranges(kind)
    name = str(kind.strip_typedefs()) if bounds else ""
    has_assumed_size = name.endswith("*)")
    if not name.endswith(")") or "[" in name or has_assumed_size or _is_unallocated(kind):
        return ""
    return "(" + ",".join(f"{low}:{high}" for low, high in reversed(bounds)) + ")"


def _of_array(value: Any, level: int) -> str:
    if _is_unallocated(value.type):
        return str(value)
    bounds = fortran_bounds(value.type)
    if not bounds and value.type.strip_typedefs().target().strip_typedefs().name == "char":
        return str(value.format_string(max_elements=_LONGEST_SCALAR))
    bounds = bounds or "".join(f"[{high + 1}]" for _, high in ranges(value.type))
    return f"{bounds} {_braced((summary(one, level + 1) for one in elements(value)), level)}"


def _of_container(printer: Any, level: int) -> str:
    title = printer.to_string() if hasattr(printer, "to_string") else None
    size = re.search(r"(?:of length|with) (-?\d+)", title) if isinstance(title, str) else None
    parts: Iterator[str] = (summary(part, level + 1) for _, part in printer.children())
    if hasattr(printer, "display_hint") and printer.display_hint() == "map":
        parts = (f"{key}: {part}" for key, part in zip(parts, parts))
    extents = f"[{size[1]}] " if size else f"{title} " if hasattr(printer, "extents") else ""
    return extents + _braced(parts, level)


def _members(value: Any, level: int) -> Iterator[str]:
    if in_fortran():
        yield from (f"{name} = {summary(part, level + 1)}" for name, part in components(value))
        return
    for field in value.type.strip_typedefs().fields():
        if field.artificial or not hasattr(field, "bitpos"):
            continue
        if field.is_base_class:
            yield from _members(value.cast(field.type), level)
        else:
            yield (f"{field.name} = " if field.name else "") + summary(value[field], level + 1)


def summary(value: Any, level: int = 0) -> str:
    if not isinstance(value, gdb.Value):
        return str(value)
    kind = value.type.strip_typedefs()
    if kind.code in (gdb.TYPE_CODE_REF, gdb.TYPE_CODE_RVALUE_REF):
        return summary(value.referenced_value(), level)
    if is_string_array(kind) and in_fortran():
        with contextlib.suppress(Unallocated):
            return _braced((summary(one, level + 1) for one in elements(text_of(value))), level)
        return "<not allocated>"
    printer = gdb.default_visualizer(value)
    if hasattr(printer, "children"):
        return _of_container(printer, level)
    if printer is None and _is_array(value):
        return _of_array(value, level)
    if printer is None and kind.code in (gdb.TYPE_CODE_STRUCT, gdb.TYPE_CODE_UNION):
        names = [field.name for field in kind.fields()]
        if names == ["_M_elems"]:  # std::array
            return summary(value["_M_elems"], level)
        if is_container(kind):
            found = Polymorphic(value)
            return summary(found.value(), level) if found.address() != 0 else "<not allocated>"
        return _braced(_members(value, level), level)
    return str(value.format_string(max_elements=_LONGEST_SCALAR))


def take(*handles: str) -> Dict[str, str]:
    """The texts of those handles that have got a value since the last call, and can be read."""
    found = {}
    for handle in handles:
        if handle in _values:
            with contextlib.suppress(Exception):  # a printer can raise anything for an object that is not set
                found[handle] = summary(_values.pop(handle))
    return found
