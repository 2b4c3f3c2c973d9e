"""The processor, as the other helpers see it. Registers are those of the newest frame."""
from typing import Any, Tuple

import gdb  # type: ignore

DWARF_REGISTERS = ["rax", "rdx", "rcx", "rbx", "rsi", "rdi", "rbp", "rsp"] + [f"r{number}" for number in range(8, 16)]
RED_ZONE = 128
SYS_TGKILL = 234
# ptrace's set of the floating-point and vector registers, and the place of a result in its general set.
VECTOR_SET, RESULT = 0x202, 10
_ORIG_RAX, _RIP, _FLAGS, _RSP = 15, 16, 18, 19
_TRAP_AND_DIRECTION_FLAGS = 0x500
_ARGUMENTS = ("rdi", "rsi", "rdx", "rcx", "r8", "r9")
DWARF_ARGUMENTS = [DWARF_REGISTERS.index(name) for name in _ARGUMENTS]


def register(name: str) -> int:
    return int(gdb.newest_frame().read_register(name)) % 2 ** 64


def thread_pointer() -> int:
    return register("fs_base")


def in_system_call() -> bool:
    return register("orig_rax") < 2 ** 63


def place_of_argument(index: int) -> Tuple[int, int]:
    """At the first instruction of a function: a register's DWARF number, and 0 or the offset from its address."""
    if index < len(_ARGUMENTS):
        return DWARF_ARGUMENTS[index], 0
    return DWARF_REGISTERS.index("rsp"), 8 * (index - len(_ARGUMENTS) + 1)


def argument(index: int) -> int:
    """An integer or pointer, at the first instruction of a function."""
    number, offset = place_of_argument(index)
    word = register(DWARF_REGISTERS[number])
    return int.from_bytes(bytes(gdb.selected_inferior().read_memory(word + offset, 8)), "little") if offset else word


def is_misread_when_displaced(code: bytes) -> bool:
    """gdb looks up the opcode of an AVX instruction as if it had no prefix. `code` has at least five bytes.

    It then takes a comparison for a return, and runs on from the entry point. It can also miss an operand that is
    relative to the instruction pointer. It does not know the prefix of AVX-512.
    """
    prefix = {0xc5: 2, 0xc4: 3}.get(code[0])
    if prefix is None:
        return code[0] == 0x62
    opcode, operands = code[prefix:prefix + 2]
    return opcode in (0x0f, 0xc2, 0xc3, 0xca, 0xcb, 0xcf, 0xe8, 0xff) or operands & 0xc7 == 0x05


def enter_call(words: Any, function: int, return_address: int) -> None:
    """Changes ptrace's general registers, so that the thread calls a function without arguments."""
    words[_RSP] = (words[_RSP] - RED_ZONE) // 16 * 16 - 8
    words[_RIP], words[_ORIG_RAX] = function, 2 ** 64 - 1
    words[_FLAGS] &= ~_TRAP_AND_DIRECTION_FLAGS
    gdb.selected_inferior().write_memory(words[_RSP], return_address.to_bytes(8, "little"))
