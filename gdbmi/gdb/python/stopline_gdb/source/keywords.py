"""Keyword arguments of Fortran's intrinsics. gdb reads size(a, dim=1) as an assignment to dim. It needs no gdb."""
import re
from typing import List

from stopline_gdb.source.statements import closing, masked

# replay/debugger/session/language/fortran_language.cpp has the same names.
_DUMMIES = {"size": "array dim kind", "lbound": "array dim kind", "ubound": "array dim kind", "shape": "source kind",
            "allocated": "array", "associated": "pointer target", "kind": "x", "rank": "a", "loc": "x", "sizeof": "x",
            "abs": "a", "sqrt": "x", "mod": "a p", "modulo": "a p", "floor": "a kind", "ceiling": "a kind",
            "cmplx": "x y kind", "maxval": "array dim mask", "minval": "array dim mask", "sum": "array dim mask",
            "any": "mask dim"}
_COUNTING = ("size", "lbound", "ubound", "shape")  # their `kind` does not change the answer
_CALL = re.compile(r"""'[^']*'|"[^"]*"|%\s*\w+|(?<![\w$])([A-Za-z]\w*)\s*\(""")
_KEYWORD = re.compile(r"\s*([A-Za-z]\w*)\s*=(?![=>])")


def _arguments(text: str) -> List[str]:
    commas = [index for index, character in enumerate(masked(text)) if character == ","]
    return [text[start + 1:end] for start, end in zip([-1, *commas], [*commas, len(text)])]


def _in_order(function: str, arguments: List[str]) -> List[str]:
    dummies = _DUMMIES[function].split()
    given = {}
    for position, argument in enumerate(arguments):
        keyword = _KEYWORD.match(argument)
        if keyword is None and position >= len(dummies):
            raise ValueError(f"{function} has too many arguments.")
        name = keyword[1].lower() if keyword else dummies[position]
        name = "array" if (function, name) == ("allocated", "scalar") else name
        if name not in dummies or name in given:
            raise ValueError(f"{function} takes the arguments {', '.join(dummies)}, each at most once.")
        given[name] = argument[keyword.end() if keyword else 0:].strip()
    if function in _COUNTING:
        given.pop("kind", None)
    for name in dummies[:len(given)]:
        if name not in given:
            raise ValueError(f"Stopline cannot evaluate this call of {function} without its argument {name}.")
    return [given[name] for name in dummies[:len(given)]]


def positional(text: str) -> str:
    """The expression with the arguments of intrinsics in their order, and without their keywords."""
    call = _CALL.search(text) if "=" in text else None
    while call is not None:
        function = (call[1] or "").lower()
        if function in _DUMMIES:
            end = closing(text, call.end() - 1)
            arguments = _arguments(text[call.end():end])
            if any(map(_KEYWORD.match, arguments)):
                text = text[:call.end()] + ", ".join(_in_order(function, arguments)) + text[end:]
        call = _CALL.search(text, call.end())
    return text
