"""Lets a breakpoint's condition call a function in a rank with several threads, which gdb does from version 15.

It needs gdb's all-stop backend, which stops every thread before a condition is evaluated.
"""
import contextlib
from typing import Any, Dict, Tuple

import gdb  # type: ignore

from stopline_gdb.machine.ptrace import block_signals, set_signal_mask

_earlier: Dict[int, Tuple[str, int]] = {}  # by calling thread: the scheduler locking and the signal mask


def on_call(event: Any) -> None:
    """Runs only the calling thread, because another one could reach the breakpoint meanwhile.

    Signals wait until the call is over. The handler that takes a checkpoint needs the other threads.
    """
    thread = event.ptid[1]
    if isinstance(event, gdb.InferiorCallPreEvent):
        if gdb.selected_thread().is_running():  # only while a condition is evaluated
            _earlier[thread] = gdb.parameter("scheduler-locking"), block_signals(thread)
            gdb.execute("set scheduler-locking on", to_string=True)
            gdb.write("stopline-condition-call\n", gdb.STDLOG)  # the next stop must not take a checkpoint
    elif thread in _earlier:
        locking, mask = _earlier.pop(thread)
        with contextlib.suppress(ValueError, gdb.error):  # the call has ended the rank
            gdb.execute(f"set scheduler-locking {locking}", to_string=True)
            set_signal_mask(thread, mask)
