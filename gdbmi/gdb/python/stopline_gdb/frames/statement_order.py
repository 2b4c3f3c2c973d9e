"""The effects of an optimiser on the stop at a line. See replay/seeker/mechanisms/expression/statement_order.h."""
import functools
import re
from typing import Any, Dict, List

import gdb  # type: ignore

from stopline_gdb.frames.dwarf import about_line
from stopline_gdb.frames.terms import Term
from stopline_gdb.frames.viewpoint import Viewpoint
from stopline_gdb.source.statements import assigns

_READS_NO_ELEMENT = re.compile(r"^\s*(?:&|sizeof\b)|\._M_|\.size\(\)$")


def _code_file(symtab: Any) -> str:
    return str((symtab.objfile.owner or symtab.objfile).filename)


def derived_counters(view: Viewpoint) -> Dict[str, Term]:
    """Those counters of DO loops that follow from the tests of their loops."""
    if not (view.symtab.producer or "").startswith("GNU Fortran") or not view.may_be_optimised:
        return {}
    return dict(about_line("counters", view.key, _code_file(view.symtab)) or [])


def doubt_at(address: int, symtab: Any, file: str, line: int, condition: str) -> str:
    """Why a breakpoint's condition may read a wrong value. Usually it is empty."""
    return "".join(about_line("stores", (address, file, 0, line), _code_file(symtab), condition) or [])


def _variables(block: Any) -> List[str]:
    if block.is_static:
        return []
    return [one.name for one in block] + ([] if block.function else _variables(block.superblock))


@functools.lru_cache(maxsize=256)
def _doubts_at(_view: Viewpoint) -> Dict[str, str]:
    """The answers so far."""
    return {}


def doubts(*expressions: str) -> Dict[str, str]:
    """Why some of them may not have their values in the selected frame. The default is all of its variables."""
    view = Viewpoint.of_frame()
    if view is None or not view.may_be_optimised:
        return {}
    asked = [one for one in expressions or _variables(view.block)
             if not _READS_NO_ELEMENT.search(one) and not assigns(one, view.fortran)]
    known = _doubts_at(view)
    new = [one for one in asked if one not in known]
    if new:  # the stores before a call are done
        question = "stores" if view.key[0] == gdb.selected_frame().pc() else "arguments"
        known.update(zip(new, about_line(question, view.key, _code_file(view.symtab), *new) or []))
    return {text: known[text] for text in asked if known.get(text)}


def about_value(expression: str) -> Dict[str, Any]:
    """The doubt about one expression, and whether the selected frame may be optimised."""
    view = Viewpoint.of_frame()
    if view is not None and not view.may_be_optimised:
        return {"optimised": False}
    return {"optimised": True, "doubt": doubts(expression).get(expression, "")}


gdb.events.clear_objfiles.connect(lambda _event: _doubts_at.cache_clear())
