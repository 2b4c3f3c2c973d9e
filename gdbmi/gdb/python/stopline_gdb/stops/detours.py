"""Hides the jumps by which the library has replaced atomic instructions and readings of the cycle counter.

tracelib/machine/detour.h has the layout of a pad, and atomic_detour.h that of a body.
"""
import sys
from typing import Any, Iterator, NamedTuple, Optional

import gdb  # type: ignore
from stopline_gdb.machine.instructions import Instruction, instruction_at

_PAD_BYTES, _PAD_NAME, _RESUME, _ENTRY, _SELF = 48, slice(17, 24), 24, 32, 40
_BODY_BYTES, _BODY_NAME, _SITE, _LOCK, _STAGES, _OWN_PAD = 256, slice(112, 120), 120, 128, range(160, 202, 3), 208
_FIRST_COPY = 32
_LOCKED_COPY, _UNLOCKING = 2, 3  # kinds of stages


class _FrameId(NamedTuple):
    sp: Any
    pc: Any


class _Place(NamedTuple):
    """In a body."""
    site: int
    resume: int
    lock: int
    kind: int
    stack: int


def _read(address: int, size: int) -> bytes:
    try:
        return bytes(gdb.selected_inferior().read_memory(address, size))
    except (gdb.error, OverflowError):
        return b""


def _word(contents: bytes, offset: int) -> int:
    return int.from_bytes(contents[offset:offset + 8], sys.byteorder)


def _pad_at(address: int) -> bytes:
    pad = _read(address, _PAD_BYTES)
    return pad if pad[_PAD_NAME] == b"detour\0" else b""


def _place_at(pc: int) -> Optional[_Place]:
    offset = pc % _BODY_BYTES
    body = _read(pc - offset, _BODY_BYTES) if offset < _BODY_NAME.start else b""
    if body[_BODY_NAME] != b"ordered\0" or _word(body, _OWN_PAD + _ENTRY) ^ pc >= _BODY_BYTES:
        return None
    stage = max(at for at in _STAGES if body[at] <= offset)
    return _Place(_word(body, _SITE), _word(body, _OWN_PAD + _RESUME), _word(body, _LOCK), *body[stage + 1:stage + 3])


def instructions(start: int, end: int) -> Iterator[Instruction]:
    """With the original atomic instructions."""
    while start < end:
        one = instruction_at(start)
        if not one.falls_through and (one.slot or one.target):
            entry = _word(_pad_at(one.target or one.slot - _SELF), _ENTRY)
            if _place_at(entry):
                copy = instruction_at(entry | _FIRST_COPY)
                one = copy._replace(address=start, end=start + copy.end - copy.address)
        yield one
        start = one.end


def leave(faulted: bool) -> bool:
    """Takes the selected thread out of a body, if it has just executed the copy or has faulted. True if it has."""
    from stopline_gdb.machine import stub_frame

    thread = gdb.selected_thread().ptid[1]
    place = _place_at(stub_frame.place_of(thread))
    if place is None or (place.stack if place.kind >= _UNLOCKING else not faulted):
        return False
    if place.kind in (_LOCKED_COPY, _UNLOCKING):
        gdb.selected_inferior().write_memory(place.lock, bytes(4))
    stub_frame.move(thread, place.resume if place.kind >= _UNLOCKING else place.site, place.stack)
    gdb.execute("maintenance flush register-cache", to_string=True)
    return True


class PadUnwinder:
    """Makes a body, and the first instruction of a pad, look like a function that the instruction has called."""

    name = "stopline-detours"
    enabled = True

    def __call__(self, frame: Any) -> Any:
        if frame.level() != 0:
            return None
        try:
            pc, sp = frame.read_register("pc"), frame.read_register("sp")
            place = _place_at(int(pc))
        except gdb.error:
            return None
        resume = place.resume if place else _word(_pad_at(int(pc)), _RESUME)
        if not resume:
            return None
        if place:
            # RankConditions then has leave() called before anyone hears of the stop.
            gdb.write('stopline-patches ["examine"]\n', gdb.STDLOG)
            sp = gdb.Value(int(sp) + place.stack).cast(sp.type)
        caller = frame.create_unwind_info(_FrameId(sp, gdb.Value(resume).cast(pc.type)))
        for register in frame.architecture().registers("general"):
            caller.add_saved_register(register, frame.read_register(register))
        caller.add_saved_register("sp", sp)
        caller.add_saved_register("pc", gdb.Value(resume).cast(pc.type))
        return caller


gdb.frame_unwinders.append(PadUnwinder())
