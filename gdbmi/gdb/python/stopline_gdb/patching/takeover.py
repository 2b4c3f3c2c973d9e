"""Takes over a rank whose gdb has died. The agent has repaired it, and stopped it with SIGSTOP."""
import os
import re
import signal

import gdb  # type: ignore

from stopline_gdb.machine.processor import in_system_call
from stopline_gdb.machine.ptrace import stop_at_signal
from stopline_gdb.patching.stubs import remove_leftovers

_had_patches = False


def begin(stop_address: str, thread: int, undelivered: str) -> int:
    """Returns this gdb's number of the thread that was stopped at the address, or 0 if none is there."""
    # Ends the job-control stop and discards the SIGSTOPs that are still pending. gdb keeps the threads stopped.
    gdb.execute("handle SIGCONT nostop noprint pass", to_string=True)
    os.kill(gdb.selected_inferior().pid, signal.SIGCONT)
    global _had_patches
    _had_patches = remove_leftovers()
    selected = gdb.selected_thread()
    for candidate in sorted(gdb.selected_inferior().threads(), key=lambda one: (one.num != thread, one.num)):
        candidate.switch()
        if gdb.newest_frame().pc() == int(stop_address, 16):
            if undelivered:
                gdb.execute(f"queue-signal {undelivered}")
            return int(candidate.num)
    selected.switch()
    return 0


def begin_final_state(stop_address: str, thread: int, crash: str, signal_info: str) -> int:
    """As begin(), for a process that was restored from a rank's final state. `signal_info` is hexadecimal."""
    found = begin(stop_address, thread, crash)
    if found and crash:
        process, task, _ = gdb.selected_thread().ptid
        stop_at_signal(process, task, bytes.fromhex(signal_info))
    return found


def unseen_breakpoint() -> str:
    """The address of a breakpoint that the selected thread has just reached. `continue` would step over it."""
    if _had_patches:  # the jump to that breakpoint continues the rank without RankConditions
        from stopline_gdb.patching.patches import before_resume

        before_resume(True)
    frame = gdb.newest_frame()
    listed = re.search(rf"\by\s+0x0*{frame.pc():x}\b", gdb.execute("info breakpoints", to_string=True))
    return hex(frame.pc()) if listed and not in_system_call() else ""
