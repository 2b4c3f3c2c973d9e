"""Evaluates a breakpoint's condition in Python if it needs an inlined accessor or a variable that gdb loses."""
import contextlib
import re
from typing import Any, List

import gdb  # type: ignore

from stopline_gdb.expressions.accessors import may_expand
from stopline_gdb.expressions.evaluation import evaluate, load_unwinders
from stopline_gdb.expressions.locals import may_recover
from stopline_gdb.frames.procedures import function_block

_conditions: List[str] = []


def _needs_rewriting(address: int, condition: str) -> bool:
    symtab = gdb.find_pc_line(address).symtab
    if symtab is not None and "fortran" in (symtab.producer or "").lower():
        return may_recover(address, re.findall(r"(?<![\w%$])[a-z]\w*", condition.lower()))
    function = function_block(gdb.block_for_pc(address))
    in_region = function is not None and "._omp_fn." in function.function.name
    names = re.findall(r"(?<![\w.>])[A-Za-z_]\w*", condition)
    return may_expand(address, condition) or (in_region and may_recover(address, names))


def rewrite(point: Any) -> None:
    """Other conditions stay with gdb, which is several times faster."""
    condition = point.condition
    with contextlib.suppress(gdb.error, IndexError, RuntimeError):
        if any(_needs_rewriting(location.address, condition) for location in point.locations):
            _conditions.append(condition)
            point.condition = f"$_stopline_condition({len(_conditions) - 1})"
            gdb.post_event(load_unwinders)  # not while gdb is changing its breakpoints


def original(condition: str) -> str:
    rewritten = re.fullmatch(r"\$_stopline_condition\((\d+)\)", condition)
    return _conditions[int(rewritten[1])] if rewritten else condition


def holds(number: Any) -> int:
    return int(bool(evaluate(_conditions[int(number)])))
