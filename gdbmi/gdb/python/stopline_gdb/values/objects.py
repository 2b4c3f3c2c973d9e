"""The text of Fortran's values that gdb would show as pointers: polymorphic objects and strings of deferred length.

This is no pretty printer, because gdb would then use it for the parts of variable objects too.
"""
import contextlib
import itertools
from typing import Any, FrozenSet, Iterator, Optional

import gdb  # type: ignore

from stopline_gdb.expressions.classes import Polymorphic, components, elements
from stopline_gdb.expressions.extension import is_container
from stopline_gdb.expressions.shapes import REFERENCES
from stopline_gdb.expressions.strings import Unallocated, is_deferred, is_string_array, text_of
from stopline_gdb.frames.language import in_fortran
from stopline_gdb.frames.lost_records import is_lost

_MOST_ELEMENTS = 200
_MOST_PARTS = 2000
_MOST_LEVELS = 20


def hides_value(kind: Any, around: FrozenSet[str] = frozenset()) -> bool:
    """`around` has the types that contain this one."""
    kind = kind.strip_typedefs()
    if is_container(kind) or is_deferred(kind) or is_string_array(kind):
        return True
    if kind.code in (gdb.TYPE_CODE_ARRAY, *REFERENCES):
        return hides_value(kind.target(), around)
    return bool(kind.code == gdb.TYPE_CODE_STRUCT and kind.name not in around
                and any(hides_value(field.type, around | {kind.name}) for field in kind.fields()))


class _Writer:
    def __init__(self) -> None:
        self._left = _MOST_PARTS

    def _object(self, container: Any, level: int) -> str:
        found = Polymorphic(container)
        is_pointer = container.type.strip_typedefs().name.endswith("p")
        if found.address() == 0:
            return "<not associated>" if is_pointer else "<not allocated>"
        if is_pointer and level > 0:  # pointers can form cycles
            return f"<{found.dynamic_type().name} at {found.address():#x}>"
        if found.is_array:
            return self._listed((one for _, one in found.parts()), level, True)
        return self.text(found.value(), level, True)

    def _listed(self, values: Iterator[Any], level: int, is_dynamic: bool) -> str:
        texts = [self.text(one, level + 1, is_dynamic) for one in itertools.islice(values, _MOST_ELEMENTS)]
        return f"({', '.join(texts)}{', ...' if next(values, None) is not None else ''})"

    def _part(self, value: Any, level: int) -> str:
        try:
            return self.text(value, level)
        except (gdb.error, ValueError) as error:
            return f"<error: {error}>"

    def text(self, value: Any, level: int, is_dynamic: bool = False) -> str:
        """The inherited components of a dynamic type are listed like its own."""
        if not isinstance(value, gdb.Value):
            return str(value)
        kind = value.type.strip_typedefs()
        self._left -= 1
        if self._left < 0 or level > _MOST_LEVELS:
            return "..."
        if kind.code in REFERENCES:
            return self.text(value.referenced_value(), level)
        if is_lost(value) or not (hides_value(kind) or (is_dynamic and kind.code == gdb.TYPE_CODE_STRUCT)):
            return str(value)
        if is_container(kind):
            return self._object(value, level)
        if is_deferred(kind) or is_string_array(kind):
            with contextlib.suppress(Unallocated):
                return str(text_of(value))
            return "<not allocated>"
        if kind.code == gdb.TYPE_CODE_ARRAY:
            has_elements = value.address is None or int(value.address) != 0
            is_allocated = has_elements and not str(kind).endswith(":)")
            return self._listed(elements(value), level, False) if is_allocated else str(value)
        return f"( {', '.join(f'{name} = {self._part(part, level + 1)}' for name, part in components(value))} )"


def better_text(value: Any) -> Optional[str]:
    """None if gdb's own text serves, or if the value is not set."""
    with contextlib.suppress(gdb.error, ValueError):
        return _Writer().text(value, 0) if hides_value(value.type) else None
    return None


def text_of_row(value: Any) -> Optional[str]:
    """As better_text(). In a list of variables, a polymorphic object also names its dynamic type."""
    text = better_text(value)
    target = value.referenced_value() if value.type.strip_typedefs().code in REFERENCES else value
    if text is None or not is_container(target.type.strip_typedefs()):
        return text
    found = Polymorphic(target)
    if found.address() == 0 or found.is_array:
        return text
    return f"{found.dynamic_type().name} at {found.address():#x} {text}"


def shown(value: Any) -> str:
    """The text of a value in any language."""
    text = better_text(value) if in_fortran() else None
    return str(value) if text is None else text
