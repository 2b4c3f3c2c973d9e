"""Fortran's maxval, minval, sum and any. This reads the operands, and the seeker computes with them."""
import json
import re
import struct
from typing import Any, List, Tuple

import gdb  # type: ignore

from stopline_gdb.expressions.scopes import FORTRAN_NAME, meanings
from stopline_gdb.expressions.slices import NoArray, Reader, fortran_slice, member_of, split
from stopline_gdb.frames.viewpoint import Viewpoint
from stopline_gdb.seeker import run_seeker
from stopline_gdb.source.statements import closing, masked

_REDUCTIONS = ("maxval", "minval", "sum", "any")
_ELEMENTAL = ("abs", "sqrt", "isnan", "isinf", "isfinite", "mod")
_DESIGNATOR = re.compile(r"[\w:]+(?:\s*\(_*\)|\s*%\s*\w+)*")
_MOST_BYTES = 1 << 30


def _is_intrinsic(view: Viewpoint, match: Any, names: Tuple[str, ...]) -> bool:
    name = (match[1] or "").lower()
    if name not in names or not match.string[match.end():].lstrip().startswith("("):
        return False
    meaning, = meanings(view, [name])
    return meaning.kind == "unknown" or not meaning.in_scope


def with_reductions(view: Viewpoint, text: str) -> str:
    """Replaces each by $_stopline_reduce()."""
    for match in FORTRAN_NAME.finditer(text):
        if _is_intrinsic(view, match, _REDUCTIONS):
            end = closing(text, text.index("(", match.end())) + 1
            call = text[match.start():end].replace("'", "")
            return f"{text[:match.start()]}$_stopline_reduce('{call}', $pc){with_reductions(view, text[end:])}"
    return text


class _Operands:
    """As reduceArrays() of the seeker takes them."""

    def __init__(self, reader: Reader) -> None:
        self._reader = reader
        self.words: List[str] = []
        self.memory = bytearray()

    def _add(self, kind: Any, data: Any, start: int, *dimensions: int) -> str:
        if kind.code not in (gdb.TYPE_CODE_FLT, gdb.TYPE_CODE_INT, gdb.TYPE_CODE_BOOL) or kind.sizeof > 8:
            raise ValueError(f"Values of type {kind} cannot be reduced. Use integers, reals or logicals.")
        name = f"a{len(self.words)}"
        self.words.append(" ".join(map(str, (name, int(kind.code == gdb.TYPE_CODE_FLT), kind.sizeof,
                                             len(self.memory) + start, *dimensions))))
        self.memory += data
        return name

    def _add_array(self, text: str, members: List[str]) -> str:
        (address,), axes, kind = fortran_slice(self._reader, text)
        axes = [axis for axis in axes if not axis.fixed]
        if not axes:
            raise NoArray()
        for member in members:
            offset, kind = member_of(kind, member.lower())
            address += offset
        spans = [(axis.length - 1) * axis.stride for axis in axes]
        start = -sum(span for span in spans if span < 0)
        size = sum(abs(span) for span in spans) + kind.sizeof if all(axis.length for axis in axes) else 0
        if len(self.memory) + size > _MOST_BYTES:
            raise ValueError("The arrays span more than 1 GiB. Take a section.")
        data = gdb.selected_inferior().read_memory(address - start, size) if size else b""
        return self._add(kind, data, start, *(number for axis in axes for number in (axis.length, axis.stride)))

    def add(self, text: str) -> str:
        """Returns the name that stands for a variable or section."""
        parts = split(text, "%")
        for count in range(1, len(parts) + 1):
            try:
                return self._add_array("%".join(parts[:count]), parts[count:])
            except NoArray:
                continue
        value = self._reader.evaluate(text)
        value = value.dereference() if value.type.code == gdb.TYPE_CODE_PTR else value
        kind = value.type.strip_typedefs()
        is_real = kind.code == gdb.TYPE_CODE_FLT
        return self._add(kind, struct.pack("<f" if kind.sizeof == 4 else "<d", float(value)) if is_real
                         else struct.pack("<q", int(value)), 0)


def reduce(reader: Reader, view: Viewpoint, text: str) -> Any:
    operands, formula, done = _Operands(reader), "", 0
    for match in FORTRAN_NAME.finditer(text):
        designator = _DESIGNATOR.match(masked(text[match.start():])) if match[0][0].isalpha() else None
        if designator and match.start() >= done and not _is_intrinsic(view, match, _REDUCTIONS + _ELEMENTAL):
            formula += text[done:match.start()]
            done = match.start() + designator.end()
            formula += operands.add(text[match.start():done])
    reply = run_seeker("--reduce", formula + text[done:], *operands.words, data=bytes(operands.memory))
    result = json.loads(reply) if reply else {"error": "stopline-seeker has failed or taken too long"}
    if "error" in result:
        raise ValueError(f"{text} cannot be computed: {result['error']}.")
    if text.lower().startswith("any"):
        return gdb.parse_and_eval(".true." if result["bits"] else ".false.")
    kind = gdb.parse_and_eval(f"({'real' if result['real'] else 'integer'}(kind={result['bytes']})) 0").type
    return gdb.Value(struct.pack("<q", result["bits"])[:kind.sizeof], kind)
