"""Evaluates an expression of C or C++ whose operands are optimised out, with their last values.

The debugger writes $_stopline_last(EXPRESSION). values/optimised.py first supplies the values that a replay has found.
"""
import re
from typing import Any, Dict, List, Optional

import gdb  # type: ignore

from stopline_gdb.source.statements import tokens

_MARKED = re.compile(r"\$_stopline_last\((.*)\)", re.DOTALL)
_REFERENCES = (gdb.TYPE_CODE_REF, gdb.TYPE_CODE_RVALUE_REF)
_spellings: Dict[str, str] = {}  # by the names of variables


def unmarked(expression: str) -> Optional[str]:
    """None if it does not ask for last values."""
    match = _MARKED.fullmatch(expression)
    return match[1] if match else None


def _variables(words: List[str]) -> Dict[int, str]:
    """By the position of each word that needs one. A member needs `this`."""
    return {position: "this" if gdb.lookup_symbol(word)[1] else word for position, word in enumerate(words)
            if word.isidentifier() and words[position - 1:position] not in (["."], ["->"], ["::"])}


def steady_among(text: str, symbols: List[Any]) -> List[Any]:
    """The variables of the expression that keep their first value. An optimiser can hide later assignments from the
    search for a last value. The innermost symbols come first."""
    _spellings.clear()
    names = set(_variables(tokens(text)).values())
    named = {one.name: one for one in reversed(symbols) if one.name in names}
    return [one for name, one in sorted(named.items()) if name == "this" or _is_steady(one)]


def _is_steady(symbol: Any) -> bool:
    from stopline_gdb.source.assignments import is_assigned_once
    from stopline_gdb.source.files import source_file

    kind = symbol.type.strip_typedefs().code
    source = source_file(symbol.symtab.fullname(), False)
    return kind in _REFERENCES or (
        source is not None and is_assigned_once(source, symbol.line, symbol.name, kind == gdb.TYPE_CODE_PTR))


def remember(name: str, data: bytes, kind: Any) -> None:
    plain = kind.strip_typedefs()
    is_reference = plain.code in _REFERENCES
    value = gdb.Value(data, plain.target().pointer() if is_reference else kind)
    gdb.set_convenience_variable(f"_stopline_last_{name}", value)
    _spellings[name] = f"(*$_stopline_last_{name})" if is_reference else f"$_stopline_last_{name}"


def substituted(text: str) -> str:
    words = tokens(text)
    for position, name in _variables(words).items():
        if name in _spellings:
            words[position] = _spellings[name] + (f"->{words[position]}" if name != words[position] else "")
    return " ".join(words)
