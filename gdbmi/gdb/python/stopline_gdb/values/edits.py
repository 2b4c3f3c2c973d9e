"""Calls of the program's functions that the user makes for their side effects."""
import contextlib
from typing import Iterator

import gdb  # type: ignore


@contextlib.contextmanager
def breakpoints_off() -> Iterator[None]:
    """A stop inside such a call would be a place that no replay reaches. Stopline's own breakpoints stay."""
    points = [point for point in gdb.breakpoints()
              if point.enabled and not (point.location or "").lstrip("*").startswith("stopline_")]
    for point in points:
        point.enabled = False
    try:
        yield
    finally:
        for point in points:
            if point.is_valid():
                point.enabled = True


def call(command: str) -> str:
    with breakpoints_off():
        return str(gdb.execute(command, to_string=True))
