"""The evaluation of the user's expressions."""
import contextlib
import re
from typing import Any, Dict, Iterator, List, Optional

import gdb  # type: ignore

from stopline_gdb.expressions import last_operands, reductions
from stopline_gdb.expressions.effects import checked, checked_change
from stopline_gdb.expressions.fortran_handles import with_handle_numbers
from stopline_gdb.expressions.literals import with_default_reals
from stopline_gdb.expressions.logical_operands import with_hidden_operands
from stopline_gdb.expressions.optionals import is_present, with_presence
from stopline_gdb.expressions.pointers import with_plain_pointers
from stopline_gdb.expressions.remainders import with_safe_remainders
from stopline_gdb.expressions.scopes import FORTRAN_NAME, RESERVED, meanings, respelled, with_fetched_pieces
from stopline_gdb.expressions.slices import Reader
from stopline_gdb.expressions.string_operations import with_string_operations
from stopline_gdb.frames.language import in_fortran
from stopline_gdb.frames.lost_records import is_lost, is_readable
from stopline_gdb.frames.viewpoint import Viewpoint
from stopline_gdb.source.statements import closing, masked, tokens

_SUBSCRIPTED = re.compile(r"""'[^']*'|"[^"]*"|(?<![\w$])((?:\w+::)?[A-Za-z][\w%]*)\s*\(""")
_DESIGNATOR = re.compile(r"""'[^']*'|"[^"]*"|\.[A-Za-z]+\.|([A-Za-z$]\w*(?:::\w+)?)""")
_INQUIRIES = ("allocated", "associated", "lbound", "rank", "shape", "size", "ubound")
_SELECTOR = re.compile(r"\s*(?:\((_*)\)|%\s*(\w+))")
_COMPONENT = re.compile(r"""'[^']*'|"[^"]*"|%\s*\w+|(?<![\w$:])([A-Za-z]\w*)\s*%\s*(\w+)""")
# gdb takes the result of a helper for an integer where it needs only the type, and a string's length for its kind.
_MISMEASURED = re.compile(r"(?i)\b(?:sizeof\s*\(?\s*\$_stopline_|kind\s*\(\s*\$_stopline_text)")
_unwinders: List[bool] = []  # empty until they have been loaded
_remembered: List[List[Any]] = []


def _check_subscripted(match: Any) -> str:
    """gdb aborts if it subscripts an array whose descriptor the compiler has optimised out."""
    name = match[1]
    if name and not match.string[:match.start()].rstrip().endswith("%"):
        try:
            value = gdb.parse_and_eval(name)
        except gdb.error:
            return ""
        kind = value.type.strip_typedefs()
        if kind.code == gdb.TYPE_CODE_ARRAY and kind.dynamic and value.address is None:
            raise ValueError(f"The array {name} is optimised out here. Look at it in the caller, or compile with -O0.")
    return ""


def _check_components(text: str) -> None:
    for name, component in _COMPONENT.findall(text):
        with contextlib.suppress(gdb.error):
            value = gdb.parse_and_eval(name) if name else None
            if value is not None and is_lost(value) and not any(
                    one.name == component.lower() and is_readable(one) for one in value.type.strip_typedefs().fields()):
                raise ValueError(f"{name} is optimised out here. Look at it in the caller, or compile with -O0.")


def load_unwinders() -> None:
    """The variables of an OpenMP region are found through libgomp's frames. A condition must not load symbols."""
    if not _unwinders and gdb.selected_thread() is not None and not gdb.selected_thread().is_running():
        _unwinders.append(True)
        with contextlib.suppress(gdb.error):
            if "libgomp" in gdb.execute("info sharedlibrary", to_string=True):
                selected = gdb.selected_frame()
                gdb.execute(r"sharedlibrary /lib\(gomp\|c\|m\|pthread\)[-.]", to_string=True)
                selected.select()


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


def _is_hidden_variable(name: str) -> bool:
    symbol = gdb.lookup_symbol(name)[0] if name in RESERVED else None
    return symbol is not None and not symbol.is_function


def _recovered(text: str, own: Any) -> str:
    """Replaces the names that need `own` by $_stopline_local(). $pc binds a variable object of gdb to its frame."""
    for match in FORTRAN_NAME.finditer(text):
        name, rest = (match[1] or "").lower(), text[match.end():].lstrip()
        start = f"{text[:match.start()]}$_stopline_local('{name}', $pc"
        subscripts = masked(rest[1:closing(rest, 0)]).replace("::", "") if rest.startswith("(") else ""
        is_hidden = _is_hidden_variable(name)
        is_array = bool(name) and (own.array(name) if is_hidden else own.replaced_array(name)) is not None
        if is_array and subscripts and ":" not in subscripts:
            return f"{start}, {_recovered(rest[1:], own)}"
        is_hidden = is_hidden and (not subscripts or gdb.lookup_symbol(name)[0].type.code == gdb.TYPE_CODE_ARRAY)
        if is_array or is_hidden or (name and own.scalar(name) is not None):
            return f"{start}{', .true.' if is_array and subscripts else ''}){_recovered(rest, own)}"
    return text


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
    return gdb.parse_and_eval(".true." if is_present(frame_locals(), str(name).strip("'")) else ".false.")


def reduce(call: Any, _frame: Any) -> Any:
    """$_stopline_reduce(CALL, $pc)."""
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


def _through_classes(text: str, is_inquiry: bool = False) -> str:
    """Spells out the way into polymorphic objects, to inherited components, and to strings of deferred length."""
    from stopline_gdb.expressions import classes

    match = _DESIGNATOR.search(text)
    while match is not None:
        start, end = match.span()
        more = _SELECTOR.match(masked(text[end:])) if match[1] else None
        spelled = match[0]
        if more is not None and more[1] and match[0].lower() in _INQUIRIES:
            arguments = text[end:end + more.end()].strip()[1:-1]
            spelled = classes.inquiry_text(match[0], _through_classes(arguments, True))
            end, more = end + more.end(), None
        elif match[1] and not is_inquiry:
            with contextlib.suppress(gdb.error):
                spelled = classes.variable_text(spelled)
        while more is not None:
            component = (more[2] or "").lower()
            subscripts = text[end + more.start(1):end + more.end(1)] if more[1] else ""
            subscripts = _through_classes(subscripts)
            selector = f"%{component}" if component else f"({subscripts})"
            try:
                if not component:
                    spelled = classes.subscripted_text(spelled, subscripts)
                elif component.startswith("_"):
                    spelled += selector
                else:
                    spelled = classes.component_text(spelled, component, is_inquiry)
            except gdb.error:
                spelled += selector
            end += more.end()
            more = _SELECTOR.match(masked(text[end:]))
        text = text[:start] + spelled + text[end:]
        match = _DESIGNATOR.search(text, start + len(spelled))
    return text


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
    if not fortran:
        from stopline_gdb.expressions.accessors import expand

        text = respelled(view, expand(reductions.with_c_reductions(view, expression), evaluate) if view else expression)
        text = _recovered_in_c(view, with_fetched_pieces(view, with_plain_pointers(view, text)))
        return with_hidden_operands(text, False)
    text = with_default_reals(reductions.with_reductions(view, expression), evaluate) if view else expression
    qualified = respelled(view, with_handle_numbers(with_presence(text), evaluate))
    qualified = _recovered(qualified, frame_locals()) if gdb.selected_thread() is not None else qualified
    _check_components(qualified)
    _SUBSCRIPTED.sub(_check_subscripted, qualified)
    qualified = _through_classes(with_safe_remainders(qualified))
    if _MISMEASURED.search(qualified):
        raise ValueError("gdb cannot tell the size or kind of this value. Print the value, or use size() for an array.")
    return with_hidden_operands(with_string_operations(qualified), True)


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
