"""The control block of tracelib/format/control/python_control.h, and calls of the library's functions."""
import ast
import functools
import os
import struct
from typing import Any, Dict, Sequence, Tuple

import gdb  # type: ignore

from stopline_gdb.machine.processor import thread_pointer

_ADDRESS = 0x1FFF_0000_0000
_MAGIC = int.from_bytes(b"PYTHON1", "little")
_WORDS = ("magic stopFunction uncaughtFunction wakeFunction queryFunction returnTrap generation atLine inCall "
          "uncaught reached hasRoute step stepThread stepsInLibraries stepDepth").split()

# As in python_stops.h.
RAISE_RULE = 1 << 32
FUNCTION_RULE = RAISE_RULE + 1
REACHED_GOAL, REACHED_BREAKPOINT_CALL = 1, 2

MOST_STEP_FRAMES = 4096
MOST_RULES = 60
TEXT_BYTES = 1024
_ROUTE_HEADER = struct.Struct("3Q")  # event, calls, length
_HOP = struct.Struct("3q")  # signed, because Qt reads no larger integers from JSON
_ROUTE_BYTES = _ROUTE_HEADER.size + 256 * _HOP.size
_RULE = struct.Struct(f"qQQ{TEXT_BYTES}s{TEXT_BYTES}s{TEXT_BYTES}s{TEXT_BYTES}s")
_QUERY_BYTES = 4 << 20

_STEP_FRAMES = _ADDRESS + 8 * len(_WORDS)
_ROUTE = _STEP_FRAMES + 4 * MOST_STEP_FRAMES
_WANTED = _ROUTE + _ROUTE_BYTES
_RULES = _WANTED + _ROUTE_BYTES
_QUERY = _RULES + MOST_RULES * _RULE.size


def read(address: int, size: int) -> bytes:
    return bytes(gdb.selected_inferior().read_memory(address, size))


def _write(address: int, data: bytes) -> None:
    gdb.selected_inferior().write_memory(address, data)


def get(name: str) -> int:
    return int.from_bytes(read(_ADDRESS + 8 * _WORDS.index(name), 8), "little")


def put(name: str, value: int) -> None:
    _write(_ADDRESS + 8 * _WORDS.index(name), value.to_bytes(8, "little"))


def is_present() -> bool:
    try:
        return get("magic") == _MAGIC and "native" in gdb.execute("maintenance print target-stack", to_string=True)
    except gdb.error:
        return False


def set_step_frames(first_lines: "list[int]") -> None:
    kept = first_lines[:MOST_STEP_FRAMES]
    if kept:
        _write(_STEP_FRAMES, struct.pack(f"{len(kept)}I", *kept))
    put("stepDepth", len(first_lines))


def route() -> Dict[str, Any]:
    """It has no hops if the thread at the line has no route."""
    event, calls, length = _ROUTE_HEADER.unpack(read(_ROUTE, _ROUTE_HEADER.size))
    hops = _HOP.iter_unpack(read(_ROUTE + _ROUTE_HEADER.size, length * _HOP.size)) if get("hasRoute") and length else ()
    return {"event": event, "calls": calls, "hops": list(hops)}


def set_wanted_route(event: int = 0, calls: int = 0, hops: Sequence[Sequence[int]] = ()) -> None:
    _write(_WANTED, _ROUTE_HEADER.pack(event, calls, len(hops)) + b"".join(_HOP.pack(*hop) for hop in hops))


def add_rule(number: int, line: int, *texts: str) -> int:
    """The texts are the file, the condition and the message. Returns the index of the rule."""
    encoded = [os.fsencode(text) for text in texts]
    if max(map(len, encoded)) >= TEXT_BYTES:
        raise ValueError(f"A path, condition or message can have at most {TEXT_BYTES - 1} bytes.")
    for index in range(MOST_RULES):
        if not any(read(_RULES + index * _RULE.size + 8, 8)):
            _write(_RULES + index * _RULE.size, _RULE.pack(number, line, 0, *encoded, b""))
            return index
    raise ValueError(f"A rank can have at most {MOST_RULES} Python breakpoints. Delete one.")


def remove_rule(index: int) -> None:
    _write(_RULES + index * _RULE.size, bytes(24))


def outcome_of_rule(index: int) -> Tuple[int, str]:
    fields = _RULE.unpack(read(_RULES + index * _RULE.size, _RULE.size))
    return fields[2], fields[-1].split(b"\0")[0].decode(errors="replace")


def _call(thread: Any, function: str) -> int:
    from stopline_gdb.machine import ptrace

    return ptrace.call(thread, get(function), get("returnTrap"))


def announce_change(wake: bool = True) -> None:
    """The library looks at the block when it leaves a line's stop, an MPI call or an uncaught exception.

    Elsewhere it has to be woken.
    """
    put("generation", get("generation") + 1)
    if wake and not get("atLine") and not get("inCall") and not get("uncaught"):
        _call(min(gdb.selected_inferior().threads(), key=lambda thread: int(thread.num)), "wakeFunction")


@functools.lru_cache(maxsize=None)
def _rank_script(name: str) -> bytes:
    with open(os.path.join(os.path.dirname(__file__), f"{name}.py"), "rb") as script:
        return script.read()


def ask_source(function: str, *arguments: Any) -> Any:
    """Calls a function of python/syntax.py. It raises SyntaxError if the rank cannot parse the text either."""
    from stopline_gdb.python import syntax

    try:
        return getattr(syntax, function)(*arguments)
    except SyntaxError as error:
        try:
            return ask(function, *arguments, more=_rank_script("syntax"))
        except ValueError:
            raise error from None


def ask(function: str, *arguments: Any, more: bytes = b"") -> Any:
    """Calls a function of python/rank.py or `more` in a copy of the rank, for the selected thread."""
    call = f"\nreply = answer({function}, {thread_pointer()}, {get('uncaught')}, *{arguments!a})\n"
    return _run(_rank_script("rank") + more + call.encode())


def ask_reference(level: int, text: str) -> Any:
    return ask("reference", level, text, more=_rank_script("references"))


def assign(level: int, text: str) -> str:
    """Runs python/assign.py in the rank itself."""
    if get("atLine") != thread_pointer():
        raise ValueError("A Python variable can be assigned only where its thread has stopped at a line, "
                         "as after a breakpoint or a step.")
    return str(_run(b"# assignment\n" + _rank_script("assign") + f"\nreply = assign({level}, {text!a})\n".encode()))


def _run(script: bytes) -> Any:
    _write(_QUERY, script + b"\0")
    answered = _call(gdb.selected_thread(), "queryFunction")
    data = b""
    while b"\0" not in data:
        data += read(_QUERY + len(data), min(max(len(data), 4096), _QUERY_BYTES - len(data)))
    text = data.split(b"\0")[0].decode(errors="replace")
    if not answered:
        raise ValueError(text)
    try:
        error, result = ast.literal_eval(text)
    except (SyntaxError, ValueError) as damage:
        raise ValueError("The interpreter gave no complete answer. After a pause, step to a line first.") from damage
    if error:
        raise ValueError(error)
    return result
