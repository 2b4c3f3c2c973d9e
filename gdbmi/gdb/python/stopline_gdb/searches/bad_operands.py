"""Operands of a crashed statement that the language forbids. Nothing here runs code of the program."""
import contextlib
import re
from typing import Any, Dict, Iterator, List, Optional

import gdb  # type: ignore

from stopline_gdb.frames.language import in_fortran
from stopline_gdb.searches.origin import try_read
from stopline_gdb.source.files import Statement, source_file
from stopline_gdb.source.statements import Reference, masked, references
from stopline_gdb.values.arrays import sequence_of

Found = Dict[str, Any]


def _is_unreadable(value: Any) -> bool:
    try:
        if value is not None:
            value.fetch_lazy()
    except gdb.error as error:
        return isinstance(error, gdb.MemoryError)
    return False


def _all_references(code: str, fortran: bool) -> Iterator[Reference]:
    for reference in references(code, fortran):
        yield reference
        for inner in reference.inner:
            yield from _all_references(inner, fortran)


def _is_variable(text: str) -> bool:
    value = try_read(text)
    return value is not None and value.type.strip_typedefs().code == gdb.TYPE_CODE_INT


def _index_outside(text: str) -> Optional[Found]:
    """A vector's memory beyond its size can be allocated, so no search for memory errors sees the overrun."""
    for brackets in re.finditer(r"\[[^\]]*\]", masked(text)):
        name, subscript = text[:brackets.start()], text[brackets.start() + 1:brackets.end() - 1]
        container, index = try_read(name), try_read(subscript)
        with contextlib.suppress(gdb.error):
            _, size, is_inside = (None if container is None else sequence_of(container)) or (None, None, False)
            if size is not None and not is_inside and index is not None and not 0 <= int(index) < size:
                variables = [one.text for one in references(subscript, False) if _is_variable(one.text)]
                return {"container": name, "size": str(size), "subscript": subscript, "index": str(int(index)),
                        "variable": variables[0] if variables else None}
    return None


def _null_arguments(frame: Any) -> List[str]:
    names = []
    block = frame.block()
    while block.function is None:
        block = block.superblock
    for symbol in block:
        with contextlib.suppress(gdb.error, TypeError):
            if symbol.is_argument and int(symbol.value(frame).address) == 0:
                names.append(symbol.name)
    return names


def _names(statement: Statement, name: str) -> bool:
    return re.search(rf"(?<![\w%]){re.escape(name)}\b", statement.code, re.I) is not None


def _absent_argument(unreadable: List[str]) -> Optional[Found]:
    """The innermost procedure that declares the missing argument as optional has failed to test for it."""
    frame, depth = gdb.selected_frame(), 0
    used = [re.split(r"\W", one)[0].lower() for one in unreadable]
    names = [one for one in _null_arguments(frame) if one in used]
    while names:
        place, function = frame.find_sal(), frame.function()
        source = source_file(place.symtab.fullname(), True)
        statements = [one for one in source.statements if one.first_line >= function.line] if source else []
        declarations = [one for one in statements if one.last_line < place.line and _names(one, "optional")]
        optional = [name for name in names if any(_names(one, name) for one in declarations)]
        # The line table can give a call the line of the statement before it.
        for use in [one for one in statements if one.last_line >= place.line][:2]:
            passed = [one for one in optional if _names(use, one)]
            passed = [one for one in passed if one in used] or passed
            if len(passed) == 1:
                return {"absent": passed[0], "function": function.name, "file": place.symtab.fullname(),
                        "line": use.first_line, "depth": depth}
        if optional:
            break
        frame, depth = frame.older(), depth + 1
        names = _null_arguments(frame) if frame is not None and frame.function() is not None else []
    return None


def _unreadable(statements: List[Statement], fortran: bool) -> List[str]:
    texts = [one.text for statement in statements for one in _all_references(statement.code, fortran)]
    return [one for one in texts if (fortran or "(" not in one) and _is_unreadable(try_read(one))]


def of_line(path: str, line: int) -> Found:
    """Empty if there is none."""
    source = source_file(path, in_fortran())
    if source is None:
        return {}
    if not in_fortran():
        return next(filter(None, map(_index_outside, _unreadable(source.at(line), False))), {})
    # Optimised code can read an operand under the next statement's line. But a test with PRESENT is no read.
    earlier = _absent_argument(_unreadable([one for one in source.statements if one.last_line < line][-1:], True))
    return _absent_argument(_unreadable(source.at(line), True)) or (earlier if earlier and earlier["depth"] else {})
