"""Forbids function calls where a gdb before version 14, without libstopline-gdb.so, cannot restore the registers."""
import contextlib
from typing import Any

import gdb  # type: ignore

from stopline_gdb.machine.processor import VECTOR_SET
from stopline_gdb.machine.ptrace import register_set

_SKYLAKE_BYTES, _SKYLAKE_AVX512_END = 2696, 2688
_ENABLED = 464  # the offset of the first byte of XCR0
_AVX512_BITS = 0xE0


def forbid_harmful_calls(_event: Any) -> None:
    """After such a call in a condition, gdb would also never report the stop."""
    with contextlib.suppress(ValueError):  # a core file
        state = register_set(gdb.selected_thread().ptid[1], VECTOR_SET)
        if len(state) > _SKYLAKE_BYTES or (state[_ENABLED] & _AVX512_BITS and len(state) < _SKYLAKE_AVX512_END):
            gdb.execute("set may-call-functions off")
