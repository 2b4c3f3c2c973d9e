"""The reductions of C and C++. Their arrays and slices are those of the array viewer."""
import re
import struct
from typing import Any, List, Optional

import gdb  # type: ignore

from stopline_gdb.expressions.evaluation import evaluate, remembering
from stopline_gdb.expressions.reductions import C_ELEMENTAL, Operands, has_range, is_c_reduction
from stopline_gdb.frames.viewpoint import Viewpoint
from stopline_gdb.source.statements import closing, masked
from stopline_gdb.values.arrays import describe

# These three match text whose brackets have been masked.
_START = re.compile(r"(?<![\w.$])(?:(?:::)?[A-Za-z_$]\w*(?:::\w+)*|\(_*\))")
_SUFFIXES = re.compile(r"(?:\s*\[_*]|\s*\(_*\)|\s*(?:\.|->)\s*\w+)*")
_CALL = re.compile(r"(?:std::)?(\w+)\s*\(_*\)")
_INTEGERS = (gdb.TYPE_CODE_INT, gdb.TYPE_CODE_BOOL, gdb.TYPE_CODE_CHAR, gdb.TYPE_CODE_ENUM)


def _add_array(operands: Operands, text: str) -> str:
    array = describe(text)
    if "problem" in array:
        raise ValueError(array["problem"])
    if "complex" in array["type"]:
        raise ValueError("Complex numbers cannot be reduced.")
    axes = [axis for axis in array["axes"] if not axis["fixed"]]  # the fastest comes first
    if any(axis["may_be_padded"] for axis in axes):
        raise ValueError("The object may have padding, because its members suggest smaller bounds than its accessor "
                         "covers. Give its bounds, as in a[0:n][0:m].")
    is_empty = any(axis["length"] == 0 for axis in axes)
    span = 0 if is_empty else sum((axis["length"] - 1) * axis["stride"] for axis in axes) + array["size"]
    operands.check_room(span * len(array["blocks"]))
    data = b"".join(bytes(gdb.selected_inferior().read_memory(block, span)) for block in array["blocks"] if span)
    dimensions: List[int] = []
    distance = span
    for axis in axes:  # one without a stride chooses among the blocks
        dimensions[:0] = axis["length"], axis["stride"] or distance
        distance *= 1 if axis["stride"] else axis["length"]
    return operands.add_elements(array["element"], array["size"], data, 0, *dimensions)


def _add_number(operands: Operands, value: Any) -> Optional[str]:
    kind = value.type.strip_typedefs()
    if kind.code == gdb.TYPE_CODE_FLT:
        data = struct.pack("<f" if kind.sizeof == 4 else "<d", float(value))
        return operands.add_elements("real", len(data), data, 0)
    if kind.code in _INTEGERS:
        element = "unsigned" if "unsigned" in str(kind) else "signed"
        return operands.add_elements(element, min(kind.sizeof, 8), struct.pack("<Q", int(value) % 2 ** 64), 0)
    return None


def _formula(view: Viewpoint, operands: Operands, text: str) -> str:
    """Replaces each variable and slice by the name of an operand."""
    hidden = masked(text)
    start = _START.search(hidden)
    if start is None:
        return text
    suffixes = _SUFFIXES.match(hidden, start.end())
    end = suffixes.end() if suffixes else start.end()
    own, call = text[start.start():end], _CALL.fullmatch(hidden, start.start(), end)
    opening = own.find("(")
    argument = own[opening + 1:closing(own, opening)] if opening >= 0 else ""
    is_group = own.startswith("(") and end == start.end()
    if is_group or (call and (call[1] in C_ELEMENTAL or is_c_reduction(view, call[1], argument))):
        replaced = f"{own[:opening]}({_formula(view, operands, argument)})"
    else:
        replaced = (None if has_range(own) else _add_number(operands, evaluate(own))) or _add_array(operands, own)
    return text[:start.start()] + replaced + _formula(view, operands, text[end:])


def reduce(call: Any, _frame: Any) -> Any:
    """$_stopline_reduce_c(CALL, $pc)."""
    view, text, operands = Viewpoint.of_frame(), call.string(), Operands("c")
    if view is None:
        raise ValueError("This frame has no debug information.")
    with remembering():
        result = operands.compute(_formula(view, operands, text), text)
    name = "double" if result["real"] else "unsigned long" if result["unsigned"] else "long"
    kind = gdb.parse_and_eval(f"({'float' if result['real'] and result['bytes'] == 4 else name}) 0").type
    return gdb.Value(struct.pack("<Q", result["bits"] % 2 ** 64)[:kind.sizeof], kind)
