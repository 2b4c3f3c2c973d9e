"""Follows the code of a line from a stop, to tell whether it loops and where it ends."""
import contextlib
import re
from typing import Callable, Dict, List, NamedTuple, Set

import gdb  # type: ignore

from stopline_gdb.stops.detours import instructions

_MOST_INSTRUCTIONS = 5000
_DIRECT_CALL = re.compile(r"[a-z ]+\s(0x[0-9a-f]+) <(.*?)(@plt)?>")


class Way(NamedTuple):
    loops: bool
    calls: List[int]  # These are addresses. An exception or a longjmp can lead elsewhere from there.
    is_known: bool  # It has no return and no indirect jump, and all of it was followed.
    exits: Set[int]
    code: List[int]  # These are the addresses of its instructions.


def _has_cycle(successors: Dict[int, List[int]], start: int) -> bool:
    on_path = {start}
    finished: Set[int] = set()
    stack = [(start, iter(successors[start]))]
    while stack:
        address, waiting = stack[-1]
        following = next(waiting, None)
        if following is None:
            stack.pop()
            on_path.remove(address)
            finished.add(address)
        elif following in on_path:
            return True
        elif following in successors and following not in finished:
            on_path.add(following)
            stack.append((following, iter(successors[following])))
    return False


def way_from(start: int, is_exit: Callable[[int], bool]) -> Way:
    """Follows all branches up to the first addresses at which `is_exit` holds."""
    successors: Dict[int, List[int]] = {}
    exits: Set[int] = set()
    calls: List[int] = []
    is_known = True
    waiting = [start]
    while waiting and len(successors) < _MOST_INSTRUCTIONS:
        address = waiting.pop()
        if address in successors or address in exits:
            continue
        if address != start and is_exit(address):
            exits.add(address)
            continue
        one = next(instructions(address, address + 1))
        following = [one.end] if one.falls_through else []
        if one.target:
            following.append(one.target)
        if one.repeats:
            following.append(address)
        if one.may_leave and one.falls_through and not one.target:
            calls.append(address)
        is_known = is_known and bool(following)
        successors[address] = following
        waiting += following
    return Way(_has_cycle(successors, start), calls, is_known and not waiting, exits, list(successors))


def may_enter_source(call: int) -> bool:
    """False if the instruction surely calls a function without lines, which Step Into passes over."""
    text = str(gdb.selected_frame().architecture().disassemble(call)[0]["asm"])
    direct = _DIRECT_CALL.fullmatch(text.strip())
    if direct is None:
        return True
    if not direct[3]:
        return gdb.find_pc_line(int(direct[1], 16)).symtab is not None
    with contextlib.suppress(gdb.error):  # the symbols of its library have not been read
        return any(one.symtab is not None for one in gdb.decode_line(f"'{direct[2]}'")[1] or ())
    return False
