"""The memory of an expression, and the names of a statement's operands."""
from typing import Any, Dict, List, Optional

import gdb  # type: ignore

import stopline_arrays
import stopline_statements as statements
from stopline_breakpoints import C_SIZES, PLAIN_MEMORY
from stopline_fortran import evaluate, in_fortran, refuse_assignment
from stopline_names import names_of

Cell = Dict[str, Any]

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
        raise ValueError(f"{text} is not in memory. Name a variable, or compile with -O0.")
    kind = value.type.strip_typedefs()
    return _cell(text, int(value.address), kind.sizeof, _kind(kind))


def read(text: str) -> Any:
    """Evaluates without changing the process."""
    refuse_assignment(text)
    allowed = gdb.parameter("may-call-functions")
    gdb.execute("set may-call-functions off")
    try:
        return evaluate(text)
    except gdb.error:
        if not text.endswith("]"):
            raise
        return stopline_arrays.element(text)  # operator[] of a std::vector
    finally:
        gdb.execute(f"set may-call-functions {'on' if allowed else 'off'}")


def try_read(text: str) -> Any:
    try:
        return read(text)
    except (gdb.error, ValueError):
        return None


def locate(text: str) -> Cell:
    plain = PLAIN_MEMORY.fullmatch(text)
    if plain:
        kind = "real" if plain[2] in ("float", "double") else "unsigned" if plain[1] else "signed"
        return _cell(text, int(plain[3], 16), C_SIZES[plain[2]], kind)
    return cell_of(text, read(text))


def _statement(path: str, line: int) -> str:
    try:
        with open(path, encoding="utf-8", errors="replace") as source:
            return statements.statement_at(source.read(), line, in_fortran(), path.lower().endswith((".f", ".for")))
    except OSError:
        return ""


def explain(path: str, line: int, cells: List[Optional[List[int]]]) -> Dict[str, Any]:
    """The statement at which the rank stands, and names for memory. A cell is an address, a size, and whether its
    name is needed."""
    known = sorted(((cell, number) for number, cell in enumerate(cells) if cell), key=lambda one: not one[0][2])
    found = names_of([(cell[0], cell[1]) for cell, _ in known], sum(cell[2] for cell, _ in known))
    names: List[Dict[str, str]] = [{} for _ in cells]
    for (_, number), name in zip(known, found):
        if name:
            kind = "" if name.kind is None else _kind(name.kind)
            names[number] = {"guess" if name.pointer else "text": name.text, **({"kind": kind} if kind else {})}
    return {"statement": _statement(path, line), "names": names}
