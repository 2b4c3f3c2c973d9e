"""The gdb of a probe starts without the symbols of libraries."""
import contextlib
import os
import re

import gdb  # type: ignore

_TAIL = 16384  # bytes of an ELF file, which hold the names of its sections


def load_described_libraries() -> None:
    """A library with debug information can define the variables and modules that an expression names."""
    for path in re.findall(r"\sNo\s+(/.*)", gdb.execute("info sharedlibrary", to_string=True)):
        with contextlib.suppress(OSError, gdb.error), open(path, "rb") as file:
            file.seek(max(os.path.getsize(path) - _TAIL, 0))
            if b".debug_info" in file.read() and "libstopline-" not in path:
                gdb.execute("sharedlibrary " + re.sub(r"[^\w/]", ".", path), to_string=True)
