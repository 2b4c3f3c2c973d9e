"""Tells by their operands which of several assignments has stored a value."""
import ast
import contextlib
import itertools
import math
import operator
import re
from typing import Any, Callable, Dict, List, NamedTuple, Optional

_OPERATORS: Dict[type, Callable[..., float]] = {
    ast.Add: operator.add, ast.Sub: operator.sub, ast.Mult: operator.mul, ast.Div: operator.truediv, ast.Pow: math.pow,
    ast.USub: operator.neg, ast.UAdd: operator.pos}
_FUNCTIONS: Dict[str, Callable[..., float]] = {
    "abs": math.fabs, "min": min, "max": max, "fmin": min, "fmax": max,
    **{name: getattr(math, name) for name in "sqrt log log10 exp sin cos tan tanh atan fabs pow".split()}}
_MOST_ORDERS = 720
_TOLERANCE = 1e-6  # for single precision, and for the vector versions of functions


class Operand(NamedTuple):
    name: str
    value: float


def _variable(name: str) -> str:
    return str(re.findall(r"\w+|$", name.rpartition("::")[2])[0])


def _compute(node: Any, take: Callable[[str, str], float]) -> float:
    if isinstance(node, ast.Constant):
        return float(str(node.value))
    if isinstance(node, ast.BinOp):
        return _OPERATORS[type(node.op)](_compute(node.left, take), _compute(node.right, take))
    if isinstance(node, ast.UnaryOp):
        return _OPERATORS[type(node.op)](_compute(node.operand, take))
    name = node
    while not isinstance(name, ast.Name):
        name = name.func if isinstance(name, ast.Call) else name.value
    if isinstance(node, ast.Call) and [type(getattr(one, "value", None)) for one in node.args] == [float] \
            and name.id not in _FUNCTIONS and name.id.endswith(("_t", "double", "float", "real", "Real")):
        return _compute(node.args[0], take)  # a cast, as in Real_t(0.)
    if isinstance(node, ast.Call) and name.id in _FUNCTIONS:
        return _FUNCTIONS[name.id](*(_compute(one, take) for one in node.args))
    return take(name.id, ast.dump(node))


def _result(tree: Any, operands: List[Operand], scalar: Callable[[str], Optional[float]]) -> float:
    """Each element in the tree takes the next operand of its variable. NaN if one is missing or left over."""
    taken: Dict[str, Optional[float]] = {}

    def take(variable: str, element: str) -> float:
        if element not in taken:
            found = next((at for at, one in enumerate(operands) if _variable(one.name) == variable), None)
            taken[element] = scalar(variable) if found is None else operands.pop(found).value
        value = taken[element]
        return math.nan if value is None else value

    result = _compute(tree, take)
    return math.nan if operands else result


def _gives(formula: str, operands: List[Operand], value: float, scalar: Callable[[str], Optional[float]]) -> bool:
    """Plain arithmetic of C and Fortran is nearly that of Python."""
    formula = re.sub(r"\b(\d+\.?\d*)d(?=[-+]?\d)", r"\1e", formula.replace("std::", "").replace("->", "."))
    formula = re.sub(r"\b(\d+\.\d*(?:e[-+]?\d+)?)(?:f|_\w+)\b", r"\1", formula)
    with contextlib.suppress(SyntaxError, ValueError, ArithmeticError, LookupError, AttributeError, TypeError,
                             RecursionError):
        tree = ast.parse(formula.strip(" ;}"), mode="eval").body
        return any(math.isclose(_result(tree, list(order), scalar), value, rel_tol=_TOLERANCE)
                   for order in itertools.islice(itertools.permutations(operands), _MOST_ORDERS))
    return False


def _is_other_constant(left: str, formula: str, value: float) -> bool:
    """A plain assignment of a literal that is not the value."""
    is_literal = re.fullmatch(r"[-+ ]*\d[\d.]*([de][-+]?\d+)?(f|_\w+)?[ ;}]*", formula)
    return bool(is_literal and re.search(r"[\w)\]] *$", left)) and not _gives(formula, [], value, lambda _: None)


def taken_branch(codes: Dict[int, str], target: Operand, operands: List[Operand],
                 scalar: Callable[[str], Optional[float]], likely: int = 0) -> int:
    """The line of the only statement that fits, or else `likely`. `scalar` reads a variable that is no operand."""
    sides = {line: code.rpartition("=") for line, code in codes.items()}
    formulas = {line: right for line, (left, _, right) in sides.items()
                if _variable(target.name) in re.findall(r"\w+", left)} or {line: sides[line][2] for line in sides}
    # The operands of a chosen constant are those of the conditions, so only its value tells.
    possible = [line for line in formulas if not _is_other_constant(sides[line][0], formulas[line], target.value)]
    if len(possible) == 1 and _gives(formulas[possible[0]], [], target.value, lambda _: None):
        return possible[0]
    wanted = {word for one in operands for word in re.findall(r"[A-Za-z_]\w*", one.name)}
    named = {line: wanted & set(re.findall(r"\w+", formula)) for line, formula in formulas.items()}
    fitting = [line for line in formulas if named[line] == set().union(*named.values())]
    # A branch can also choose a variable that is no operand, while the operands are those of its condition.
    chosen = [line for line in possible if line not in fitting and not named[line]
              and not re.search(r"[\[(] *[A-Za-z_]", formulas[line])]
    if not likely and any(_gives(formulas[line], [], target.value, scalar) for line in chosen):
        return 0
    if len(fitting) > 1 or likely or chosen:
        fitting = [line for line in fitting if _gives(formulas[line], operands, target.value, scalar)]
    if len(fitting) == 1:
        return fitting[0]
    return 0 if likely in formulas and possible and likely not in possible else likely
