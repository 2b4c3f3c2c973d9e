"""Keeps the AVX-512 registers across gdb's function calls. Before version 14, gdb assumes Intel's XSAVE layout."""
import contextlib
from typing import Any, Dict, Set

import gdb  # type: ignore

from stopline_gdb.machine.processor import VECTOR_SET
from stopline_gdb.machine.ptrace import register_set, set_register_set

_IN_USE = 512  # the offset of the first byte of XSTATE_BV
_AVX512_BITS = 0xE0
_AFTER_AVX = 832

_saved: Dict[int, bytes] = {}  # by thread
_calling: Set[int] = set()


def _restore(thread: int) -> None:
    """Leaves the older registers, which hold the call's result or the user's assignments."""
    with contextlib.suppress(ValueError):  # the thread has ended
        saved, state = _saved[thread], bytearray(register_set(thread, VECTOR_SET))
        state[_IN_USE] = state[_IN_USE] & ~_AVX512_BITS | saved[_IN_USE] & _AVX512_BITS
        state[_AFTER_AVX:] = saved[_AFTER_AVX:]
        set_register_set(thread, VECTOR_SET, bytes(state))


def on_call(event: Any) -> None:
    thread = event.ptid[1]
    if isinstance(event, gdb.InferiorCallPreEvent):
        _calling.add(thread)
        # While a condition is evaluated, the thread counts as running, and an earlier state is out of date.
        if thread not in _saved or gdb.selected_thread().is_running():
            with contextlib.suppress(ValueError):
                _saved[thread] = register_set(thread, VECTOR_SET)
    else:
        _calling.discard(thread)
        if thread in _saved:
            _restore(thread)


def _on_resume(_event: Any) -> None:
    """gdb writes its own copy of the registers after on_call(), which can damage them again."""
    if not _calling:
        for thread in list(_saved):
            _restore(thread)
        _saved.clear()


def _on_stop(_event: Any) -> None:
    """A state that was saved for a false condition belongs to another place."""
    if not _calling:
        _saved.clear()


gdb.events.cont.connect(_on_resume)
gdb.events.stop.connect(_on_stop)
