"""Logpoints, filters on MPI arguments, and the addresses of watchpoints."""
import contextlib
import json
import re
from typing import Any, Dict, Iterator, List, NamedTuple, Optional, Set, Tuple

import gdb  # type: ignore

from stopline_gdb.expressions.evaluation import evaluate, qualify, remembering
from stopline_gdb.expressions.scopes import resolve_together
from stopline_gdb.frames.statement_order import doubts
from stopline_gdb.frames.viewpoint import Viewpoint, in_shown_frame, select_frame_of
from stopline_gdb.machine.processor import RED_ZONE, argument, place_of_argument
from stopline_gdb.values.objects import shown

# An element of the array viewer, in any language.
PLAIN_MEMORY = re.compile(r"\*\((unsigned )?(char|short|int|long|float|double)\*\)(0x[0-9a-f]+)")
C_SIZES = {"char": 1, "short": 2, "int": 4, "long": 8, "float": 4, "double": 8}
ANY_ARGUMENTS = "@"
_HIT = re.compile(r"\$_stopline_hit\((\d+)")
_rules: Dict[int, Dict[str, Any]] = {}
# By gdb's number: Stopline's number, and the hits still to ignore.
_ignoring: Dict[int, Tuple[int, int]] = {}
# The breakpoints that each thread has really reached since the last stop.
_reached: Set[Tuple[int, int]] = set()
_discounts: Dict[int, int] = {}


def discount(number: int, hits: int) -> None:
    """The rank has ignored these hits under a gdb that has died. The requests for this gdb were made without them."""
    _discounts[number] = _discounts.get(number, 0) + hits


def define(number: int, rule: Dict[str, Any]) -> None:
    if number in _discounts:
        rule["ignore"] = max(rule["ignore"] - _discounts.pop(number), 0)
    _rules[number] = rule


def _is_repetition(number: int) -> bool:
    """A rank takes its checkpoint in a signal handler as it leaves a stop. gdb counts the return as another hit."""
    key = (number, gdb.selected_thread().num)
    if key in _reached:
        return False
    awaited = rf"high-priority step resume .*0x0*{gdb.newest_frame().pc():x}\b.*(\n\s.*)*? thread {key[1]}\b"
    if re.search(awaited, gdb.execute("maintenance info breakpoints", to_string=True)):
        return True
    _reached.add(key)
    return False


def _report_ignored(number: int) -> None:
    gdb.write(f"stopline-ignored {number}\n", gdb.STDLOG)


def follow_ignore_count(number: int, gdb_number: int, count: int) -> None:
    _ignoring[gdb_number] = (number, count)
    if number in _discounts:
        point = next(one for one in gdb.breakpoints() if one.number == gdb_number)
        set_hits_to_ignore(point, max(count - _discounts.pop(number), 0))


def _on_modified(point: Any) -> None:
    number, count = _ignoring.get(point.number, (0, 0))
    if point.ignore_count != count - 1:
        return
    if _is_repetition(number):
        point.ignore_count = count
    else:
        _ignoring[point.number] = (number, count - 1)
        _report_ignored(number)


gdb.events.breakpoint_modified.connect(_on_modified)
gdb.events.stop.connect(lambda _event: _reached.clear())


def rule_of(point: Any) -> Optional[Dict[str, Any]]:
    """The rule of a breakpoint whose condition calls hit()."""
    call = _HIT.match(point.condition or "")
    return _rules[int(call[1])] if call else None


def hits_to_ignore(point: Any) -> Tuple[int, int]:
    """Stopline's number of the breakpoint, and its remaining ignore count."""
    call = _HIT.match(point.condition or "")
    return (int(call[1]), _rules[int(call[1])]["ignore"]) if call else _ignoring.get(point.number, (0, 0))


def set_hits_to_ignore(point: Any, count: int) -> None:
    rule = rule_of(point)
    if rule is not None:
        rule["ignore"] = count
    else:
        _ignoring[point.number] = (_ignoring[point.number][0], count)
        point.ignore_count = count


def _filters(rule: Dict[str, Any], peers: int, tags: int) -> List[Tuple[int, List[int]]]:
    """Each wanted value, with the int arguments that may have it."""
    return [(wanted, [index for index in range(mask.bit_length()) if mask >> index & 1])
            for wanted, mask in ((rule.get("peer", -1), peers), (rule.get("tag", -1), tags)) if wanted >= 0]


def argument_filter(condition: str) -> str:
    """The peer and tag of a condition that calls hit(), in the form of the seeker's expression/argument_filter.h."""
    number, peers, tags = map(int, re.findall(r"\d+", condition))
    words: List[int] = []
    for wanted, indices in _filters(_rules[number], peers, tags):
        words += [wanted, len(indices), *(word for index in indices for word in place_of_argument(index))]
    return ANY_ARGUMENTS + " ".join(map(str, words))


def _select_program_frame() -> None:
    frame = gdb.newest_frame()
    while frame is not None and frame.find_sal().symtab is None:
        frame = frame.older()
    if frame is not None:
        frame.select()


def _field(match: Any) -> str:
    if match[1] is None:
        return str(match[0][0])
    try:
        return shown(evaluate(match[1]))
    except (gdb.error, ValueError) as error:
        return f"<{error}>"


class Message(NamedTuple):
    """The text of a logpoint, and the doubts about its values by their expressions."""
    text: str
    doubts: Dict[str, str]


NO_MESSAGE = Message("", {})


def _message(pattern: str) -> Message:
    field = re.compile(r"\{\{|\}\}|\{([^{}]+)\}")
    expressions = [text for text in field.findall(pattern) if text]
    if len(expressions) > 1:
        resolve_together(Viewpoint.of_frame(), ", ".join(expressions))
    notes = doubts(*expressions) if expressions else {}
    with remembering():
        return Message(field.sub(_field, pattern), notes)


@contextlib.contextmanager
def _in_frame_of(lines: Tuple[int, ...]) -> Iterator[None]:
    """Without lines, it takes the frame that the user would see."""
    selected = gdb.selected_frame()
    if lines and gdb.newest_frame().type() == gdb.INLINE_FRAME:
        select_frame_of(*lines)
    try:
        with in_shown_frame():
            yield
    finally:
        if selected.is_valid():
            selected.select()


def _decide(rule: Dict[str, Any], peers: int, tags: int, *lines: int) -> Optional[Message]:
    """None if the rule does not hold, and otherwise its message."""
    for wanted, indices in _filters(rule, peers, tags):
        if all(argument(index) & 0xFFFFFFFF != wanted for index in indices):
            return None
    lines = lines or tuple(rule.get("frame", [])[1:])
    if rule["condition"]:
        try:
            _select_program_frame()
            with _in_frame_of(lines):
                if not evaluate(rule["condition"]):
                    return None
        except (gdb.error, ValueError) as error:
            raise gdb.GdbError(str(error)) from error
        finally:
            gdb.newest_frame().select()
    with _in_frame_of(lines):
        return NO_MESSAGE if rule["ignore"] > 0 else _message(rule["message"])


def hit(number: int, peers: int, tags: int, *lines: int) -> bool:
    """A rule for a Python line brings its own function to decide. A probe passes the breakpoint's `lines`."""
    rule = _rules[number]
    if _is_repetition(number):
        return False
    message = rule["decide"]() if "decide" in rule else _decide(rule, peers, tags, *lines)
    if message is None:
        return False
    if rule["ignore"] > 0:
        rule["ignore"] -= 1
        _report_ignored(number)
        return False
    if not rule["message"]:
        return True
    rule["logged"] = rule.get("logged", 0) + 1
    gdb.write(f"stopline-log {json.dumps([number, message.text, list(message.doubts.items())])}\n", gdb.STDLOG)
    return False


def _c_type(kind: Any) -> str:
    if kind.code == gdb.TYPE_CODE_FLT and kind.sizeof in (4, 8):
        return "float" if kind.sizeof == 4 else "double"
    if kind.code == gdb.TYPE_CODE_PTR:
        return "void*"
    if kind.code in (gdb.TYPE_CODE_INT, gdb.TYPE_CODE_BOOL, gdb.TYPE_CODE_ENUM) and kind.sizeof <= 8:
        sign = "unsigned " if "unsigned" in str(kind) else ""
        return sign + {1: "char", 2: "short", 4: "int", 8: "long"}[kind.sizeof]
    return ""


def locate(expression: str) -> Dict[str, Any]:
    """The memory that a watchpoint covers, as a C expression that is valid in every frame."""
    plain = PLAIN_MEMORY.fullmatch(expression)
    if plain:
        return {"memory": expression, "bytes": C_SIZES[plain[2]], "address": int(plain[3], 16), "local": False}
    value = evaluate(expression)
    if value.address is None:
        raise ValueError(f"{expression} is not in memory. Watch a variable, or compile with -O0.")
    address, kind = int(value.address), value.type.strip_typedefs()
    gdb.selected_inferior().read_memory(address, 1)
    element = kind
    while element.code in (gdb.TYPE_CODE_ARRAY, gdb.TYPE_CODE_COMPLEX):
        element = element.target().strip_typedefs()
    name = _c_type(element)
    count = kind.sizeof // element.sizeof if name else kind.sizeof
    frame = gdb.selected_frame()
    caller = frame.older()
    local = caller and int(frame.read_register("sp")) - RED_ZONE <= address < int(caller.read_register("sp"))
    return {"memory": f"*({name or 'unsigned char'}*){address:#x}" + (f"@{count}" if count > 1 else ""),
            "bytes": kind.sizeof, "address": address, "local": bool(local) and qualify(expression).isidentifier()}
