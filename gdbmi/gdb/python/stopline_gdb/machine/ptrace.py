"""Calls a function in a stopped thread with ptrace, for which gdb's own thread has the right.

gdb's calls are not safe at any instruction: they deliver pending signals, and do not restore the AMX registers.
"""
import array
import contextlib
import ctypes
import os
import signal
import sys
import time
from typing import Any, Iterator

from stopline_gdb.machine import processor

_CONTINUE, _STEP, _GET_EVENT = 7, 9, 0x4201
GENERAL_SET = 1
_GET_SIGNAL, _SET_SIGNAL, _GET_SET, _SET_SET, _GET_MASK, _SET_MASK = 0x4202, 0x4203, 0x4204, 0x4205, 0x420A, 0x420B
_ALL_THREADS = 0x40000000
_SENT_TO_THREAD = -6
_SECONDS = 30

_libc = ctypes.CDLL(None, use_errno=True)


def _ptrace(request: int, thread: int, address: int, data: Any) -> None:
    pointer = None if data is None else ctypes.byref(data)
    if _libc.ptrace(ctypes.c_long(request), ctypes.c_long(thread), ctypes.c_long(address), pointer) != 0:
        raise ValueError(f"The thread cannot be made to call a function: {os.strerror(ctypes.get_errno())}.")


def register_set(thread: int, number: int) -> bytes:
    state = ctypes.create_string_buffer(1 << 16)
    vector = (ctypes.c_uint64 * 2)(ctypes.addressof(state), len(state))
    _ptrace(_GET_SET, thread, number, vector)
    return state.raw[:vector[1]]


def set_register_set(thread: int, number: int, contents: bytes) -> None:
    state = ctypes.create_string_buffer(contents, len(contents))
    _ptrace(_SET_SET, thread, number, (ctypes.c_uint64 * 2)(ctypes.addressof(state), len(state)))


def block_signals(thread: int) -> int:
    """Blocks all but those of faults, and returns the earlier mask."""
    mask = ctypes.c_uint64()
    _ptrace(_GET_MASK, thread, 8, mask)
    faults = (signal.SIGTRAP, signal.SIGSEGV, signal.SIGBUS, signal.SIGSYS, signal.SIGFPE, signal.SIGILL)
    set_signal_mask(thread, ~sum(1 << (one - 1) for one in faults))
    return mask.value


def set_signal_mask(thread: int, mask: int) -> None:
    _ptrace(_SET_MASK, thread, 8, ctypes.c_uint64(mask))


def _is_for_thread(thread: int) -> bool:
    """The signal at which the thread has stopped was not sent to the whole process."""
    signal_info = (ctypes.c_int * 32)()
    _ptrace(_GET_SIGNAL, thread, 0, signal_info)
    return bool(signal_info[2] == _SENT_TO_THREAD)


def _pause(process: int, thread: int, for_thread: bool) -> None:
    """gdb stops threads with SIGSTOP too. A Pause in a thread's own queue could merge with that one, and get lost."""
    if for_thread:
        _libc.syscall(processor.SYS_TGKILL, process, thread, signal.SIGSTOP)
    else:
        os.kill(process, signal.SIGSTOP)


def _run_to_trap(process: int, thread: int, request: int = _CONTINUE) -> bool:
    """False if the thread stops in another way. A Pause that comes meanwhile is sent again."""
    deadline, late = time.monotonic() + _SECONDS, False
    pauses = []
    _ptrace(request, thread, 0, None)
    while True:
        # The end of the process is left for gdb to find.
        seen = os.waitid(os.P_PID, thread, os.WEXITED | os.WSTOPPED | os.WNOHANG | os.WNOWAIT | _ALL_THREADS)
        if seen is None:
            if not late and time.monotonic() > deadline:
                late = True
                _libc.syscall(processor.SYS_TGKILL, process, thread, signal.SIGSTOP)
            time.sleep(0.0005)
        elif seen.si_code != os.CLD_TRAPPED:
            return False
        elif os.WSTOPSIG(os.waitpid(thread, _ALL_THREADS)[1]) == signal.SIGSTOP and not late:
            pauses.append(_is_for_thread(thread))
            _ptrace(request, thread, 0, None)
        else:
            for for_thread in pauses:
                _pause(process, thread, for_thread)
            return seen.si_status == signal.SIGTRAP


@contextlib.contextmanager
def _without_signals(thread: int) -> Iterator[None]:
    signal_info = ctypes.create_string_buffer(128)
    with contextlib.suppress(ValueError):  # a process that was stopped before gdb attached has none
        _ptrace(_GET_SIGNAL, thread, 0, signal_info)
    mask = block_signals(thread)
    try:
        yield
    finally:
        set_signal_mask(thread, mask)
        _ptrace(_SET_SIGNAL, thread, 0, signal_info)


def general_registers(thread: int) -> "array.array[int]":
    return array.array("Q", register_set(thread, GENERAL_SET))


def call(thread: Any, function: int, trap: int) -> int:
    """The function has no arguments, and returns to the breakpoint instruction at `trap`."""
    process, number, _ = thread.ptid
    saved = {kind: register_set(number, kind) for kind in (GENERAL_SET, processor.VECTOR_SET)}
    entry = array.array("Q", saved[GENERAL_SET])
    processor.enter_call(entry, function, trap)
    with _without_signals(number):
        try:
            set_register_set(number, GENERAL_SET, entry.tobytes())
            if not _run_to_trap(process, number):
                raise ValueError("The interpreter cannot be asked at this instruction. Let the rank run on a little.")
            return general_registers(number)[processor.RESULT]
        finally:
            for kind, contents in saved.items():
                set_register_set(number, kind, contents)


def step(thread: Any) -> bool:
    """Executes one instruction behind gdb's back. False if it faults; the signal is discarded."""
    process, number, _ = thread.ptid
    with _without_signals(number):
        return _run_to_trap(process, number, _STEP)


def stop_at_signal(process: int, thread: int, signal_info: bytes) -> None:
    """Brings a thread to the delivery of this signal, without running an instruction."""
    number = int.from_bytes(signal_info[:4], sys.byteorder)
    mask = ctypes.c_uint64()
    _ptrace(_GET_MASK, thread, 8, mask)
    set_signal_mask(thread, ~(1 << (number - 1)))
    _libc.syscall(processor.SYS_TGKILL, process, thread, number)
    status = 0
    while not (os.WIFSTOPPED(status) and os.WSTOPSIG(status) == number):  # SIGSTOP can come first
        _ptrace(_CONTINUE, thread, 0, None)
        status = os.waitpid(thread, _ALL_THREADS)[1]
    set_signal_mask(thread, mask.value)
    _ptrace(_SET_SIGNAL, thread, 0, ctypes.create_string_buffer(signal_info, len(signal_info)))


def pending_signal(thread: int) -> int:
    """The signal at which the thread has stopped, even if gdb has not reported it yet."""
    signal_info = (ctypes.c_int * 32)()
    with contextlib.suppress(ValueError):
        _ptrace(_GET_SIGNAL, thread, 0, signal_info)
    return int(signal_info[0])


def forked_child(thread: int) -> int:
    """Of a thread that has stopped in a fork."""
    child = ctypes.c_uint64()
    _ptrace(_GET_EVENT, thread, 0, child)
    return child.value
