"""Lets a script import installed packages without a stop of gdb at each of their libraries.

That is allowed while all breakpoints are at addresses, since any other one could bind in the next library. The other
half is QuietLoad in tracelib/preload/features/loader/quiet_load.h.
"""
import contextlib
import re
from typing import Any, Dict, Optional

import gdb  # type: ignore

_ALLOWED, _HAPPENED = 0, 1
_flags: Dict[int, Optional[int]] = {}  # their address by process; None until gdb has the library's symbols


def _address() -> Optional[int]:
    process = gdb.selected_inferior().pid
    if process in _flags and _flags[process] is None:
        with contextlib.suppress(gdb.error):  # the library of an old image has no flags
            text = gdb.execute("with language c -- info address stopline_quiet_loads", to_string=True)
            _flags[process] = int(re.findall(r"0x[0-9a-f]+", text)[-1], 16)
    return _flags.get(process)


def _allow(gone: Any = None) -> None:
    address = _address()
    if address is not None:
        allowed = all((point.location or "*").startswith(("*", "stopline_"))
                      for point in gdb.breakpoints() if point is not gone)
        with contextlib.suppress(gdb.error):  # the process has ended
            gdb.selected_inferior().write_memory(address + _ALLOWED, bytes([allowed]))


def list_libraries() -> None:
    """Runs before gdb reports a stop, so the debugger knows all libraries by then."""
    inferior = gdb.selected_inferior()
    address = _address()
    with contextlib.suppress(gdb.error):  # the process has ended
        if address is not None and any(bytes(inferior.read_memory(address + _HAPPENED, 1))):
            inferior.write_memory(address + _HAPPENED, b"\0")
            gdb.execute("sharedlibrary ^$", to_string=True)  # it updates the list, and matches nothing


def start() -> None:
    """For the current process, from the next change of a breakpoint on."""
    _flags.clear()
    _flags[gdb.selected_inferior().pid] = None


gdb.events.breakpoint_created.connect(lambda point: _allow())
gdb.events.breakpoint_deleted.connect(_allow)
gdb.events.clear_objfiles.connect(lambda event: _flags.update(dict.fromkeys(_flags)))  # as after an exec
gdb.execute(f"define hook-stop\npython sys.modules['{__name__}'].list_libraries()\nend")
