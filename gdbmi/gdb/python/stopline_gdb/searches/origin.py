"""The memory of an expression, and the names of a statement's operands."""
import contextlib
import functools
import math
import re
from typing import Any, Dict, List, Optional

import gdb  # type: ignore

from stopline_gdb.expressions import last_operands
from stopline_gdb.expressions.effects import reading_only
from stopline_gdb.expressions.evaluation import evaluate, with_last_operands
from stopline_gdb.expressions.pointers import owned_pointer
from stopline_gdb.expressions.shapes import value_at
from stopline_gdb.frames.language import in_fortran
from stopline_gdb.searches import names
from stopline_gdb.source.branches import Operand, taken_branch
from stopline_gdb.source.files import source_file
from stopline_gdb.stops.breakpoints import C_SIZES, PLAIN_MEMORY
from stopline_gdb.values import arrays

Cell = Dict[str, Any]

_VARIABLE = re.compile(r"(?<![\w.$%>:])[A-Za-z_]\w*")
_KINDS = {gdb.TYPE_CODE_FLT: "real", gdb.TYPE_CODE_COMPLEX: "complex", gdb.TYPE_CODE_PTR: "pointer",
          gdb.TYPE_CODE_INT: "signed", gdb.TYPE_CODE_CHAR: "signed", gdb.TYPE_CODE_BOOL: "signed",
          gdb.TYPE_CODE_ENUM: "signed"}


def _cell(text: str, address: int, size: int, kind: str) -> Cell:
    data = bytes(gdb.selected_inferior().read_memory(address, size))
    return {"text": text, "address": address, "bytes": data.hex(), "kind": kind}


def _kind(kind: Any) -> str:
    name = _KINDS.get(kind.code, "")
    return "unsigned" if name == "signed" and "unsigned" in str(kind) else name


def is_scalar(value: Any) -> bool:
    return value.type.strip_typedefs().code in _KINDS


def cell_of(text: str, value: Any) -> Cell:
    if not is_scalar(value):
        raise ValueError(f"{text} is not a number or a pointer. Name one element or member.")
    if value.address is None:
        raise ValueError(f"{text} is not in memory. Name a variable, an element or a member.")
    kind = value.type.strip_typedefs()
    return _cell(text, int(value.address), kind.sizeof, _kind(kind))


def read(text: str) -> Any:
    """Evaluates without changing the process."""
    with reading_only():
        try:
            return evaluate(text)
        except gdb.error:
            if in_fortran() or not re.search(r"]$|(]|->).*\w$", text):
                raise
            return arrays.element(text)  # the operators of containers and smart pointers


def try_read(text: str) -> Any:
    try:
        return read(text)
    except (gdb.error, ValueError):
        return None


def _is_lost(name: str) -> bool:
    value = try_read(name)
    return value is not None and is_scalar(value) and bool(value.is_optimized_out)


def locate(text: str) -> Cell:
    operands = last_operands.unmarked(text)
    if operands is not None:
        return cell_of(operands, read(with_last_operands(operands)))
    plain = PLAIN_MEMORY.fullmatch(text)
    if plain:
        kind = "real" if plain[2] in ("float", "double") else "unsigned" if plain[1] else "signed"
        return _cell(text, int(plain[3], 16), C_SIZES[plain[2]], kind)
    try:
        return cell_of(text, read(text))
    except gdb.error as error:
        lost = [name for name in dict.fromkeys(_VARIABLE.findall(text)) if name != text and _is_lost(name)]
        if not lost or not re.search("optimized out|executing Python", str(error)):
            raise
        raise ValueError(f"{text} cannot be found, because {' and '.join(lost)} {'are' if lost[1:] else 'is'} "
                         "optimised out here. Name that memory in another way, or use a debug build.") from error


def pointer(text: str) -> Dict[str, int]:
    """The address to which a pointer or a container leads, and where that pointer is kept. Any other value stands
    for its own memory."""
    value = read(text)
    if value.type.strip_typedefs().code in (gdb.TYPE_CODE_REF, gdb.TYPE_CODE_RVALUE_REF):
        value = value.referenced_value()
    kind = value.type.strip_typedefs()
    inner = owned_pointer(value)
    value = value if inner is None else inner
    elements = arrays.elements_outside(text, value)
    if elements is not None:
        value = gdb.Value(elements.address).cast(elements.kind.pointer())
    if value.type.strip_typedefs().code == gdb.TYPE_CODE_PTR:
        if value.is_optimized_out:
            raise ValueError(f"{text} is optimised out. Select another frame, or compile with -O0.")
        address, slot = int(value), int(value.address or 0)
        if slot and int(gdb.Value(slot).cast(value.type.pointer()).dereference()) != address:
            slot = 0  # gdb gives p + 1 the address of p
    elif "not allocated" in str(kind) or "not associated" in str(kind):
        address = slot = 0
    elif value.address is None:
        raise ValueError(f"{text} is neither a pointer nor in memory.")
    else:
        address, slot = int(value.address), 0
    if address == 0:
        raise ValueError(f"{text} is {'not allocated' if in_fortran() else 'null or empty'}.")
    if not 0 < address < 1 << 53:
        raise ValueError(f"{text} is {address % (1 << 64):#x}, which is no valid address. It may be uninitialised.")
    return {"address": address, "slot": slot}


def _described(name: names.Name) -> Dict[str, str]:
    kind = "" if name.kind is None else _kind(name.kind)
    return {"guess" if name.is_guess else "text": name.text, **({"kind": kind} if kind else {})}


def _number(value: Any) -> float:
    with contextlib.suppress(gdb.error, ValueError, TypeError):
        return float(str(value) if isinstance(value, str) or is_scalar(value) else "")
    return math.nan


def _operand(cell: names.Cell, name: names.Name) -> Operand:
    return Operand(name.text, math.nan if name.kind is None else _number(value_at(cell.address, name.kind)))


def _scalar(name: str) -> Optional[float]:
    value = try_read(name)
    return None if value is None else _number(value)


def explain(path: str, line: int, cells: List[Optional[List[int]]],
            rivals: Optional[List[int]] = None, value: str = "", is_likely: bool = False) -> Dict[str, Any]:
    """The statement at which the rank stands, and names for memory. A cell is an address, a size, and whether its
    name is needed. `rivals` are the lines of other branches that share the store of `value`. If `line`
    `is_likely`, only the value can overrule it."""
    source = source_file(path, in_fortran())
    codes = {at: " ".join(one.code for one in source.at(at)) for at in [line, *(rivals or [])] if source}
    asked = [names.Cell(cell[0], cell[1], bool(cell[2])) if cell else None for cell in cells]
    found = names.names_of(list(filter(None, dict.fromkeys(asked))), " ".join(codes.values()), read)
    taken = 0
    if rivals:
        target = Operand(found[asked[0]].text if asked[0] and asked[0] in found else "", _number(value))
        operands = [_operand(cell, found[cell]) for cell in asked[1:] if cell and cell.is_needed and cell in found]
        taken = taken_branch(codes, target, operands, functools.lru_cache(maxsize=None)(_scalar),
                             line if is_likely else 0)
    return {"statement": source.text_at(taken or line) if source else "", "taken": taken,
            "names": [_described(found[cell]) if cell and cell in found else {} for cell in asked]}
