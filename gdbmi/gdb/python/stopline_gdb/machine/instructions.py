"""Instructions, as the seeker's decoder describes them."""
from typing import Dict, NamedTuple, Tuple

import gdb  # type: ignore
from stopline_gdb.seeker import run_seeker

_PAGE = 4096


class Instruction(NamedTuple):
    address: int
    end: int
    target: int = 0  # of a direct jump
    slot: int = 0  # the fixed address from which a jump takes its target
    falls_through: int = 0
    may_leave: int = 1
    repeats: int = 0  # It is a loop by itself.


_decoded: Dict[int, Tuple[bytes, Instruction]] = {}


def _code(address: int, size: int) -> bytes:
    try:
        return bytes(gdb.selected_inferior().read_memory(address, size))
    except gdb.error:
        return bytes(gdb.selected_inferior().read_memory(address, _PAGE - address % _PAGE))


def instruction_at(address: int) -> Instruction:
    """An invalid one has one byte."""
    known = _decoded.get(address)
    if known is None or known[0] != _code(address, len(known[0])):
        code = _code(address, _PAGE)
        _decoded[address] = code[:1], Instruction(address, address + 1)
        for line in (run_seeker("--instructions", address, data=code) or "").splitlines():
            one = Instruction(*map(int, line.split()))
            _decoded[one.address] = code[one.address - address:one.end - address], one
    return _decoded[address][1]
