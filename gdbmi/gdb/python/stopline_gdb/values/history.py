"""Puts the values of `print` into gdb's value history, which an evaluation through GDB/MI leaves alone."""
import re
from typing import Any

import gdb  # type: ignore

from stopline_gdb.expressions.effects import reading_only
from stopline_gdb.expressions.evaluation import evaluate


def _read_again(expression: str) -> Any:
    """Raises an error instead of repeating a side effect."""
    with reading_only():
        value = evaluate(expression)
        value.fetch_lazy()
        return value


def add(expression: str, printed: str) -> None:
    """Always adds an entry, so that `$` is never an older value. It is void if the value cannot be had again."""
    try:
        value = _read_again(expression)
    except (ValueError, gdb.error):
        if re.fullmatch(r"-?\d+", printed):
            value = gdb.Value(int(printed))
        elif re.fullmatch(r"-?\d+(\.\d+)?(e[-+]\d+)?", printed):
            value = gdb.Value(float(printed))
        else:
            value = gdb.parse_and_eval("$_stopline_void")
    gdb.add_history(value)
