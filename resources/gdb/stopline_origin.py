"""The memory of an expression, and the operands of the statement that is about to write a value."""
import contextlib
import re
from typing import Any, Dict, Iterator, List, Optional

import gdb  # type: ignore

import stopline_arrays
import stopline_statements as statements
from stopline_breakpoints import C_SIZES, PLAIN_MEMORY
from stopline_fortran import evaluate, in_fortran

Cell = Dict[str, Any]

_MOST_OPERANDS = 40
_KINDS = {gdb.TYPE_CODE_FLT: "real", gdb.TYPE_CODE_COMPLEX: "complex", gdb.TYPE_CODE_PTR: "pointer",
          gdb.TYPE_CODE_INT: "signed", gdb.TYPE_CODE_CHAR: "signed", gdb.TYPE_CODE_BOOL: "signed",
          gdb.TYPE_CODE_ENUM: "signed"}


def _cell(text: str, address: int, size: int, kind: str) -> Cell:
    data = bytes(gdb.selected_inferior().read_memory(address, size))
    return {"text": text, "address": address, "bytes": data.hex(), "kind": kind}


def is_scalar(value: Any) -> bool:
    return value.type.strip_typedefs().code in _KINDS


def cell_of(text: str, value: Any) -> Cell:
    if not is_scalar(value):
        raise ValueError(f"{text} is not a number or a pointer. Name one element or member.")
    if value.address is None:
        raise ValueError(f"{text} is not in memory. Name a variable, or compile with -O0.")
    kind = value.type.strip_typedefs()
    name = _KINDS[kind.code]
    unsigned = name == "signed" and "unsigned" in str(kind)
    return _cell(text, int(value.address), kind.sizeof, "unsigned" if unsigned else name)


def read(text: str) -> Any:
    """Evaluates without changing the process."""
    if statements.without_side_effects(text) != [text]:
        raise ValueError(f"{text} would change the program. Leave out assignments and increments.")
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


def frame_variables() -> Iterator[Any]:
    with contextlib.suppress(RuntimeError):  # there is no debug information
        block = gdb.selected_frame().block()
        while block is not None and not block.is_static:
            yield from (symbol for symbol in block if symbol.is_variable or symbol.is_argument)
            block = block.superblock


def _positions(shape: Dict[str, Any], address: int) -> Optional[List[int]]:
    """The position of an address along each range of a Fortran array section."""
    ranges = [axis for axis in shape["axes"] if not axis["fixed"]]
    rest, positions = address - shape["blocks"][0], []
    for axis in reversed(ranges):
        position, rest = divmod(rest, axis["stride"]) if axis["stride"] > 0 else (0, rest)
        if not 0 <= position < axis["length"]:
            return None
        positions.append(position)
    return positions[::-1] if rest == 0 else None


def _section_element(text: str, positions: List[int]) -> str:
    axes, left = stopline_arrays.describe(text)["axes"], list(positions)
    if sum(not axis["fixed"] for axis in axes) != len(left):
        raise ValueError("The shapes differ.")
    indices = [axis["first"] + (0 if axis["fixed"] else left.pop(0) * axis["step"]) for axis in axes]
    name = next(statements.references(text, True)).prefixes[-1] if text.endswith(")") else text
    return f"{name}({','.join(map(str, indices))})"


def _path_to(kind: Any, offset: int) -> str:
    kind = kind.strip_typedefs()
    if kind.code == gdb.TYPE_CODE_ARRAY and not in_fortran():
        index, rest = divmod(offset, kind.target().sizeof)
        return f"[{index}]{_path_to(kind.target(), rest)}"
    for field in kind.fields() if kind.code == gdb.TYPE_CODE_STRUCT else ():
        rest = offset - (getattr(field, "bitpos", None) or 0) // 8
        if hasattr(field, "bitpos") and 0 <= rest < field.type.sizeof:
            name = "" if field.is_base_class or not field.name else ("%" if in_fortran() else ".") + field.name
            return str(name) + _path_to(field.type, rest)
    return ""


def _corresponding(text: str, whole: str, address: int) -> str:
    """The part of `text` that lies where the address lies in `whole`. Empty if it is outside."""
    with contextlib.suppress(gdb.error, ValueError, TypeError):
        if in_fortran() and (":" in whole or read(whole).type.code == gdb.TYPE_CODE_ARRAY):
            positions = _positions(stopline_arrays.describe(whole), address)
            return "" if positions is None else _section_element(text, positions)
        value = read(whole)
        offset = address - int(value.address)
        if 0 <= offset < value.type.sizeof:
            return text + _path_to(value.type, offset)
    return ""


def _operands(assignment: statements.Assignment, address: int, written: str) -> List[Cell]:
    found: Dict[int, Cell] = {}
    pending = [(assignment.source, False)]
    for expression, is_index in pending:  # it grows, so subscripts come last
        for reference in statements.references(expression, in_fortran()):
            cells = []
            for text in statements.without_side_effects(reference.text):
                value = try_read(text)
                if value is not None and not is_scalar(value):
                    text = _corresponding(text, assignment.target, address) if assignment.target else ""
                with contextlib.suppress(gdb.error, ValueError):
                    cells += [locate(text)] if text else []
            if len(cells) > 1:  # the increment may or may not have happened
                cells = [cell for cell in cells if cell["bytes"] == written] or cells
            for cell in cells:
                found.setdefault(cell["address"], dict(cell, index=is_index))
            pending += [(inner, is_index or bool(cells)) for inner in reference.inner]
    return list(found.values())[:_MOST_OPERANDS]


def explain(path: str, line: int, address: int, written: str, assigns: bool) -> Dict[str, Any]:
    """Describes the statement at which the rank stands. It is going to write these hex bytes to the address."""
    try:
        with open(path, encoding="utf-8", errors="replace") as source:
            text = statements.statement_at(source.read(), line, in_fortran(), path.lower().endswith((".f", ".for")))
    except OSError as error:
        raise ValueError(f"The operands are unknown, because {path} cannot be read. Use `sourcemap`.") from error
    choices = statements.assignments(text) if assigns else [statements.Assignment("", text)]
    names = [_corresponding(symbol.name, symbol.name, address) for symbol in frame_variables()]
    for choice in choices if assigns else ():
        own = [_corresponding(one, one, address) for one in statements.without_side_effects(choice.target) if one]
        if any(own):
            choices, names = [choice], names + own
    operands = [cell for choice in choices for cell in _operands(choice, address, written)]
    levels = re.findall(r" -O(\w*)", getattr(gdb.selected_frame().find_sal().symtab, "producer", None) or "")
    return {"statement": text, "target": next(filter(None, names), ""), "operands": operands,
            "optimised": levels[-1:] not in ([], ["0"])}
