"""The registers of a thread in the stub of a condition. See replay/seeker/mechanisms/condition/x86_64."""
from typing import Any, Callable

from stopline_gdb.machine.processor import RED_ZONE
from stopline_gdb.machine.ptrace import GENERAL_SET, general_registers, register_set, set_register_set

HAS_STUBS = True
NO_OPERATION, TRAP, SYSTEM_CALL = b"\x90", b"\xcc", b"\x0f\x05"
REACH = 3 << 29  # a jump goes 2 GiB; the rest is for operands of the displaced instructions
_FLAGS_SAVED, _GENERAL_SAVED, _VECTORS_SAVED = 1, 2, 3
# Places in ptrace's sets.
_RAX, _RCX, _RDX, _ORIG_RAX, _RIP, _FLAGS, _RSP = 10, 11, 12, 15, 16, 18, 19
_SYSTEM_ARGUMENTS = (14, 13, 12, 7, 9, 8)
_FLOAT_SET, _MXCSR, _XMM0 = 2, 24, 160
_SYS_MMAP = 9


def place_of(thread: int) -> int:
    return general_registers(thread)[_RIP]


def stack_of(thread: int) -> int:
    return general_registers(thread)[_RSP]


def move(thread: int, place: int, popped_bytes: int = 0) -> None:
    words = general_registers(thread)
    words[_RIP], words[_RSP] = place, words[_RSP] + popped_bytes
    set_register_set(thread, GENERAL_SET, words.tobytes())


def leave(thread: int, stage: Any, read: Callable[[int, int], bytes]) -> None:
    """Gives the thread the registers that it would have without the stub."""
    words = general_registers(thread)
    frame = read(words[_RSP], stage.stack - RED_ZONE) if stage.saved >= _FLAGS_SAVED else b""
    if stage.saved >= _FLAGS_SAVED:
        words[_FLAGS] = int.from_bytes(frame[-8:], "little")
    if stage.saved >= _GENERAL_SAVED:
        for position, register in enumerate((_RAX, _RCX, _RDX)):
            words[register] = int.from_bytes(frame[8 * position:8 * position + 8], "little")
    if stage.saved >= _VECTORS_SAVED:
        state = bytearray(register_set(thread, _FLOAT_SET))
        state[_MXCSR:_MXCSR + 4], state[_XMM0:_XMM0 + 32] = frame[24:28], frame[32:64]
        set_register_set(thread, _FLOAT_SET, bytes(state))
    words[_RIP], words[_RSP] = stage.pc, words[_RSP] + stage.stack
    set_register_set(thread, GENERAL_SET, words.tobytes())


def prepare_mapping(thread: int, *arguments: int) -> None:
    """The SYSTEM_CALL at the thread's place becomes an mmap."""
    words = general_registers(thread)
    words[_RAX], words[_ORIG_RAX] = _SYS_MMAP, 2 ** 64 - 1
    for register, value in zip(_SYSTEM_ARGUMENTS, arguments):
        words[register] = value % 2 ** 64
    set_register_set(thread, GENERAL_SET, words.tobytes())


def has_shadow_stack(status: str) -> bool:
    """`status` is the text of /proc/PID/status. A displaced call would not match its return."""
    return any(line.startswith("x86_Thread_features:") and "shstk" in line for line in status.splitlines())
