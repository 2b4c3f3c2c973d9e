"""Interprets the integer terms with which the seeker describes locations. See its expression/term.h."""
import operator
from typing import Any, Callable, Dict, Iterator, Optional

Term = Dict[str, Any]


class Lost(ValueError):
    """The compiler has kept no trace of a value here."""


def _quotient(one: int, other: int) -> int:
    if other == 0:
        raise Lost()
    return abs(one) // abs(other) * (1 if (one < 0) == (other < 0) else -1)


_BINARY: Dict[str, Callable[[int, int], int]] = {
    "+": operator.add, "-": operator.sub, "*": operator.mul, "/": _quotient, "%": lambda a, b: a - b * _quotient(a, b),
    "&": operator.and_, "|": operator.or_, "^": operator.xor, "<<": lambda a, b: a << b % 64,
    ">>": lambda a, b: a >> b % 64, "==": operator.eq, "!=": operator.ne, "<": operator.lt, "<=": operator.le}


def interpret(term: Term, read: Callable[[Term], int]) -> int:
    """`read` gives the value of a term that depends on the process."""
    kind, operands = term["kind"], term["operands"]
    if kind == "binary":
        value = _BINARY[term["text"]](interpret(operands[0], read), interpret(operands[1], read))
    elif kind == "select":
        value = interpret(operands[1 if interpret(operands[0], read) else 2], read)
    elif kind == "checked":
        if not interpret(operands[0], read):
            raise Lost()
        value = interpret(operands[1], read)
    elif kind in ("bits", "guarded"):
        value = interpret(operands[-1], read)
    else:
        value = term["bits"] if kind == "constant" else read(term)
    size: int = 1 << 8 * term["bytes"]
    return (value + size // 2) % size - size // 2 if term["signed"] else value % size


def parts_of(term: Optional[Term]) -> Iterator[Term]:
    """The term itself comes first."""
    if term is not None:
        yield term
        for operand in term["operands"]:
            yield from parts_of(operand)


def variable_in(term: Optional[Term]) -> Optional[int]:
    """The id of the variable whose value the term is."""
    return int(term["bits"]) if term is not None and (term["kind"], term["text"]) == ("input", "variable") else None
