"""Tells whether a call creates the element that it returns, as operator[] of a map does for a missing key."""
from typing import Any, Callable, Tuple

import gdb  # type: ignore


class _Counter(gdb.Breakpoint):  # type: ignore
    def __init__(self) -> None:
        super().__init__(function="malloc", qualified=True, internal=True)
        self.calls = 0

    def stop(self) -> bool:
        self.calls += 1
        return False


def evaluate_and_tell_creation(evaluate: Callable[[], Any]) -> Tuple[Any, bool]:
    """Returns the value, and whether the evaluation has allocated memory that a repetition finds in place.

    Temporary objects are allocated both times. The process must be a copy that is thrown away.
    """
    selected = gdb.selected_frame()
    gdb.execute(r"sharedlibrary /lib\(c\|.*alloc.*\)[-.]", to_string=True)
    selected.select()
    counter = _Counter()
    value = evaluate()
    value.fetch_lazy()
    first, counter.calls = counter.calls, 0
    if first > 0:
        evaluate()
    return value, first > counter.calls
