"""The stubs that evaluate conditions in the rank: their memory, their jumps, and the threads in them.

This goes behind gdb's back, so all threads must be stopped. See resources/docs/internals/conditions.md.
"""
import bisect
import contextlib
import json
import mmap
import os
import struct
from typing import Any, Dict, Iterator, List, NamedTuple, Optional, Tuple

import gdb  # type: ignore

from stopline_gdb.machine import ptrace
from stopline_gdb.machine import stub_frame as machine
from stopline_gdb.machine.processor import RESULT
from stopline_gdb.stops.breakpoints import discount

STUB_BYTES = 8 * mmap.PAGESIZE
_CODE_BYTES = 6 * mmap.PAGESIZE  # a description follows, for the next gdb
_MAGIC = b"stopline stub 1\n"
_MAP_FIXED_NOREPLACE = 0x100000
_COUNTER = struct.Struct("qqq")  # hits left, hits granted, Stopline's number of the breakpoint
_HANDLER_STACK_BYTES = 1 << 18


class Refusal(Exception):
    """The condition stays with gdb. The text completes "because"."""


def tell(*words: Any) -> None:
    """To RankConditions."""
    gdb.write(f"stopline-patches {json.dumps(words)}\n", gdb.STDLOG)


class Memory:
    """Also writes to code."""

    def __init__(self, process: Optional[int] = None) -> None:
        self.path = f"/proc/{process or gdb.selected_thread().ptid[1]}/mem"

    def read(self, address: int, size: int) -> bytes:
        """Shorter where the memory ends."""
        with open(self.path, "rb", buffering=0) as file, contextlib.suppress(OSError):
            return os.pread(file.fileno(), size, address)
        return b""

    def write(self, address: int, contents: bytes) -> None:
        with open(self.path, "r+b", buffering=0) as file:
            if os.pwrite(file.fileno(), contents, address) != len(contents):
                raise OSError(f"cannot write at {address:#x}")


def _mappings() -> Iterator[Tuple[int, int, List[str]]]:
    with open(f"/proc/{gdb.selected_thread().ptid[1]}/maps", errors="replace") as file:
        for line in file:
            places, *rest = line.split()
            begin, end = places.split("-")
            yield int(begin, 16), int(end, 16), rest


def free_places(site: int) -> Iterator[int]:
    """Room for stubs below the site. The farthest comes first, so that the program's next mappings stay in place."""
    taken = [(begin, end) for begin, end, _ in _mappings()]
    if site < machine.REACH + (1 << 32):  # low addresses must go on faulting
        yield from range(taken[0][0] - STUB_BYTES, 1 << 20, -STUB_BYTES)
        return
    place = (site - machine.REACH) // STUB_BYTES * STUB_BYTES
    for begin, end in taken:
        while place + STUB_BYTES <= min(begin, site):
            yield place
            place += STUB_BYTES
        place = max(place, end)


def map_memory(address: int, size: int, protection: int) -> None:
    """The selected thread makes the call. It must not be in a system call."""
    thread, memory = gdb.selected_thread(), Memory()
    number = thread.ptid[1]
    place, registers = machine.place_of(number), ptrace.register_set(number, ptrace.GENERAL_SET)
    original = memory.read(place, len(machine.SYSTEM_CALL))
    try:
        memory.write(place, machine.SYSTEM_CALL)
        machine.prepare_mapping(number, address, size, protection,
                                mmap.MAP_PRIVATE | mmap.MAP_ANONYMOUS | _MAP_FIXED_NOREPLACE, -1, 0)
        if not ptrace.step(thread) or ptrace.general_registers(number)[RESULT] != address:
            raise Refusal("the rank cannot get memory for the code")
    finally:
        memory.write(place, original)
        ptrace.set_register_set(number, ptrace.GENERAL_SET, registers)


class Stage(NamedTuple):
    """See replay/seeker/mechanisms/condition/stub.h."""

    begin: int
    pc: int
    stack: int
    saved: int
    counted: int
    displaced: int


class Stub:
    def __init__(self, origin: int, facts: Dict[str, Any]) -> None:
        self.origin, self.facts = origin, facts
        self.site: int = facts["site"]
        self.counter: int = facts["counter"]
        self.jump, self.original = bytes.fromhex(facts["jump"]), bytes.fromhex(facts["original"])
        self.stages = [Stage(*numbers) for numbers in facts["stages"]]
        self.end: int = facts["end"]
        # The copies of the displaced instructions that follow the first one.
        self.copies = {one.pc: one.begin for one in reversed(self.stages)
                       if one.displaced and self.site < one.pc < self.end}

    def load(self, code: bytes) -> None:
        description = _MAGIC + json.dumps(self.facts).encode()
        if len(code) >= _CODE_BYTES or len(description) >= STUB_BYTES - _CODE_BYTES:
            raise Refusal("the expression is too long")
        map_memory(self.origin, STUB_BYTES, mmap.PROT_READ | mmap.PROT_EXEC)
        Memory().write(self.origin, code.ljust(_CODE_BYTES, b"\0") + description)

    def stage_at(self, place: int) -> Optional[Stage]:
        if not self.origin <= place < self.origin + _CODE_BYTES:
            return None
        return self.stages[bisect.bisect_right([one.begin for one in self.stages], place) - 1]

    def is_awaited(self) -> bool:
        """A signal handler may return into the displaced instructions."""
        places = [struct.pack("P", place) for place in self.copies]
        stacks = (Memory().read(machine.stack_of(thread), _HANDLER_STACK_BYTES) for thread in threads() if places)
        return any(place in stack for stack in stacks for place in places)

    def is_inserted(self) -> bool:
        return Memory().read(self.site, len(self.jump)) == self.jump

    def is_outdated(self) -> bool:
        """The library has put an atomic instruction back since. The first byte may be a breakpoint."""
        return Memory().read(self.site, len(self.jump))[1:] not in (self.original[1:], self.jump[1:])

    def insert(self) -> None:
        for thread in threads():
            copy = self.copies.get(machine.place_of(thread))
            if copy is not None:
                machine.move(thread, copy)
        Memory().write(self.site, self.jump)

    def remove(self, memory: Memory) -> None:
        """In a fork, gdb may have set or restored the first byte. Other code may have taken the place."""
        found = memory.read(self.site, len(self.jump))
        if found != self.original and (found[1:] == self.jump[1:] or found == machine.TRAP + self.original[1:]):
            memory.write(self.site, self.original)

    def disable(self, memory: Memory) -> None:
        """For good. The threads of a checkpoint can be anywhere in the stub."""
        self.remove(memory)
        if memory.read(self.origin + _CODE_BYTES, len(_MAGIC)) == _MAGIC:
            begin, end = self.facts["evaluation"]
            memory.write(begin, machine.NO_OPERATION * (end - begin))
            memory.write(self.facts["trap"], machine.NO_OPERATION)


def threads() -> List[int]:
    """Without those that are ending."""
    found = []
    for thread in gdb.selected_inferior().threads():
        with contextlib.suppress(ValueError):
            machine.place_of(thread.ptid[1])
            found.append(thread.ptid[1])
    return found


def grant(counter: int, number: int, hits: int) -> None:
    Memory().write(counter, _COUNTER.pack(hits, hits, number))


def collect(counter: int) -> Tuple[int, int]:
    """Ends a grant. Reports and returns the breakpoint's number, and the hits that the rank has ignored."""
    left, granted, number = _COUNTER.unpack(Memory().read(counter, _COUNTER.size))
    grant(counter, number, 0)
    ignored = granted - min(max(left, 0), granted)
    if ignored:
        tell("ignored", number, ignored)
    return number, ignored


def withdraw(stubs: List[Stub]) -> Dict[int, Tuple[Stub, Stage]]:
    """Removes the jumps, and moves each thread out of its stub. Returns where those threads were."""
    memory, moved = Memory(), {}
    for stub in stubs:
        stub.remove(memory)
    for thread in threads():
        place = machine.place_of(thread)
        for stub in stubs:
            stage = stub.stage_at(place)
            if stage is not None:
                machine.leave(thread, stage, memory.read)
                moved[thread] = stub, stage
                if stage.counted:  # gdb will see this hit
                    left, granted, number = _COUNTER.unpack(memory.read(stub.counter, _COUNTER.size))
                    memory.write(stub.counter, _COUNTER.pack(left + 1, granted, number))
    refresh_gdb()
    return moved


def refresh_gdb() -> None:
    for cache in ("register-cache", "dcache"):
        gdb.execute(f"maintenance flush {cache}", to_string=True)


def remove_leftovers() -> bool:
    """Those of a gdb that has died. True if there were any."""
    memory, stubs = Memory(), []
    for begin, end, (permissions, *rest) in _mappings():
        # The kernel merges neighbours. An anonymous mapping has no fourth field.
        for origin in range(begin, end, STUB_BYTES) if permissions == "r-xp" and len(rest) == 3 else ():
            description = memory.read(origin + _CODE_BYTES, STUB_BYTES - _CODE_BYTES)
            if not description.startswith(_MAGIC):
                break
            stubs.append(Stub(origin, json.loads(description[len(_MAGIC):].rstrip(b"\0"))))
    if stubs:
        withdraw(stubs)
    for stub in stubs:
        stub.disable(memory)
        if stub.counter:
            discount(*collect(stub.counter))
    return bool(stubs)
