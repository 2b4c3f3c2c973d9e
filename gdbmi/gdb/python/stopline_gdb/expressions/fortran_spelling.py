"""Spells an expression of Fortran so that gdb evaluates it as the language means it."""
import contextlib
import re
from typing import Any, Optional

import gdb  # type: ignore

from stopline_gdb.expressions import classes
from stopline_gdb.expressions.fortran_handles import with_handle_numbers
from stopline_gdb.expressions.literals import with_default_reals
from stopline_gdb.expressions.logical_operands import with_hidden_operands
from stopline_gdb.expressions.optionals import with_presence
from stopline_gdb.expressions.reader import Reader
from stopline_gdb.expressions.reductions import with_reductions
from stopline_gdb.expressions.remainders import with_safe_remainders
from stopline_gdb.expressions.scopes import FORTRAN_NAME, RESERVED, respelled
from stopline_gdb.expressions.string_operations import with_string_operations
from stopline_gdb.frames.lost_records import is_lost, is_readable
from stopline_gdb.frames.viewpoint import Viewpoint
from stopline_gdb.source.statements import closing, masked

_SUBSCRIPTED = re.compile(r"""'[^']*'|"[^"]*"|(?<![\w$])((?:\w+::)?[A-Za-z][\w%]*)\s*\(""")
_DESIGNATOR = re.compile(r"""'[^']*'|"[^"]*"|\.[A-Za-z]+\.|([A-Za-z$]\w*(?:::\w+)?)""")
_INQUIRIES = ("allocated", "associated", "lbound", "rank", "shape", "size", "ubound")
_SELECTOR = re.compile(r"\s*(?:\((_*)\)|%\s*(\w+))")
_COMPONENT = re.compile(r"""'[^']*'|"[^"]*"|%\s*\w+|(?<![\w$:])([A-Za-z]\w*)\s*%\s*(\w+)""")
# gdb takes the result of a helper for an integer where it needs only the type, and a string's length for its kind.
_MISMEASURED = re.compile(r"(?i)\b(?:sizeof\s*\(?\s*\$_stopline_|kind\s*\(\s*\$_stopline_text)")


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


def _through_classes(text: str, is_inquiry: bool = False) -> str:
    """Spells out the way into polymorphic objects, to inherited components, and to strings of deferred length."""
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


def respelled_fortran(view: Optional[Viewpoint], expression: str, reader: Reader) -> str:
    text = with_default_reals(with_reductions(view, expression), reader.evaluate) if view else expression
    qualified = respelled(view, with_handle_numbers(with_presence(text), reader.evaluate))
    qualified = _recovered(qualified, reader.frame_locals()) if gdb.selected_thread() is not None else qualified
    _check_components(qualified)
    _SUBSCRIPTED.sub(_check_subscripted, qualified)
    qualified = _through_classes(with_safe_remainders(qualified))
    if _MISMEASURED.search(qualified):
        raise ValueError("gdb cannot tell the size or kind of this value. Print the value, or use size() for an array.")
    return with_hidden_operands(with_string_operations(qualified), True)
