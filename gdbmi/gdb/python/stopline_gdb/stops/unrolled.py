"""One stop in each copy of an optimised line. gdb has only one for each block of the source."""
import os
from typing import Any, Dict, List, Set

import gdb  # type: ignore

from stopline_gdb.frames.statement_order import copies_around

_MOST_FUNCTIONS = 16  # each needs a process
_REMEDY = "Choose a line outside the loop, or compile the file with -O1."


class Unrolled:
    """`stops` keeps those of the given ones that suit. `doubt` is empty, or has a reason and a remedy."""

    def __init__(self, line: int, stops: List[int], rows: Dict[int, bool]) -> None:
        """`rows` has the addresses at which gdb shows the line, and whether a statement begins there."""
        self._rows = rows
        self.stops = list(stops)
        self.doubt: List[str] = []
        symtab = gdb.find_pc_line(min(rows)).symtab if rows else None
        covered: Set[int] = set()
        pending = (row for row in sorted(rows) if row not in covered)
        for count, row in enumerate(pending):
            found = copies_around(row, symtab, line)
            if found is None or symtab is None:
                break
            covered.update(found["code"])
            reason = "has too many copies" if count == _MOST_FUNCTIONS and found["repeats"] else found["doubt"]
            if reason and not self.doubt:
                self.doubt = [f"line {line} of {os.path.basename(symtab.filename)} {reason}", _REMEDY]
            if count == _MOST_FUNCTIONS:
                break
            if len(found["copies"]) > (0 if found["repeats"] else 1):
                self._replace(found)

    def _stop_in(self, stop: int, first: int, last: int) -> int:
        marks = sorted(row for row, begins in self._rows.items() if begins)
        return next((one for one in [*self.stops, *marks] if first <= one <= last), stop)

    def _replace(self, found: Any) -> None:
        chosen = [self._stop_in(*copy) for copy in found["copies"]]
        kept = [one for one in self.stops if one in chosen or one not in found["code"]]
        self.stops = list(dict.fromkeys([*kept, *chosen]))
