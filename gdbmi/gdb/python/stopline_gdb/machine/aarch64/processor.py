"""The processor, as the other helpers see it. See also the module of x86-64."""
import ctypes
from typing import Any, Tuple

import gdb  # type: ignore

DWARF_REGISTERS = [f"x{number}" for number in range(31)] + ["sp"]
DWARF_ARGUMENTS = list(range(8))
RED_ZONE = 0
SYS_TGKILL = 131
_AT_HWCAP, _HAS_SVE = 16, 1 << 22
# Writing the plain set would clear the rest of SVE's registers.
VECTOR_SET = 0x405 if ctypes.CDLL(None).getauxval(ctypes.c_ulong(_AT_HWCAP)) & _HAS_SVE else 2
RESULT = 0
LINK, SP, PC, _STATE = 30, 31, 32, 33
_STEP_AND_BRANCH_BITS = 1 << 21 | 3 << 10
_SYSTEM_CALL = b"\x01\0\0\xd4"


def register(name: str) -> int:
    return int(gdb.newest_frame().read_register(name)) % 2 ** 64


def thread_pointer() -> int:
    return register("tpidr")


def in_system_call() -> bool:
    """The kernel has moved the thread back to a call that it will repeat."""
    code = bytes(gdb.selected_inferior().read_memory(register("pc") - 4, 8))
    return _SYSTEM_CALL in (code[:4], code[4:])


def place_of_argument(index: int) -> Tuple[int, int]:
    """At the first instruction of a function: a register's DWARF number, and -1 or the offset from its address."""
    if index < len(DWARF_ARGUMENTS):
        return index, -1
    return SP, 8 * (index - len(DWARF_ARGUMENTS))


def argument(index: int) -> int:
    """An integer or pointer, at the first instruction of a function."""
    number, offset = place_of_argument(index)
    word = register(DWARF_REGISTERS[number])
    if offset < 0:
        return word
    return int.from_bytes(bytes(gdb.selected_inferior().read_memory(word + offset, 8)), "little")


def is_misread_when_displaced(_code: bytes) -> bool:
    return False


def enter_call(words: Any, function: int, return_address: int) -> None:
    """Changes ptrace's general registers, so that the thread calls a function without arguments."""
    words[LINK], words[PC] = return_address, function
    words[SP] = words[SP] // 16 * 16
    words[_STATE] &= ~_STEP_AND_BRANCH_BITS
