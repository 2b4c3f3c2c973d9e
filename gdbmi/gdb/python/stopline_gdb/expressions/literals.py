"""Fortran's 0.1 is a default real, but gdb reads it as a double. So a real(4) would never be equal to it."""
import contextlib
import re
import struct
from typing import Any, Callable, Iterator, List, Tuple

import gdb  # type: ignore

from stopline_gdb.source.statements import assigns, masked

_CLAUSE = re.compile(r"(?i)(?:\s*\.(?:and|or|not|n?eqv|xor)\.|,)*((?:(?!\.(?:and|or|not|n?eqv|xor)\.)[^,])*)")
_COMPARISON = re.compile(r"(?i)[=/<>]=|[<>]|\.(?:eq|ne|[lg][te])\.")
_LITERAL = re.compile(r"(?i)[-+(\s]*((?:\d+\.\d*|\.\d+|\d+(?=e))(?:e[-+]?\d+)?)[)\s]*")


def comparisons(text: str, offset: int = 0) -> Iterator[List[Tuple[int, int]]]:
    """For each comparison, the start and the end of its two sides."""
    outer = masked(text)
    for group in re.finditer(r"\((_+)\)", outer):
        yield from comparisons(text[group.start(1):group.end(1)], offset + group.start(1))
    for clause in _CLAUSE.finditer(outer):
        operator = _COMPARISON.search(outer, *clause.span(1))
        if operator:
            yield [(offset + clause.start(1), offset + operator.start()),
                   (offset + operator.end(), offset + clause.end())]


def compared_literals(text: str) -> Iterator[Tuple[int, int, float, str]]:
    """For each inexact literal on one side of a comparison: its start, end and rounded value, and the other side."""
    for sides in comparisons(text):
        for own, (start, end) in zip(sides, reversed(sides)):
            literal = _LITERAL.fullmatch(text, *own)
            if literal and 1e-38 < float(literal[1]) < 3.4e38:
                rounded, = struct.unpack("f", struct.pack("f", float(literal[1])))
                if rounded != float(literal[1]):
                    yield literal.start(1), literal.end(1), rounded, text[start:end]


def with_default_reals(text: str, evaluate: Callable[[str], Any]) -> str:
    """Rounds the literals that are compared with a real(4), as the seeker's expression/compiler.cpp does."""
    for start, end, rounded, other in sorted(compared_literals(text), reverse=True):
        with contextlib.suppress(gdb.error, ValueError), gdb.with_parameter("may-call-functions", False):
            kind = None if assigns(other, True) else evaluate(other).type.strip_typedefs()
            if kind is not None and kind.code == gdb.TYPE_CODE_FLT and kind.sizeof == 4:
                text = text[:start] + repr(rounded) + text[end:]
    return text
