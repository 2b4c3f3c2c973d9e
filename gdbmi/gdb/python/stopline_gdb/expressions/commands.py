"""gdb's own commands that take an expression, such as printf and whatis."""
import re
from typing import Dict, List

import gdb  # type: ignore

from stopline_gdb.expressions.evaluation import evaluate, qualify, qualify_change
from stopline_gdb.frames.language import in_fortran
from stopline_gdb.frames.statement_order import doubts
from stopline_gdb.source.statements import assigns

_THREAD_APPLY = re.compile(r"\s*thread\s+apply\s+(?:all|[-\d ]+)\s+")
_COMMAND = re.compile(r"""\s*(?:printf\s*"(?:\\.|[^"\\])*"|set\s+var(?:iable)?\s|set\s(?=\s*\w+\s*[=(\[%.])|"""
                      r"(whatis|ptype|print|p|output|call|x)\b(?!-)\s*(?:/\w+|-\w.*?\s--\s)?)")


def qualified(command: str) -> str:
    """The command with its expressions as `print` reads them."""
    applied = _THREAD_APPLY.match(command)
    if applied and _COMMAND.match(command, applied.end()):
        return f"{applied[0]}stopline-qualified {command[applied.end():]}"
    return _rewritten(command)


def doubt_about(command: str) -> Dict[str, str]:
    """The reason why the command may show a wrong value, under the key "doubt". Usually there is none."""
    notes = _notes(command)
    return {"doubt": notes[0]} if notes else {}


def run(command: str) -> str:
    """The output of stopline-qualified for one thread of `thread apply`, which has only text for its doubt."""
    output, notes = str(gdb.execute(_rewritten(command), to_string=True)), _notes(command)
    return f"{output} <{notes[0]}>\n" if notes else output


def _notes(command: str) -> List[str]:
    head = _COMMAND.match(command)
    shows = head is not None and head[1] not in ("whatis", "ptype", "call")
    return list(doubts(command[head.end():]).values()) if head and shows else []


def _rewritten(command: str) -> str:
    head = _COMMAND.match(command)
    if head is None:
        return command
    expression = command[head.end():]
    # The debugger lets only a whole assignment pass to `print`, but it cannot see into macros.
    changes = head[1] == "call" or head[0].lstrip().startswith("set") or (
        head[1] in ("print", "p") and assigns(expression, in_fortran()))
    text = qualify_change(expression) if changes else qualify(expression)
    if head[1] in ("whatis", "ptype") and "$_stopline_" in text:  # gdb takes such a function's result for an int
        gdb.set_convenience_variable("_stopline_typed", gdb.Value(0).cast(evaluate(expression).type.pointer()))
        text = "*$_stopline_typed"
    return head[0] + text
