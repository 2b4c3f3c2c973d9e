"""Reductions of arrays, such as sum and maxval. This reads the operands, and the seeker computes with them."""
import json
import re
import struct
from typing import Any, Dict, List, Optional, Tuple

import gdb  # type: ignore

from stopline_gdb.expressions.reader import Reader
from stopline_gdb.expressions.scopes import FORTRAN_NAME, meanings
from stopline_gdb.expressions.slices import NoArray, fortran_slice, member_of, split
from stopline_gdb.frames.viewpoint import Viewpoint
from stopline_gdb.seeker import run_seeker
from stopline_gdb.source.statements import closing, masked

_COMMON = ("sum", "min", "max", "count")
_PARTS = tuple(f"stopline_{name}" for name in _COMMON)  # of allsum and its like; no program hides them
_REDUCTIONS = ("maxval", "minval", "any", *_COMMON, *_PARTS)
_TESTS = ("isnan", "isinf", "isfinite")
_ELEMENTAL = ("abs", "sqrt", "mod", *_TESTS)
C_ELEMENTAL = ("abs", "fabs", "sqrt", *_TESTS)
_C_CALL = re.compile(r"""'(?:\\.|[^'\\])*'|"(?:\\.|[^"\\])*"|(?:\.|->|::)\s*\w+|(?<![\w$])(?:std::)?(\w+)\s*\(""")
_DESIGNATOR = re.compile(r"[\w:]+(?:\s*\(_*\)|\s*%\s*\w+)*")
_MOST_BYTES = 1 << 30


def _is_intrinsic(view: Viewpoint, match: Any, names: Tuple[str, ...]) -> bool:
    name = (match[1] or "").lower()
    if name not in names or not match.string[match.end():].lstrip().startswith("("):
        return False
    if name in ("min", "max") and len(split(_argument(match), ",")) > 1:
        return False
    meaning, = meanings(view, [name])
    return meaning.kind == "unknown" or not meaning.in_scope


def _argument(match: Any) -> str:
    """The text in the parentheses after the name that has matched."""
    opening = match.string.index("(", match.end(1))
    return str(match.string[opening + 1:closing(match.string, opening)])


def is_c_reduction(view: Viewpoint, name: str, argument: str) -> bool:
    """C has no slices, so a call with one cannot mean a name of the program."""
    if name not in _COMMON + _PARTS or len(split(argument, ",")) > 1:
        return False
    if name in _PARTS or has_range(argument):
        return True
    meaning, = meanings(view, [name])
    symbol = gdb.lookup_symbol(name)[0]
    is_macro = "#define" in gdb.execute(f"info macro {name}", to_string=True)
    is_function = symbol is not None and symbol.is_function
    return not (is_macro or is_function) and (meaning.kind == "unknown" or not meaning.in_scope)


def has_range(text: str) -> bool:
    groups = (text[match.end():closing(text, match.start())] for match in re.finditer(r"\[", text))
    return any("?" not in masked(group) and len(split(group, ":")) > 1 for group in groups)


def with_c_reductions(view: Viewpoint, text: str) -> str:
    """Replaces each by $_stopline_reduce_c(). A function such as abs() around one goes with it, as gdb lacks them."""
    for match in _C_CALL.finditer(text):
        argument = _argument(match) if match[1] in C_ELEMENTAL + _COMMON + _PARTS else ""
        if not argument:
            continue
        surrounds = match[1] in C_ELEMENTAL and with_c_reductions(view, argument) != argument
        if surrounds or is_c_reduction(view, match[1], argument):
            rest = with_c_reductions(view, text[match.end() + len(argument) + 1:])
            call = json.dumps(f"{match[1]}({argument})")
            return f"{text[:match.start()]}$_stopline_reduce_c({call}, $pc){rest}"
    return text


def with_reductions(view: Viewpoint, text: str) -> str:
    """Replaces each by $_stopline_reduce()."""
    for match in FORTRAN_NAME.finditer(text):
        surrounds = _is_intrinsic(view, match, _TESTS) and with_reductions(view, _argument(match)) != _argument(match)
        if surrounds or _is_intrinsic(view, match, _REDUCTIONS):
            end = closing(text, text.index("(", match.end())) + 1
            call = text[match.start():end].replace("'", "")
            return f"{text[:match.start()]}$_stopline_reduce('{call}', $pc){with_reductions(view, text[end:])}"
    return text


class Operands:
    """As reduceArrays() of the seeker takes them."""

    def __init__(self, language: str) -> None:
        self._language = language
        self._words: List[str] = []
        self._memory = bytearray()

    def check_room(self, size: int) -> None:
        if len(self._memory) + size > _MOST_BYTES:
            raise ValueError("The arrays span more than 1 GiB. Take a section.")

    def add_elements(self, element: str, size: int, data: Any, start: int, *dimensions: int) -> str:
        """Returns the name that stands for them. Each dimension is a length and a stride."""
        name = f"a{len(self._words)}"
        self._words.append(" ".join(map(str, (name, element, size, len(self._memory) + start, *dimensions))))
        self._memory += data
        return name

    def compute(self, formula: str, text: str) -> Dict[str, Any]:
        reply: Optional[str] = run_seeker("--reduce", self._language, formula, *self._words, data=bytes(self._memory))
        result = json.loads(reply) if reply else {"error": "stopline-seeker has failed or taken too long"}
        if "error" in result:
            raise ValueError(f"{text} cannot be computed: {result['error']}.")
        return dict(result)


class _FortranOperands(Operands):
    def __init__(self, reader: Reader) -> None:
        super().__init__("fortran")
        self._reader = reader

    def _add(self, kind: Any, data: Any, start: int, *dimensions: int) -> str:
        if kind.code not in (gdb.TYPE_CODE_FLT, gdb.TYPE_CODE_INT, gdb.TYPE_CODE_BOOL) or kind.sizeof > 8:
            raise ValueError(f"Values of type {kind} cannot be reduced. Use integers, reals or logicals.")
        element = "real" if kind.code == gdb.TYPE_CODE_FLT else "signed"
        return self.add_elements(element, kind.sizeof, data, start, *dimensions)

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
        self.check_room(size)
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
    operands, formula, done = _FortranOperands(reader), "", 0
    for match in FORTRAN_NAME.finditer(text):
        designator = _DESIGNATOR.match(masked(text[match.start():])) if match[0][0].isalpha() else None
        if designator and match.start() >= done and not _is_intrinsic(view, match, _REDUCTIONS + _ELEMENTAL):
            formula += text[done:match.start()]
            done = match.start() + designator.end()
            formula += operands.add(text[match.start():done])
    result = operands.compute(formula + text[done:], text)
    if text.lower().startswith(("any", *_TESTS)):
        return gdb.parse_and_eval(".true." if result["bits"] else ".false.")
    kind = gdb.parse_and_eval(f"({'real' if result['real'] else 'integer'}(kind={result['bytes']})) 0").type
    return gdb.Value(struct.pack("<q", result["bits"])[:kind.sizeof], kind)
