"""Shows the elements of a library's matrix class in place of its members. The seeker knows the layouts."""
import contextlib
import math
from typing import Any, Dict, Iterator, Optional, Tuple, Union

import gdb  # type: ignore

from stopline_gdb.expressions import dialogue
from stopline_gdb.expressions.shapes import REFERENCES, Shape
from stopline_gdb.frames.viewpoint import Viewpoint

_MOST_ELEMENTS = 1 << 40  # An object with more has not been constructed.
_views: Dict[str, Optional[Viewpoint]] = {}  # For each class, a line whose seeker has found it, or None.


class _Printer:
    """The elements are listed row by row. Each has its subscripts as the source writes them."""

    def __init__(self, shape: Shape, brackets: str) -> None:
        self._shape, self._brackets = shape, brackets
        self.extents = [-1 if one.upper is None else one.upper + 1 for one in shape.dimensions]

    def display_hint(self) -> str:
        return "array"

    def to_string(self) -> str:
        return "".join(f"[{extent}]" for extent in self.extents)

    def children(self) -> Iterator[Tuple[str, Any]]:
        for position in range(math.prod(self.extents)):
            subscripts = [position // math.prod(self.extents[axis + 1:]) % extent
                          for axis, extent in enumerate(self.extents)]
            yield self._brackets.format(",".join(map(str, subscripts))), self._shape.element(subscripts)


class _LostPrinter:
    def to_string(self) -> str:
        return "<optimized out>"


def _shape_of(value: Any, name: str) -> Optional[Shape]:
    """A variable object is also printed while a frame without debug information is selected."""
    view = _views[name] if name in _views else Viewpoint.of_frame()
    if view is None or view.fortran:
        return None
    _views[name] = view
    shape = dialogue.matrix_in(view, value, name)
    if shape is None:
        _views[name] = None
    return shape


def printer_for(value: Any) -> Union[_Printer, _LostPrinter, None]:
    """None if the layout is unknown, or if the object's extents are impossible."""
    with contextlib.suppress(gdb.error, ValueError):
        value = value.referenced_value() if value.type.strip_typedefs().code in REFERENCES else value
        name = value.type.strip_typedefs().tag
        try:
            shape = _shape_of(value, name)
        except gdb.error:
            return _LostPrinter() if value.is_optimized_out else None
        printer = _Printer(shape, "[{}]" if name.startswith("std::") else "({})") if shape is not None else None
        if printer is not None and min(printer.extents) >= 0 and math.prod(printer.extents) <= _MOST_ELEMENTS:
            return printer
    return None


gdb.events.clear_objfiles.connect(lambda _event: _views.clear())
