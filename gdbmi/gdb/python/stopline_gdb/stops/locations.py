"""gdb matches `break update` in every scope, and so also finds the C++ functions of the preloaded library."""
import os
from typing import Any, Dict

import gdb  # type: ignore
from stopline_gdb.machine.processor import is_misread_when_displaced

_counts: Dict[int, int] = {}
_checked: Dict[int, Any] = {}


def _is_internal(address: int) -> bool:
    library = os.path.basename(gdb.solib_name(address) or "")
    return library.startswith("libstopline-") and "::" in gdb.format_address(address)


def _choose_stepping(locations: Any) -> None:
    """Stepping in place is always right, but a call in a condition can then time out beside other threads."""
    for location in locations:
        try:
            code = bytes(gdb.selected_inferior().read_memory(location.address, 5))
        except gdb.error:
            continue  # it is not loaded yet, and will be reported again
        if is_misread_when_displaced(code):
            gdb.execute("set displaced-stepping off")
            return


def on_change(point: Any) -> None:
    """Disables those locations, and adapts a new condition. Every hit is a change too."""
    locations = point.locations
    if _checked.get(point.number) != (point.condition, len(locations)):
        _checked[point.number] = point.condition, len(locations)
        _choose_stepping(locations if point.location else ())
        if point.condition and "$" not in point.condition and point.location:
            from stopline_gdb.stops.rewriting import rewrite

            rewrite(point)
    if _counts.get(point.number) == len(locations) or (point.location or "*").startswith(("*", "stopline")):
        return
    _counts[point.number] = len(locations)
    for location in locations:
        if _is_internal(location.address):
            location.enabled = False
