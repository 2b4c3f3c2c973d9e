"""The line from which names are looked up."""
import contextlib
import re
from typing import Any, Iterator, Optional

import gdb  # type: ignore

from stopline_gdb.frames.dwarf import code_of


def function_block(block: Any) -> Any:
    while block is not None and block.function is None:
        block = block.superblock
    return block


def is_optimised(symtab: Any) -> bool:
    """Only GCC records its options."""
    return re.findall(r" -O(\S*)", symtab.producer or "")[-1:] not in ([], ["0"])


def may_be_optimised(symtab: Any) -> bool:
    return is_optimised(symtab) or not (symtab.producer or "").startswith("GNU")


def select_frame_of(*lines: int) -> None:
    """An address can belong to the first line of an inlined call, and to the line of that call.

    gdb shows the inner frame only at a user's breakpoint, and never at an internal one.
    """
    frames = [gdb.newest_frame()]
    while frames[-1].type() == gdb.INLINE_FRAME:
        frames.append(frames[-1].older())
    min(reversed(frames), key=lambda frame: min(abs(int(frame.find_sal().line) - line) for line in lines)).select()


@contextlib.contextmanager
def in_shown_frame() -> Iterator[None]:
    """gdb can stop in an inlined call whose code still has the caller's line. The user sees only the caller."""
    def position(frame: Any) -> Any:
        found = frame.find_sal()
        return found.line, found.symtab and found.symtab.filename

    selected = shown = gdb.selected_frame()
    while shown.type() == gdb.INLINE_FRAME and position(shown) == position(shown.older()):
        shown = shown.older()
    shown.select()
    try:
        yield
    finally:
        if selected.is_valid():
            selected.select()


class Viewpoint:
    def __init__(self, address: int, block: Any, position: Any) -> None:
        # gdb loses an OpenMP region whose function is inlined everywhere, and then has only the file's block.
        self.function = function_block(block).function if function_block(block) is not None else None
        self.block, self.line, self.symtab = block, position.line, (self.function or position).symtab
        # gdb gives an inlined function the line of its call, and an OpenMP region none.
        self.function_line = self.function.line if self.function else 0
        self.key = (address, position.symtab.filename if position.symtab else "", self.function_line or -1, self.line)
        self.may_be_optimised = may_be_optimised(self.symtab)
        self.fortran = bool(re.search(r"(?i)fortran|flang", self.symtab.producer or "")
                            or re.search(r"(?i)\.f(or|\d\d)?$", self.symtab.filename))

    def __hash__(self) -> int:
        return hash(self.key)

    def __eq__(self, other: object) -> bool:
        return isinstance(other, Viewpoint) and self.key == other.key

    @staticmethod
    def of_frame() -> Optional["Viewpoint"]:
        """None without a frame, or without debug information."""
        with contextlib.suppress(RuntimeError):
            frame = gdb.selected_frame()
            if frame.function() is None:
                return Viewpoint.of_address(code_of(frame))
            return Viewpoint(code_of(frame), frame.block(), frame.find_sal())
        return None

    @staticmethod
    def of_address(address: int) -> Optional["Viewpoint"]:
        with contextlib.suppress(RuntimeError):
            block = gdb.block_for_pc(address)
            if block is not None and gdb.find_pc_line(address).symtab is not None:
                return Viewpoint(address, block, gdb.find_pc_line(address))
        return None
