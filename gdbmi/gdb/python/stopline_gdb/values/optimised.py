"""The locals of optimised code: those that are optimised out, kept in registers, or merged."""
import contextlib
import re
from typing import Any, Dict, Iterator, List, NamedTuple, Optional, Tuple

import gdb  # type: ignore

from stopline_gdb.expressions import last_operands
from stopline_gdb.frames.language import in_fortran
from stopline_gdb.frames.lost_records import is_readable

_MOST_ELEMENTS = 8
_MOST_PARTS = 24
_REFERENCES = (gdb.TYPE_CODE_REF, gdb.TYPE_CODE_RVALUE_REF)
_KINDS = {gdb.TYPE_CODE_FLT: "real", gdb.TYPE_CODE_COMPLEX: "complex", gdb.TYPE_CODE_INT: "signed",
          gdb.TYPE_CODE_CHAR: "signed", gdb.TYPE_CODE_BOOL: "signed", gdb.TYPE_CODE_ENUM: "signed",
          **dict.fromkeys((gdb.TYPE_CODE_PTR, *_REFERENCES), "pointer")}


class Part(NamedTuple):
    """A number or pointer that is a variable, or lies in one."""
    text: str
    symbol: Any
    hidden_by: int  # variables of the same name in inner blocks
    offset: int
    value: Any


def _symbols() -> List[Any]:
    """The arguments and local variables of the selected frame, from the innermost block outwards."""
    found: List[Any] = []
    with contextlib.suppress(RuntimeError):  # a frame without debug information
        block = gdb.selected_frame().block()
        while block is not None and not block.is_static:
            found += [one for one in block if (one.is_variable or one.is_argument)
                      and re.fullmatch(r"(?!__)\w+", one.name)]
            block = block.superblock if block.function is None else None
    return found


def _parts_in(part: Part) -> Iterator[Part]:
    kind = part.value.type.strip_typedefs()
    if kind.code in _KINDS:
        yield part
    elif kind.code == gdb.TYPE_CODE_STRUCT and not (kind.tag or "").startswith("std::"):
        for field in filter(is_readable, kind.fields()) if in_fortran() else kind.fields():
            if field.name and hasattr(field, "bitpos") and field.bitpos is not None and not field.bitsize:
                text = part.text if field.is_base_class else part.text + ("%" if in_fortran() else ".") + field.name
                yield from _parts_in(part._replace(text=text, offset=part.offset + field.bitpos // 8,
                                                   value=part.value[field]))
    elif kind.code == gdb.TYPE_CODE_ARRAY and not in_fortran() and kind.range()[1] < _MOST_ELEMENTS:
        for index in range(kind.range()[1] + 1):
            yield from _parts_in(part._replace(text=f"{part.text}[{index}]", value=part.value[index],
                                               offset=part.offset + index * kind.target().sizeof))


def _normal(expression: str) -> str:
    text = expression.replace(" ", "")
    return text.lower() if in_fortran() else text


def _named(expression: str) -> List[Any]:
    """The variable in which the expression lies, or all for an empty one."""
    name = re.split(r"[.%\[]", _normal(expression))[0]
    return [one for one in _symbols() if one.name == name][:1] if name else _symbols()


def _value(symbol: Any) -> Any:
    if in_fortran() and symbol.type.strip_typedefs().code in (gdb.TYPE_CODE_ARRAY, gdb.TYPE_CODE_STRING):
        raise RuntimeError("gdb can abort at bounds that are optimised out.")
    return symbol.value(gdb.selected_frame())


def _parts(expression: str, follows: bool) -> List[Part]:
    """Those that are optimised out. With `follows`, the expression itself if it is not in memory."""
    operands = last_operands.unmarked(expression)
    if operands is not None:
        return _lost_operands(operands)
    text, found = _normal(expression), []
    symbols = _named(expression)
    for index, symbol in enumerate(symbols):
        hidden_by = sum(inner.name == symbol.name for inner in symbols[:index])
        with contextlib.suppress(gdb.error, RuntimeError):
            value = _value(symbol)
            if value.address is None:
                found += [part for part in _parts_in(Part(symbol.name, symbol, hidden_by, 0, value))
                          if (part.text == text if follows else part.value.is_optimized_out and
                              (not text or re.match(re.escape(text) + r"(?!\w)", part.text)))][:_MOST_PARTS]
    return found


def _lost_operands(text: str) -> List[Part]:
    found = []
    is_variable = text.strip().isidentifier() and bool(_named(text))  # it has a search of its own
    for symbol in () if in_fortran() or is_variable else last_operands.steady_among(text, _symbols()):
        with contextlib.suppress(gdb.error, RuntimeError):
            value = _value(symbol)
            if value.type.strip_typedefs().code in _KINDS and value.is_optimized_out:
                found.append(Part(symbol.name, symbol, 0, 0, value))
    return found


def _machine_frame() -> Tuple[Any, int]:
    """The frame into which the selected one is inlined, and the depth of that."""
    frame, depth = gdb.selected_frame(), 0
    while frame.type() == gdb.INLINE_FRAME:
        frame, depth = frame.older(), depth + 1
    return frame, depth


def _place(symbol: Any) -> Optional[Tuple[str, int, int]]:
    """A register, or a range of memory."""
    frame = gdb.selected_frame()
    value = _value(symbol)
    if value.type.strip_typedefs().code in _REFERENCES or (value.address is None and value.is_optimized_out):
        return None
    if value.address is not None:
        by_reference = symbol.is_argument and in_fortran()
        return None if by_reference else ("memory", int(value.address), int(value.address) + value.type.sizeof)
    newer = frame.newer()
    while newer is not None and newer.type() == gdb.INLINE_FRAME:
        newer = newer.newer()
    code = frame.pc() - (newer is not None)
    text = gdb.execute(f"info address {symbol.name}", to_string=True)
    for begin, end, register in re.findall(r"(?:Range (0x\w+)-(0x\w+):|is) a variable in \$(\w+)[.,]?$", text, re.M):
        if not begin or int(begin, 16) <= code < int(end, 16):
            return f"register {register}", 0, 1
    return None


def _merged(expression: str) -> List[Dict[str, Any]]:
    """The variables that have the location of another one."""
    wanted = _named(expression)
    if not wanted or re.search(r"^GNU (?!.* -O(?!0))", wanted[0].symtab.producer or ""):
        return []
    places: Dict[str, Tuple[str, int, int]] = {}
    for name, symbol in {one.name: one for one in reversed(_symbols())}.items():  # the innermost of each name
        with contextlib.suppress(gdb.error, RuntimeError):
            place = _place(symbol)
            places.update({name: place} if place else {})
    found = []
    for name in sorted({one.name for one in wanted} & set(places)):
        kind, begin, end = places[name]
        others = sorted(other for other, place in places.items()
                        if other != name and place[0] == kind and place[1] < end and begin < place[2])
        if others:
            found.append({"name": name, "place": kind, "others": others})
    return found


def _kind(part: Part) -> str:
    kind = part.value.type.strip_typedefs()
    return "unsigned" if _KINDS[kind.code] == "signed" and "unsigned" in str(kind) else _KINDS[kind.code]


def variables(expression: str, follows: bool) -> Dict[str, Any]:
    """The input of the seeker's search for last values, and the merged variables."""
    frame, depth = _machine_frame()
    parts = _parts(expression, follows)
    visible = any(not part.value.is_optimized_out for part in parts)
    return {"frame": [frame.pc(), int(frame.read_register("sp")), depth,
                      0 if visible else gdb.selected_frame().find_sal().line],
            "parts": [{"text": part.text, "variable": part.symbol.name, "line": part.symbol.line, "offset": part.offset,
                       "size": part.value.type.sizeof, "kind": _kind(part), "hiddenBy": part.hidden_by}
                      for part in parts],
            "merged": _merged(expression)}


def _formatted(value: Any) -> str:
    if value.type.strip_typedefs().code in _REFERENCES:
        with contextlib.suppress(gdb.error):
            return f"@{int(value.referenced_value().address):#x}"
    return str(value)


def describe(expression: str, follows: bool, found: List[Optional[List[Any]]]) -> List[Dict[str, Any]]:
    """For each part of variables() that the seeker has found: its bytes, whether they were in memory, and the lines
    and columns of the statements since then. The result has its text, and the last line that can have changed it."""
    from stopline_gdb.source.assignments import may_assign
    from stopline_gdb.source.files import source_file

    parts = _parts(expression, follows)
    if len(parts) != len(found):
        raise ValueError("The rank has moved during the search.")
    results: List[Dict[str, Any]] = []
    for part, entry in zip(parts, found):
        results.append({})
        if entry is None:
            continue
        data, in_memory, since = entry
        path = part.symbol.symtab.fullname()
        source = source_file(path, in_fortran())
        value = gdb.Value(bytes.fromhex(data), part.value.type)
        if last_operands.unmarked(expression) is not None:
            last_operands.remember(part.text, bytes.fromhex(data), part.value.type)
        results[-1] = {"value": _formatted(value), "file": path, "current": not part.value.is_optimized_out}
        if not part.value.is_optimized_out:
            results[-1]["differs"] = _formatted(part.value) != _formatted(value)
        elif source is None:
            results[-1]["unchecked"] = bool(since)
        elif value.type.strip_typedefs().code not in _REFERENCES:
            pointer = part.text == part.symbol.name and _kind(part) == "pointer"
            results[-1]["changed"] = max((line for line, column in since
                                          if may_assign(source, line, column, part.symbol.name, pointer, in_memory)),
                                         default=0)
    return results
