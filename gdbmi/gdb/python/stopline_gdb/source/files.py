"""The statements of C, C++ and Fortran files, from the scanner in gdbmi/source. It needs no gdb."""
import bisect
import functools
import os
from typing import List, NamedTuple, Optional

from stopline_gdb.seeker import run_seeker


class Statement(NamedTuple):
    """As in SourceFile::listing()."""
    first_line: int
    last_line: int
    last_column: int
    joined_line: int  # equal for those that share lines
    text: str  # as written, after a blank if one precedes it
    code: str  # with empty literals, and Fortran in lower case; empty for a directive


class SourceFile:
    def __init__(self, listing: str, fortran: bool) -> None:
        rows = (line.split("\t") for line in listing.split("\n")[:-1])
        self.statements = [Statement(int(row[0]), int(row[1]), int(row[2]), int(row[3]), *row[4:]) for row in rows]
        self.fortran = fortran
        self._ends = [(one.last_line, one.last_column) for one in self.statements]

    def at(self, line: int, column: int = 0) -> List[Statement]:
        """The statement at a column, or without one all that have a part in the line."""
        first = last = bisect.bisect_left(self._ends, (line, column))
        while last < len(self.statements) and self.statements[last].first_line <= line:
            last += 1
        return self.statements[first:last][:1 if column else None]

    def text_at(self, line: int) -> str:
        """The statements of a line, with their other lines."""
        joined = {one.joined_line for one in self.at(line)}
        text = "".join(one.text for one in self.statements if one.joined_line in joined)
        return os.fsencode(text).decode(errors="replace").strip()


@functools.lru_cache(maxsize=32)
def _scanned(path: str, fortran: bool, _changed_at: int) -> Optional[SourceFile]:
    listing = run_seeker("--statements", path, "fortran" if fortran else "c")
    return SourceFile(listing, fortran) if listing else None


def is_kept(path: str) -> bool:
    """The scanner reads a recording's copy of the file. See gdbmi/source/kept_sources.h."""
    folder = os.environ.get("STOPLINE_KEPT_SOURCES")
    return folder is not None and os.path.isfile(folder + os.path.normpath(path))


def source_file(path: str, fortran: bool) -> Optional[SourceFile]:
    """None if it cannot be read."""
    try:
        return _scanned(path, fortran, os.stat(path).st_mtime_ns)
    except OSError:
        return None
