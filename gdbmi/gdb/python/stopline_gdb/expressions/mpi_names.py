"""MPI's constants and predefined handles in C and C++.

They are macros, which the debug information lacks. So they are read from the mpi.h that the program was built with.
"""
import contextlib
import functools
import re
import struct
from typing import Any, Dict, NamedTuple, Optional, Set

import gdb  # type: ignore

from stopline_gdb.frames.dwarf import text_address

HANDLES = ("MPI_Comm", "MPI_Datatype", "MPI_Op", "MPI_Request", "MPI_Group", "MPI_Info", "MPI_Win", "MPI_File",
           "MPI_Errhandler", "MPI_Message", "MPI_Session")
_DEFINITION = re.compile(r"^[ \t]*#[ \t]*define[ \t]+(MPI_[A-Z0-9_]+)[ \t]+(.*?)[ \t]*(?:/[*/].*)?$", re.MULTILINE)
_GLOBAL = re.compile(r"OMPI_PREDEFINED_GLOBAL\((\w+),(\w+)\)")
_NUMBER = re.compile(r"\(*(?:(\w+\*?)\)\(?)?(-?(?:0x[0-9a-fA-F]+|0|[1-9]\d*))\)*")
_SECTION = struct.Struct("<IIQQQQI")  # name, type, flags, address, offset, size, link
_SYMBOL = struct.Struct("<IBBHQQ")  # name, kind, visibility, section, address, size
_DYNAMIC_SYMBOLS = 11


class _Constant(NamedTuple):
    kind: str  # It is empty for an int.
    number: int = 0
    symbol: str = ""  # A handle of Open MPI is the address of this object.


def constants_in(header: str) -> Dict[str, _Constant]:
    """A name is left out if the preprocessor chooses among several values."""
    found: Dict[str, Set[_Constant]] = {}
    for name, text in _DEFINITION.findall(header):
        text = "".join(text.split())
        handle, number = _GLOBAL.fullmatch(text), _NUMBER.fullmatch(text)
        if handle:
            found.setdefault(name, set()).add(_Constant(handle[1], symbol=handle[2]))
        elif number:
            found.setdefault(name, set()).add(_Constant(number[1] or "", int(number[2], 0)))
        elif text in found:
            found.setdefault(name, set()).update(found[text])
    return {name: values.pop() for name, values in found.items() if len(values) == 1}


@functools.lru_cache(maxsize=1)
def _constants() -> Dict[str, _Constant]:
    listing = gdb.execute(r"info sources -basename -- ^mpi\.h$", to_string=True)
    for path in re.findall(r"(/[^\s,]*/mpi\.h)\b", listing):
        with contextlib.suppress(OSError), open(path, encoding="utf-8", errors="replace") as header:
            constants = constants_in(header.read())
            if "MPI_COMM_WORLD" in constants:
                return constants
    return {}


@functools.lru_cache(maxsize=1)
def _library_objects() -> Dict[str, int]:
    """The addresses of Open MPI's objects. gdb would move breakpoints if it loaded the library's symbols."""
    found = re.search(r" (/\S*/libmpi\.so\S*)$", gdb.execute("info sharedlibrary", to_string=True), re.MULTILINE)
    loaded = text_address(found[1]) if found else None
    if found is None or loaded is None:
        return {}
    with open(found[1], "rb") as library:
        data = library.read()
    table, _, _, _, _, size, count, names = struct.unpack_from("<QIHHHHHH", data, 40)
    sections = [_SECTION.unpack_from(data, table + number * size) for number in range(count)]

    def text(section: int, offset: int) -> str:
        start = sections[section][4] + offset
        return data[start:data.index(0, start)].decode(errors="replace")

    bias = loaded - next(one[3] for one in sections if text(names, one[0]) == ".text")
    _, _, _, _, start, length, strings = next(one for one in sections if one[1] == _DYNAMIC_SYMBOLS)
    return {text(strings, name): bias + address
            for name, _, _, section, address, _ in _SYMBOL.iter_unpack(data[start:start + length]) if section}


def _number(constant: _Constant) -> Optional[int]:
    if not constant.symbol:
        return constant.number
    with contextlib.suppress(gdb.error):  # the program has its own copy of an object that it names
        return int(gdb.parse_and_eval(f"&{constant.symbol}"))
    with contextlib.suppress(OSError, ValueError, IndexError, StopIteration, struct.error):
        return _library_objects().get(constant.symbol)
    return None


def spelling(name: str) -> Optional[str]:
    """The value of a constant as gdb can read it. None for other names."""
    constant = _constants().get(name) if name.startswith("MPI_") else None
    number = _number(constant) if constant is not None else None
    if constant is None or number is None:
        return None
    if not constant.kind:
        return f"({number})"
    with contextlib.suppress(gdb.error):  # the debug information has only the types that the program uses
        gdb.parse_and_eval(f"({constant.kind}) 0")
        return f"(({constant.kind}) {number})"
    return f"((void *) {number})" if constant.symbol or constant.kind.endswith("*") else f"({number})"


@functools.lru_cache(maxsize=None)
def _name_of(handle: str, number: int) -> Optional[str]:
    for name, constant in _constants().items():
        if constant.kind == handle and _number(constant) == number:
            return name
    return None


class NamePrinter:
    def __init__(self, name: str) -> None:
        self._name = name

    def to_string(self) -> str:
        return self._name


def printer_for(value: Any) -> Optional[NamePrinter]:
    """For a value whose type is a typedef."""
    kind = value.type
    while kind.code == gdb.TYPE_CODE_TYPEDEF and kind.name not in HANDLES:
        kind = kind.target()
    with contextlib.suppress(gdb.error):
        name = _name_of(kind.name, int(value)) if kind.name in HANDLES else None
        return NamePrinter(name) if name else None
    return None


def _forget(_event: Any) -> None:
    _constants.cache_clear()
    _library_objects.cache_clear()
    _name_of.cache_clear()


gdb.events.new_objfile.connect(_forget)
gdb.events.clear_objfiles.connect(_forget)
