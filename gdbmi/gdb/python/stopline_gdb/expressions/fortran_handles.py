"""MPI's constants and predefined handles in Fortran.

The modules mpi and mpi_f08 leave no debug information for them. So mpif.h gives the numbers, and the mpi.h beside it
tells which kind of handle each name and each argument is. Both are sought where the loaded library is installed.
"""
import contextlib
import functools
import os
import re
from typing import Any, Callable, Dict, Iterator, List, NamedTuple, Optional, Tuple

import gdb  # type: ignore

from stopline_gdb.expressions.literals import comparisons
from stopline_gdb.expressions.mpi_names import HANDLES, NamePrinter, constants_in
from stopline_gdb.frames.procedures import procedure_of
from stopline_gdb.frames.terms import Lost

_KINDS = {one.lower() for one in HANDLES}
_LIBRARY = re.compile(r" (/\S*/libmpi(ch)?\.so\S*)$", re.MULTILINE)
_INCLUDE = re.compile(r"""^\s*(?:#\s*)?include\s*['"<](mpi[\w-]*\.h)['">]""", re.MULTILINE | re.IGNORECASE)
_PARAMETER = re.compile(r"^\s+parameter\s*\(\s*(mpi_\w+)\s*=\s*(-?\d+)\s*\)", re.MULTILINE)
_PROTOTYPE = re.compile(r"\bint\s+(mpi_\w+)\s*\(([^()]*)\)")
_CONSTANT = re.compile(r"(?i)(?<![\w%$])(mpi_\w+)(\s*%\s*mpi_val\b)?")


class _Names(NamedTuple):
    numbers: Dict[str, int] = {}
    handles: Dict[Tuple[str, int], str] = {}  # The key has the kind, such as mpi_op, and the number.
    parameters: Dict[str, List[str]] = {}  # For each function, it has the type of each parameter.


def _header_folders() -> Iterator[str]:
    """The first is that of an ordinary installation. The others are those of Debian."""
    found = _LIBRARY.search(gdb.execute("info sharedlibrary", to_string=True))
    if found is not None:
        folder = os.path.dirname(os.path.realpath(found[1]))
        yield os.path.join(folder, os.pardir, "include")
        if os.path.dirname(folder) == "/usr/lib":
            yield f"/usr/include/{os.path.basename(folder)}/{'mpich' if found[2] else 'openmpi'}"


def _read(folder: str, name: str) -> str:
    with contextlib.suppress(OSError), open(os.path.join(folder, name), encoding="utf-8", errors="replace") as header:
        return header.read()
    return ""


def _text_of(folder: str, name: str) -> str:
    """The header is followed by those that it includes directly."""
    text = _read(folder, name)
    return "\n".join([text, *(_read(folder, one) for one in _INCLUDE.findall(text))])


@functools.lru_cache(maxsize=1)
def _names() -> _Names:
    for folder in _header_folders():
        numbers = {name: int(number) for name, number in _PARAMETER.findall(_text_of(folder, "mpif.h").lower())}
        if "mpi_comm_world" in numbers:
            header = _text_of(folder, "mpi.h")
            handles = {(constant.kind.lower(), numbers[name.lower()]): name
                       for name, constant in reversed(constants_in(header).items())
                       if constant.kind in HANDLES and name.lower() in numbers}
            return _Names(numbers, handles, {name: [re.sub(r"\bconst\b|\*", " ", one + " _").split()[0]
                                                    for one in parameters.split(",")]
                                             for name, parameters in _PROTOTYPE.findall(header.lower())})
    return _Names()


def spelling(name: str) -> Optional[str]:
    """The number of a constant. None for other names."""
    number = _names().numbers.get(name)
    return None if number is None else f"({number})"


def _is_handle(kind: Any) -> bool:
    return bool(kind.code == gdb.TYPE_CODE_STRUCT and kind.name in _KINDS
                and [field.name for field in kind.fields()] == ["mpi_val"])


def names_handle(text: str) -> bool:
    """The text has a predefined handle, which it may compare with a variable of mpi_f08."""
    return any(name.upper() in _names().handles.values() for name, _ in _CONSTANT.findall(text))


def with_handle_numbers(text: str, evaluate: Callable[[str], Any]) -> str:
    """gdb cannot compare the types of mpi_f08, so their numbers are compared. A constant is already a number."""
    if not names_handle(text):
        return text
    text = _CONSTANT.sub(lambda found: found[1] if names_handle(found[1]) else found[0], text)
    for start, end in sorted((side for sides in comparisons(text) for side in sides), key=lambda side: -side[1]):
        side = text[start:end].strip()
        with contextlib.suppress(gdb.error, ValueError), gdb.with_parameter("may-call-functions", False):
            if not _CONSTANT.fullmatch(side) or not names_handle(side):
                if _is_handle(evaluate(side).type.strip_typedefs()):
                    text = f"{text[:start]} {side}%mpi_val {text[end:]}"
    return text


def printer_for(value: Any) -> Optional[NamePrinter]:
    """For a structure."""
    with contextlib.suppress(gdb.error):
        name = _names().handles.get((value.type.name, int(value["mpi_val"]))) if _is_handle(value.type) else None
        return NamePrinter(name) if name else None
    return None


def integer_kinds() -> Dict[str, str]:
    """The variables that the selected procedure passes to MPI as handles, each with its kind.

    The type of an integer does not tell this. A variable that is also passed as something else is left out.
    """
    found: Dict[str, str] = {}
    with contextlib.suppress(Lost):
        procedure = procedure_of(gdb.selected_frame())
        for function in procedure.called("mpi_"):
            for _, arguments in procedure.calls(function):
                for argument, kind in zip(arguments, _names().parameters.get(function, [])):
                    found[argument] = kind if found.get(argument, kind) == kind else ""
    return {name: kind for name, kind in found.items() if kind in _KINDS}


def integer_text(value: Any, kind: str) -> Optional[str]:
    """Such as "13 (MPI_REAL)". None unless the value is an integer with the number of a predefined handle."""
    plain = value.referenced_value() if value.type.code == gdb.TYPE_CODE_REF else value
    name = _names().handles.get((kind, int(plain))) if plain.type.strip_typedefs().code == gdb.TYPE_CODE_INT else None
    return f"{int(plain)} ({name})" if name else None


gdb.events.new_objfile.connect(lambda _event: _names.cache_clear())
gdb.events.clear_objfiles.connect(lambda _event: _names.cache_clear())
