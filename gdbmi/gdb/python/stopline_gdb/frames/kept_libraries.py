"""Keeps the symbols of libraries while gdb goes from one past process to the next.

At each attach, gdb closes all libraries and opens them again. It shares the symbols and the index of a file among all
its users, so they survive if a placeholder has the file open meanwhile. Placeholders lie at addresses that no process
has, and they exist only during the attach.
"""
import contextlib
import os
import re
from typing import List

import gdb  # type: ignore

_FIRST_PLACE = 1 << 62
_SPACING = 1 << 40
# During the attach, gdb looks for the thread library and the loader's hooks, and would find the placeholder's.
_SEARCHED_AT_ATTACH = re.compile(r"(libc|libpthread|ld)[-.]")

_held: List[str] = []


def _as_argument(path: str) -> str:
    return re.sub(r"""([\s"'\\])""", r"\\\1", path)


def _libraries() -> List[str]:
    """Those whose symbols gdb has read from a file of this host."""
    program = gdb.current_progspace().filename
    paths = (one.filename for one in gdb.objfiles() if one.owner is None)
    return [path for path in paths if path != program and os.path.isabs(path) and path.isprintable()
            and not _SEARCHED_AT_ATTACH.match(os.path.basename(path))]


def hold() -> None:
    """Call this before an attach."""
    release()  # The last attach may have failed.
    for number, path in enumerate(_libraries()):
        place = _FIRST_PLACE + number * _SPACING
        with contextlib.suppress(gdb.error):  # The file has been deleted.
            # Without the prefix, gdb would follow symbolic links, and take the result for another file.
            gdb.execute(f"add-symbol-file target:{_as_argument(path)} -readnever -o {place:#x}", to_string=True)
            _held.append(path)


def release() -> None:
    """Call this after an attach, before any name is looked up."""
    while _held:
        gdb.execute(f"remove-symbol-file {_as_argument(_held.pop())}", to_string=True)
