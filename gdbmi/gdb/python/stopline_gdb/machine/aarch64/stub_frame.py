"""Only the seeker compiles stubs, so no thread is ever in one. This has the parts that work without them."""
from stopline_gdb.machine.aarch64.processor import PC, SP
from stopline_gdb.machine.ptrace import general_registers

HAS_STUBS = False


def place_of(thread: int) -> int:
    return general_registers(thread)[PC]


def stack_of(thread: int) -> int:
    return general_registers(thread)[SP]
