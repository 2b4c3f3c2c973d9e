"""The values of the variables that a statement names. Nothing here runs code of the program."""
import contextlib
import re
from typing import Any, Dict, Iterable, Iterator, List, Optional, Tuple

import gdb  # type: ignore

from stopline_gdb.expressions.evaluation import remembering
from stopline_gdb.frames.language import in_fortran
from stopline_gdb.frames.statement_order import doubts
from stopline_gdb.searches.origin import try_read
from stopline_gdb.source.files import SourceFile, Statement, source_file
from stopline_gdb.source.statements import references

_MOST_EXPRESSIONS = 40
_MOST_CONDITIONS = 8
_CONDITION = re.compile(r"\s*(?:\w+\s*:\s*)?(?:else\s*)?(?:if|while|for|do|switch|select)\b")
_SCALARS = (gdb.TYPE_CODE_INT, gdb.TYPE_CODE_FLT, gdb.TYPE_CODE_BOOL, gdb.TYPE_CODE_CHAR, gdb.TYPE_CODE_ENUM,
            gdb.TYPE_CODE_PTR, gdb.TYPE_CODE_COMPLEX, gdb.TYPE_CODE_STRING)
_UNREADABLE = "<cannot be read>"
_LITERALS = {"true", "false", "nullptr", "NULL", "sizeof"}

Row = Tuple[str, str, str, int]  # expression, value, doubt, line


def _expressions(code: str, fortran: bool) -> Iterator[str]:
    for reference in references(code, fortran):
        if reference.prefixes[:1] != ["sizeof"]:
            if fortran or "(" not in reference.text:
                yield reference.text
            yield from (one for one in reference.prefixes if fortran or "(" not in one)
            for inner in reference.inner:
                yield from _expressions(inner, fortran)


def _text_of(value: Any) -> Optional[str]:
    with contextlib.suppress(gdb.error):
        if value is not None and value.type.strip_typedefs().code in _SCALARS:
            try:
                return None if value.is_optimized_out else str(value.format_string(max_elements=60))
            except gdb.MemoryError:
                return _UNREADABLE
    return None


def _rows(statements: Iterable[Statement], names: Iterable[str] = ()) -> List[Row]:
    lines: Dict[str, int] = {}
    for statement in statements:
        for expression in _expressions(statement.code, in_fortran()):
            if expression not in _LITERALS and len(lines) < _MOST_EXPRESSIONS:
                lines.setdefault(expression, statement.first_line)
    lines.update({name: 0 for name in names if name not in lines})
    with remembering():
        texts = {one: _text_of(try_read(one)) for one in lines}
    known = {one: text for one, text in texts.items() if text is not None and text != one}
    doubtful = doubts(*known) if known else {}
    return [(one, text, doubtful.get(one, "") if text != _UNREADABLE else "", lines[one])
            for one, text in known.items()]


def _source(path: str) -> SourceFile:
    return source_file(path, in_fortran()) or SourceFile("", False)


def _conditions(path: str, line: int) -> List[Statement]:
    """The conditions and loop heads of the selected function up to this line, the nearest first."""
    function = gdb.selected_frame().function()
    first = function.line if function is not None and function.line <= line else 0
    return [one for one in reversed(_source(path).statements)
            if first <= one.first_line <= line and _CONDITION.match(one.code)]


def _arguments() -> List[str]:
    block = gdb.selected_frame().block()
    while block is not None and block.function is None:
        block = block.superblock
    return [symbol.name for symbol in block or () if symbol.is_argument]


def of_line(path: str, line: int) -> List[Row]:
    """With those of the last condition, and the function's arguments."""
    return _rows(_source(path).at(line) + _conditions(path, line)[:1], _arguments())


def of_conditions(path: str, line: int) -> List[Row]:
    return _rows(_conditions(path, line)[:_MOST_CONDITIONS])
