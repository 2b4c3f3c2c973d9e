"""Fortran's mod and modulo. gdb's own end it with SIGFPE if the divisor is 0."""
import math
import re
from typing import Any

import gdb  # type: ignore

from stopline_gdb.expressions.scopes import FORTRAN_NAME
from stopline_gdb.expressions.slices import split
from stopline_gdb.source.statements import closing


def with_safe_remainders(text: str) -> str:
    """Only a divisor that is a positive constant is left to gdb."""
    for match in reversed(list(FORTRAN_NAME.finditer(text))):
        name, rest = (match[1] or "").lower(), text[match.end():].lstrip()
        if name in ("mod", "modulo") and rest.startswith("("):
            if not re.fullmatch(r"[1-9]\d*", split(rest[1:closing(rest, 0)], ",")[-1]):
                text = f"{text[:match.start()]}$_stopline_{name}{rest}"
    return text


def _remainder(dividend: Any, divisor: Any, follows_divisor: bool) -> Any:
    dividend, divisor = (one.referenced_value() if one.type.code == gdb.TYPE_CODE_REF else one
                         for one in (dividend, divisor))
    codes = {one.type.strip_typedefs().code for one in (dividend, divisor)}
    if codes not in ({gdb.TYPE_CODE_INT}, {gdb.TYPE_CODE_FLT}):
        raise ValueError("A remainder needs two integers or two reals.")
    if divisor == 0:
        raise ValueError("Division by zero")
    if codes == {gdb.TYPE_CODE_FLT}:
        real = float(dividend) % float(divisor) if follows_divisor else math.fmod(float(dividend), float(divisor))
        return gdb.Value(real).cast(dividend.type)
    one, other = int(dividend), int(divisor)
    return gdb.Value(one % other if follows_divisor else abs(one) % abs(other) * (-1 if one < 0 else 1)).cast(
        dividend.type)


def mod(dividend: Any, divisor: Any) -> Any:
    """$_stopline_mod(A, P)."""
    return _remainder(dividend, divisor, False)


def modulo(dividend: Any, divisor: Any) -> Any:
    """$_stopline_modulo(A, P)."""
    return _remainder(dividend, divisor, True)
