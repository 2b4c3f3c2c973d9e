"""Lets `step` and `next` pass a reading of the cycle counter, which the library has replaced by a jump to a pad."""
import sys
from typing import Any, NamedTuple

import gdb  # type: ignore

# The layout of a pad; see tracelib/machine/cycle_detour.h.
_NAME = slice(17, 24)
_RESUME = slice(24, 32)


class _FrameId(NamedTuple):
    sp: Any
    pc: Any


class PadUnwinder:
    """Makes the first instruction of a pad look like a function that was called at the reading."""

    name = "stopline-detours"
    enabled = True

    def __call__(self, frame: Any) -> Any:
        if frame.level() != 0:
            return None
        try:
            pc = frame.read_register("pc")
            pad = bytes(gdb.selected_inferior().read_memory(int(pc), _RESUME.stop))
        except gdb.error:
            return None
        if pad[_NAME] != b"detour\0":
            return None
        caller = frame.create_unwind_info(_FrameId(frame.read_register("sp"), pc))
        for register in frame.architecture().registers("general"):
            caller.add_saved_register(register, frame.read_register(register))
        caller.add_saved_register("pc", gdb.Value(int.from_bytes(pad[_RESUME], sys.byteorder)).cast(pc.type))
        return caller


gdb.frame_unwinders.append(PadUnwinder())
