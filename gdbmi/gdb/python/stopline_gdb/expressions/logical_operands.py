"""Hides the right operands of `and` and `or` from gdb's check of their types.

That check takes the result of a helper for an integer, so it refuses a component or an element of the result.
"""
import re
from typing import Any

import gdb  # type: ignore

from stopline_gdb.source.statements import masked, without_literals

# The group is an operator whose right operand is checked. The other alternatives end such an operand.
_FORTRAN_OPERATOR = re.compile(r"(?i)(\.(?:and|or)\.)|\.(?:n?eqv|xor)\.|,")
_C_OPERATOR = re.compile(r"(&&|\|\|)|[,?]|(?<!:):(?!:)")
_HELPER = re.compile(r"\$_stopline_(?!operand\b)")


def with_hidden_operands(text: str, fortran: bool) -> str:
    """Each such operand with a helper becomes a call of $_stopline_operand(), which gdb makes only if it must."""
    if not _HELPER.search(text):
        return text
    for group in reversed(list(re.finditer(r"[(\[](_+)[)\]]", masked(without_literals(text, fortran))))):
        text = text[:group.start(1)] + with_hidden_operands(text[slice(*group.span(1))], fortran) + text[group.end(1):]
    end, quote = len(text), "'" if fortran else '"'
    operators = (_FORTRAN_OPERATOR if fortran else _C_OPERATOR).finditer(masked(without_literals(text, fortran)))
    for operator in reversed(list(operators)):
        operand = text[operator.end():end]
        if operator[1] and _HELPER.search(operand):
            call = f" $_stopline_operand({quote}{operand.encode().hex()}{quote}, $pc) "
            text = text[:operator.end()] + call + text[end:]
        end = operator.start()
    return text


def value_of(digits: Any, _frame: Any) -> Any:
    """$_stopline_operand(TEXT, $pc). The text is in hexadecimal, so it needs no quoting."""
    spelled = digits.format_string(max_elements=0, repeat_threshold=0).strip("'\"")
    return gdb.parse_and_eval(bytes.fromhex(spelled).decode())
