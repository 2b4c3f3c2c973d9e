"""The variables of a Fortran frame and of modules, for the list of variables."""
import contextlib
import re
from typing import Any, Dict, List, Optional

import gdb  # type: ignore

from stopline_gdb.expressions.effects import reading_only
from stopline_gdb.expressions.evaluation import frame_locals, remembering
from stopline_gdb.expressions.fortran_handles import integer_kinds, integer_text
from stopline_gdb.expressions.modules import modules
from stopline_gdb.expressions.optionals import is_absent
from stopline_gdb.frames.viewpoint import Viewpoint
from stopline_gdb.values.objects import better_text, hides_value, text_of_row
from stopline_gdb.values.summaries import fortran_bounds

_ABSENT = "<not present>"
_VARIABLE = re.compile(r"\s*(\w+)\s*|\$_stopline_local\('(\w+)', \$pc\)")


def layout(module: str) -> List[List[str]]:
    """Each variable with its present type. The type changes when an array is allocated."""
    if module not in modules():
        raise ValueError(f"There is no Fortran module {module} here.")
    result = []
    for name in modules()[module]:
        try:
            result.append([name, str(gdb.parse_and_eval(f"{module}::{name}").type)])
        except gdb.error as error:
            result.append([name, str(error)])
    return result


def bounds() -> Dict[str, str]:
    """The bounds of the selected frame's arrays. gdb lists their declared types, such as `real (:)`."""
    found = {}
    view = Viewpoint.of_frame()
    is_optimised = view is not None and view.may_be_optimised
    with remembering():
        own = frame_locals()
        for name, _ in own.names():
            with contextlib.suppress(RuntimeError, ValueError, OverflowError, AttributeError):
                array = own.array(name) if is_optimised else None
                if array is not None and array.has_descriptor():
                    continue  # gfortran fills it late, and can give a wrong place for it
                value = own.value(name)
                if value.type.strip_typedefs().code == gdb.TYPE_CODE_REF:
                    value = value.referenced_value()
                found[name] = fortran_bounds(value.type)
    return found


def text(qualified: str) -> Optional[str]:
    """The value for `print`. None if gdb's own text serves."""
    if "$_stopline_reduce" in qualified:  # it gives a number, and can take long
        return None
    with contextlib.suppress(gdb.error), reading_only(), remembering():
        variable = _VARIABLE.fullmatch(qualified)
        if variable and is_absent(frame_locals(), (variable[1] or variable[2]).lower()):
            return _ABSENT
        return better_text(gdb.parse_and_eval(qualified))
    return None


def texts() -> Dict[str, str]:
    """The same for those variables of the selected frame that need it, and the names of integers that are handles."""
    found = {}
    with remembering():
        own, handles = frame_locals(), integer_kinds()
        for name, is_argument in own.names():
            if is_argument and is_absent(own, name):
                found[name] = _ABSENT
                continue
            with contextlib.suppress(RuntimeError, ValueError, OverflowError, AttributeError):
                better = text_of_row(own.value(name)) if hides_value(gdb.lookup_symbol(name)[0].type) else None
                if name in handles and not gdb.lookup_symbol(name)[0].is_constant:
                    better = integer_text(own.value(name), handles[name])
                found.update({name: better} if better is not None else {})
    return found


def variables(always: bool) -> Optional[List[Dict[str, Any]]]:
    """The rows of the selected frame, arguments first. None if gdb can list them."""
    with remembering():
        own = frame_locals()
        lists_itself = own.replaces_gdb or always or own.lacks_array() or own.has_early_constant()
        return [own.row(*one) for one in own.names()] if lists_itself else None
