"""The evaluation of the user's expressions.

The first `print` waits for this module's imports, so those that only some expressions need come at their use.
"""
import contextlib
import re
from typing import Any, Dict, Iterator, List, Optional

import gdb  # type: ignore

from stopline_gdb.expressions import last_operands
from stopline_gdb.expressions.effects import checked, checked_change
from stopline_gdb.expressions.logical_operands import with_hidden_operands
from stopline_gdb.expressions.pointers import with_plain_pointers
from stopline_gdb.expressions.reader import Reader
from stopline_gdb.expressions.scopes import meanings, respelled, with_fetched_pieces
from stopline_gdb.frames.language import in_fortran
from stopline_gdb.frames.viewpoint import Viewpoint
from stopline_gdb.source.statements import tokens

_remembered: List[List[Any]] = []


def frame_locals() -> Any:
    """The selected frame's locals.Locals."""
    from stopline_gdb.expressions.locals import Locals

    frame = gdb.selected_frame()
    known = next((found for other, found in _remembered[-1] if other == frame), None) if _remembered else None
    if known is None:
        known = Locals(READER)
        if _remembered:
            _remembered[-1].append((frame, known))
    return known


@contextlib.contextmanager
def remembering() -> Iterator[None]:
    """The process stays where it is meanwhile."""
    _remembered.append(_remembered[-1] if _remembered else [])
    try:
        yield
    finally:
        _remembered.pop()


def in_region() -> bool:
    return gdb.selected_thread() is not None and "._omp_fn." in (gdb.selected_frame().name() or "")


def _recovered_in_c(view: Optional[Viewpoint], text: str) -> str:
    """Outside OpenMP regions, gdb finds all that can be found, but it misreads some."""
    words = tokens(text) if in_region() or (view is not None and view.may_be_optimised) else []
    own = frame_locals() if words else None
    for position, word in enumerate(words):
        if own is not None and word.isidentifier() and words[position - 1:position] not in (["."], ["->"], ["::"]):
            name = "this" if gdb.lookup_symbol(word)[1] else word
            if (own.scalar if in_region() else own.misread)(name) is not None:
                words[position] = f'$_stopline_local("{name}", $pc)' + (f"->{word}" if name != word else "")
    return " ".join(words) if any(word.startswith("$_stopline_local(") for word in words) else text


def _followed(value: Any) -> Any:
    is_reference = value.type.strip_typedefs().code in (gdb.TYPE_CODE_REF, gdb.TYPE_CODE_RVALUE_REF)
    return value.referenced_value() if is_reference else value


def local(name: Any, _frame: Any, *subscripts: Any) -> Any:
    """$_stopline_local(NAME, $pc, SUBSCRIPTS). The subscript .true. announces a section."""
    own, text = frame_locals(), str(name).strip("'\"")
    for_section = len(subscripts) == 1 and subscripts[0].type.code == gdb.TYPE_CODE_BOOL
    if not subscripts or for_section:
        return own.value(text, for_section)
    array = own.array(text)
    if array is None:
        raise ValueError(f"There is no array {text} here.")
    return array.shape().element([int(_followed(one)) for one in subscripts])


def present(name: Any, _frame: Any) -> Any:
    """$_stopline_present(NAME, $pc)."""
    from stopline_gdb.expressions.optionals import is_present

    return gdb.parse_and_eval(".true." if is_present(frame_locals(), str(name).strip("'")) else ".false.")


def reduce(call: Any, _frame: Any) -> Any:
    """$_stopline_reduce(CALL, $pc)."""
    from stopline_gdb.expressions import reductions

    view = Viewpoint.of_frame()
    if view is None:
        raise ValueError("This frame has no debug information.")
    with remembering():
        return reductions.reduce(READER, view, call.format_string(max_elements=0, repeat_threshold=0).strip("'"))


def part(pattern: Any, _frame: Any, *subscripts: Any) -> Any:
    """$_stopline_part(PATTERN, $pc, SUBSCRIPTS)."""
    from stopline_gdb.expressions import accessors

    with remembering():
        return accessors.part(pattern.string(), list(map(_followed, subscripts)), evaluate)


def _last_value(name: str) -> Any:
    return evaluate(last_operands.substituted(name))


def last_part(pattern: Any, _frame: Any, *subscripts: Any) -> Any:
    """As part(), with the last values of the variables that are optimised out."""
    from stopline_gdb.expressions import accessors

    return accessors.part(pattern.string(), list(map(_followed, subscripts)), _last_value)


def with_last_operands(text: str) -> str:
    from stopline_gdb.expressions.accessors import expand

    return last_operands.substituted(expand(checked(text, False), evaluate, "$_stopline_last_part"))


def qualify(expression: str) -> str:
    """The expression as gdb can evaluate it in the selected frame, in any language. It must not assign."""
    operands = last_operands.unmarked(expression)
    if operands is not None:
        return qualify(with_last_operands(operands))
    fortran = in_fortran()
    return _respelled(checked(expression, fortran), fortran)


def qualify_change(expression: str) -> str:
    """As qualify(), for the user's explicit assignment or call."""
    fortran = in_fortran()
    return _respelled(checked_change(expression, fortran), fortran)


def _respelled(expression: str, fortran: bool) -> str:
    view = Viewpoint.of_frame()
    view = view if view is not None and view.fortran == fortran else None
    if fortran:
        from stopline_gdb.expressions.fortran_spelling import respelled_fortran

        return respelled_fortran(view, expression, READER)
    text = expression
    if view is not None and re.search(r"[(\[]", expression):
        from stopline_gdb.expressions.accessors import expand
        from stopline_gdb.expressions.reductions import with_c_reductions

        text = expand(with_c_reductions(view, expression), evaluate)
    text = _recovered_in_c(view, with_fetched_pieces(view, with_plain_pointers(view, respelled(view, text))))
    return with_hidden_operands(text, False)


def evaluate(expression: str) -> Any:
    """The value in the selected frame, in any language. References are followed."""
    with remembering():
        return _followed(gdb.parse_and_eval(qualify(expression)))


def corrected_variables() -> Dict[str, str]:
    """The values of the selected frame's variables that gdb lists wrongly."""
    view, found = Viewpoint.of_frame(), {}
    has_regions = view is not None and " -fopenmp" in (view.symtab.producer or "")
    if view is None or not (view.may_be_optimised or has_regions):
        return {}
    with remembering():
        names = [name for name, _ in frame_locals().names()]
        for name in names if not view.fortran else ():
            value = frame_locals().misread(name)
            found.update({name: str(value)} if value is not None else {})
        for name, meaning in zip(names, meanings(view, names) if has_regions else ()):
            if meaning.address or meaning.kind == "dropped":
                found[name] = str(evaluate(name)) if meaning.address else "<optimized out>"
    return found


def _polymorphic_shape(container: Any) -> Any:
    from stopline_gdb.expressions.classes import array_shape

    return array_shape(container)


READER = Reader(evaluate, frame_locals, _polymorphic_shape)
