"""The way in which the parts of the evaluation call back into the whole."""
from typing import Any, Callable, NamedTuple


class Reader(NamedTuple):
    """Reads the selected frame. Bounds and subscripts are expressions, so the evaluation passes itself to its parts."""
    evaluate: Callable[[str], Any]
    frame_locals: Callable[[], Any]
    polymorphic_shape: Callable[[Any], Any]
