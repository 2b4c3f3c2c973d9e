"""Interrupts a request that only reads, as Ctrl+C would. Otherwise every later request would wait for it.

The limit counts gdb's processor time, so a busy host does not shorten it.
"""
import contextlib
import ctypes
import os
import signal
import time
from typing import Iterator

import gdb  # type: ignore

_setting = os.environ.get("STOPLINE_READ_SECONDS", "")
_SECONDS = int(_setting) if _setting.isdecimal() else 15

# A thread of Python could not run while gdb holds the interpreter's lock.
_library = ctypes.CDLL("librt.so.1")
_timer = ctypes.c_void_p()
_event = (ctypes.c_int * 16)(0, 0, signal.SIGINT)  # a struct sigevent with SIGEV_SIGNAL
_has_timer = _library.timer_create(time.CLOCK_THREAD_CPUTIME_ID, _event, ctypes.byref(_timer)) == 0


def set_limit(factor: int) -> None:
    """0 ends the limit. The signal repeats each second, because gdb goes on after an interrupted printer."""
    if _has_timer:
        _library.timer_settime(_timer, 0, (ctypes.c_long * 4)(1, 0, factor * _SECONDS, 0), None)


@contextlib.contextmanager
def limited(factor: int) -> Iterator[None]:
    set_limit(factor)
    try:
        yield
    finally:
        set_limit(0)


# gdb would pass the signal to a running program.
gdb.events.inferior_call.connect(lambda _event: set_limit(0))
gdb.events.cont.connect(lambda _event: set_limit(0))
