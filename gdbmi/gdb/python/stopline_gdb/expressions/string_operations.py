"""Fortran's comparisons of strings, and len, len_trim and trim.

gdb lacks these functions. It also compares without padding the shorter string with blanks.
"""
import contextlib
import re
from typing import Any, List

import gdb  # type: ignore

from stopline_gdb.expressions.literals import comparisons
from stopline_gdb.expressions.scopes import FORTRAN_NAME
from stopline_gdb.expressions.strings import is_deferred, is_string_array, string_type
from stopline_gdb.source.statements import without_literals

_LITERAL = re.compile(r"""'(?:[^']|'')*'|"((?:[^"]|"")*)\"""")
_NUMBER = re.compile(r"[-+(\s]*\.?\d|\s*\$_stopline_reduce")
_FUNCTIONS = ("len", "len_trim", "trim")


def _is_string(kind: Any) -> bool:
    kind = kind.strip_typedefs()
    if kind.code == gdb.TYPE_CODE_REF:
        return _is_string(kind.target())
    if kind.code == gdb.TYPE_CODE_ARRAY:  # A substring has this type.
        return bool(kind.target().strip_typedefs().code == gdb.TYPE_CODE_CHAR)
    return kind.code in (gdb.TYPE_CODE_STRING, gdb.TYPE_CODE_CHAR)


def _with_single_quotes(match: Any) -> str:
    if match[1] is None:
        return str(match[0])
    return "'" + str(match[1]).replace('""', '"').replace("'", "''") + "'"


def _with_functions(text: str) -> str:
    for match in reversed(list(FORTRAN_NAME.finditer(text))):
        name, rest = (match[1] or "").lower(), text[match.end():].lstrip()
        if name in _FUNCTIONS and rest.startswith("(") and gdb.lookup_symbol(name)[0] is None:
            text = f"{text[:match.start()]}$_stopline_{name}{rest}"
    return text


def _are_strings(sides: List[str]) -> bool:
    if any(_LITERAL.fullmatch(side.strip()) for side in sides):
        return True
    if not any(map(_NUMBER.match, sides)):
        with contextlib.suppress(gdb.error), gdb.with_parameter("may-call-functions", False):
            return _is_string(gdb.parse_and_eval(sides[0]).type)
    return False


def _with_padded_comparisons(text: str) -> str:
    """The innermost comparisons come first. One that has been replaced compares with a number."""
    for (start, left_end), (right_start, end) in comparisons(without_literals(text, True)):
        sides = [text[start:left_end], text[right_start:end]]
        if _are_strings(sides):
            operands = ["' '" if side.strip() == "''" else side for side in sides]  # gdb has no empty literal.
            compared = f" $_stopline_order({', '.join(operands)}) {text[left_end:right_start]} 0 "
            return _with_padded_comparisons(text[:start] + compared + text[end:])
    return text


def with_string_operations(text: str) -> str:
    """The names in the text must already be spelled for gdb."""
    return _with_padded_comparisons(_with_functions(_LITERAL.sub(_with_single_quotes, text)))


def names_string(block: Any, text: str) -> bool:
    """One of the variables in the text holds strings. Their names must already be spelled for gdb."""
    for symbol in (gdb.lookup_symbol(name, block)[0] for name in re.findall(r"[a-z]\w*(?:::\w+)?", text.lower())):
        kind = symbol.type.strip_typedefs() if symbol is not None else None
        while kind is not None and kind.code == gdb.TYPE_CODE_ARRAY:
            kind = kind.target().strip_typedefs()
        if kind is not None and (_is_string(kind) or is_deferred(kind) or is_string_array(kind)):
            return True
    return False


def _characters(value: Any) -> bytes:
    if not _is_string(value.type):
        raise ValueError(f"{value} is not a string.")
    value = value.referenced_value() if value.type.strip_typedefs().code == gdb.TYPE_CODE_REF else value
    size = value.type.sizeof
    if size == 0:
        return b""
    data = value.cast(gdb.parse_and_eval("(integer(kind=1)) 0").type.array(size - 1))
    return bytes(int(data[index]) % 256 for index in range(size))


def order(left: Any, right: Any) -> int:
    """$_stopline_order(A, B): -1, 0 or 1."""
    one, other = _characters(left), _characters(right)
    one, other = one.ljust(len(other)), other.ljust(len(one))
    return (one > other) - (one < other)


def length(string: Any) -> int:
    """$_stopline_len(STRING)."""
    return len(_characters(string))


def trimmed_length(string: Any) -> int:
    """$_stopline_len_trim(STRING)."""
    return len(_characters(string).rstrip(b" "))


def trimmed(string: Any) -> Any:
    """$_stopline_trim(STRING)."""
    kept = _characters(string).rstrip(b" ")
    return gdb.Value(kept, string_type(len(kept)))
