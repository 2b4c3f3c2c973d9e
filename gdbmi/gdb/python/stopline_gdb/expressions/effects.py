"""Keeps an expression that only looks from assigning. Every expression of compiled code passes checked()."""
import contextlib
import re
from typing import Iterator

import gdb  # type: ignore

from stopline_gdb.source.keywords import positional
from stopline_gdb.source.statements import assigns, closing, masked, tokens, without_literals

_DEFINITION = re.compile(r"^#define (\w+)(.*)", re.MULTILINE)


def _refusal(text: str) -> ValueError:
    return ValueError(f"{text} would change the program. To compare, write ==. To assign, use `set var`.")


def _expanded(text: str) -> str:
    """With the macros of the selected frame. gdb rejects what it cannot expand when it parses the text."""
    with contextlib.suppress(gdb.error):
        return str(gdb.execute(f"macro expand {' '.join(text.split())}", to_string=True)).partition(": ")[2]
    return ""


def checked(text: str, fortran: bool) -> str:
    """The text as gdb must get it. Raises ValueError if it would assign."""
    plain = positional(text) if fortran else text
    if assigns(plain, fortran) or (not fortran and assigns(_expanded(text), False)):
        raise _refusal(text)
    return plain


def checked_at(address: int, text: str, fortran: bool) -> str:
    """As checked(), for a condition, which sees the macros of its breakpoint."""
    plain = positional(text) if fortran else text
    macros = {} if fortran else dict(_DEFINITION.findall(gdb.execute(f"info macros *{address:#x}", to_string=True)))
    parts = [plain]
    while parts:
        part = parts.pop()
        if assigns(part, fortran):
            raise _refusal(text)
        parts += [macros.pop(word) for word in tokens(part) if word in macros]
    return plain


def checked_change(text: str, fortran: bool) -> str:
    """For `set var` and `call`. In Fortran, gdb would take a keyword argument for a further assignment."""
    if not fortran:
        return text
    plain = positional(text)
    bare = without_literals(plain, True)
    for opening in re.finditer(r"\w*\s*\(", masked(bare)):
        if assigns(plain[opening.start():closing(bare, opening.end() - 1)], True):
            raise ValueError(f"gdb would take the keyword in {text} for a variable, and assign to it. "
                             "Give the arguments in their order, without keywords.")
    return plain


@contextlib.contextmanager
def reading_only() -> Iterator[None]:
    """gdb itself refuses to call a function of the program, and to write to its memory."""
    with gdb.with_parameter("may-call-functions", False), gdb.with_parameter("may-write-memory", False):
        yield
