"""Names for addresses: u[3], s->atoms->f[12][0], chunk%density(4,7).

The seeker proposes them; see replay/seeker/questions/process_state/operand_names.h.
A name is kept only if it evaluates to its address.
"""
import contextlib
import itertools
import os
import re
from typing import Any, Callable, Dict, Iterator, List, NamedTuple, Optional, Set, Tuple

import gdb  # type: ignore

from stopline_gdb.expressions.evaluation import READER, evaluate, frame_locals, in_region, remembering
from stopline_gdb.expressions.scopes import meanings, names_in
from stopline_gdb.expressions.slices import NoArray, fortran_slice, last_group
from stopline_gdb.frames.dwarf import code_of
from stopline_gdb.frames.language import in_fortran
from stopline_gdb.frames.viewpoint import Viewpoint
from stopline_gdb.machine.processor import DWARF_REGISTERS, register
from stopline_gdb.seeker import run_seeker
from stopline_gdb.source.statements import references

_MOST_FRAMES = 16
_DEEPEST_FRAME = 64
# As isLibrarySource(). In Eigen's namespaces, gdb takes seconds to look up a name.
_LIBRARY = re.compile(r"^/usr/|/include/c\+\+/|/lib/(gcc|clang)/|/Eigen/src/")
_UNREADABLE = (ValueError, RuntimeError, TypeError, OverflowError)  # gdb.error is a RuntimeError


class Cell(NamedTuple):
    address: int
    size: int
    is_needed: bool  # worth a guess, or a look into callers


class Name(NamedTuple):
    text: str
    kind: Any  # of the scalar; None if the cell is only a part of it
    is_guess: bool  # it rests on a pointer into memory whose bounds are unknown


class _Candidate(NamedTuple):
    is_guess: bool
    function: str
    qualifier: str
    text: str

    @property
    def variable(self) -> str:
        return str(re.findall(r"[\w:]+|$", self.text)[0])


def _user_frames() -> Iterator[Any]:
    frame = gdb.selected_frame()
    with contextlib.suppress(gdb.error):
        for _ in range(_DEEPEST_FRAME):
            function = frame.function()  # the frame's line can be that of a function that was inlined into it
            if function is not None and not _LIBRARY.search(function.symtab.filename):
                yield frame
            frame = frame.older()
            if frame is None:
                break


def _words(frame: Any, statement: str) -> Set[str]:
    """Its names, without members. Resolving them together saves a process for each."""
    frame.select()
    view = Viewpoint.of_frame()
    if view is None:
        return set()
    words = {name for name, _ in names_in(view, statement)}
    meanings(view, list(words))
    return words


def _located(name: str) -> List[int]:
    """The numbers of an OperandRequest::Variable, from its address on."""
    array = frame_locals().array(name) if in_fortran() else None
    if array is not None:
        try:
            shape = array.shape()
        except ValueError:  # its bounds are lost
            return [array.address(), array.kind.sizeof, 0, 1, 0, array.kind.sizeof]
        address, size = shape.address, shape.kind.sizeof
        axes = [(lower, None if upper is None else upper - lower + 1, step) for lower, upper, step in shape.dimensions]
    else:
        value = evaluate(name)
        if value.type.strip_typedefs().code == gdb.TYPE_CODE_PTR:
            if not in_fortran():
                return [int(value.address or 0), value.type.sizeof, int(value)]
            value = value.dereference()
        if value.type.code in (gdb.TYPE_CODE_FUNC, gdb.TYPE_CODE_METHOD, gdb.TYPE_CODE_ERROR):
            raise ValueError(f"{name} is no variable.")
        address, size, axes = int(value.address), value.type.sizeof, []
        if in_fortran() and value.type.strip_typedefs().code == gdb.TYPE_CODE_ARRAY:
            (address,), ranges, kind = fortran_slice(READER, name)
            size, axes = kind.sizeof, [(one.first, one.length, one.stride) for one in ranges]
    if address == 0 or size == 0 or any(length is not None and length <= 0 for _, length, _ in axes):
        raise ValueError(f"{name} has no memory.")
    return [address, size, 0, *itertools.chain(*((first, length or 0, step or size) for first, length, step in axes))]


def _variables(frame: Any, words: Set[str]) -> Iterator[List[Any]]:
    """Those for which the debug information alone may not suffice."""
    frame.select()
    own = [name for name, _ in frame_locals().names()] if in_fortran() or in_region() else []
    for name in dict.fromkeys([*own, *sorted(words)]):
        with contextlib.suppress(*_UNREADABLE):
            yield ["variable", name, code_of(frame), *_located(name)]


def _propose(cells: List[Cell], facts: List[List[Any]], is_thorough: bool) -> Dict[Cell, List[_Candidate]]:
    lines = [["process", gdb.selected_inferior().pid, int(is_thorough), *map(register, [*DWARF_REGISTERS, "pc"])],
             *(["cell", cell.address, int(cell.is_needed)] for cell in cells), *facts]
    reply = run_seeker("--names", data=os.fsencode("".join(" ".join(map(str, line)) + "\n" for line in lines)))
    if reply is None:
        raise ValueError("stopline-seeker has failed or has taken too long.")
    found: Dict[Cell, List[_Candidate]] = {}
    for number, is_guess, *texts in (line.split("\t") for line in reply.splitlines()):
        found.setdefault(cells[int(number)], []).append(_Candidate(is_guess == "1", *texts))
    return found


def _as_written(candidate: _Candidate, words: Set[str]) -> _Candidate:
    """With its namespace if the statement has that, even if the name alone would do."""
    is_qualified = candidate.qualifier + candidate.variable in words
    return candidate._replace(qualifier="", text=candidate.qualifier + candidate.text) if is_qualified else candidate


def _name_in(text: str, value: Any, cell: Cell) -> Optional[Tuple[str, Any]]:
    """The text and the type for the cell, if it lies in a scalar."""
    kind, offset = value.type.strip_typedefs(), cell.address - int(value.address)
    if not 0 <= offset < kind.sizeof:
        return None
    if kind.code == gdb.TYPE_CODE_COMPLEX or (kind.tag or "").startswith("std::complex<"):
        part = kind.target() if kind.code == gdb.TYPE_CODE_COMPLEX else kind.template_argument(0)
        is_whole = cell.size != part.sizeof and offset == 0
        return (text, kind) if is_whole else (f"{'imag' if offset else 'real'}({text})", part)
    if kind.code in (gdb.TYPE_CODE_STRUCT, gdb.TYPE_CODE_UNION, gdb.TYPE_CODE_ARRAY):
        return None
    return (text, kind) if offset == 0 and cell.size == kind.sizeof else (f"part of {text}", None)


def _confirmed(candidate: _Candidate, cell: Cell, read: Callable[[str], Any]) -> Optional[Name]:
    """In the selected frame."""
    for text in dict.fromkeys([candidate.text, candidate.qualifier + candidate.text]):
        with contextlib.suppress(*_UNREADABLE):
            found = _name_in(text, read(text), cell)
            if found:
                return Name(*found, candidate.is_guess)
    return None


def _by_position(candidate: _Candidate, cell: Cell) -> Optional[Name]:
    """For an array whose bounds are lost, so that no subscripts can be evaluated."""
    found = re.fullmatch(r"(\w+)\((\d+)\)", candidate.text) if in_fortran() else None
    with contextlib.suppress(*_UNREADABLE):
        array = frame_locals().array(found[1]) if found else None
        if found and array and _located(found[1]) == [cell.address - (int(found[2]) - 1) * cell.size,
                                                      cell.size, 0, 1, 0, cell.size]:
            return Name(f"{found[1]}(element {found[2]})", array.kind, True)
    return None


def _designators(code: str) -> Iterator[str]:
    """Those of a Fortran statement, without their last subscripts."""
    for reference in references(code, True):
        yield last_group(reference.text, "()")[0]
        for inner in reference.inner:
            yield from _designators(inner)


def _element_at(designator: str, address: int) -> str:
    try:
        (first,), axes, _ = fortran_slice(READER, designator)
    except NoArray:
        return designator
    offset = address - first
    subscripts: List[str] = []
    for axis in reversed(axes):
        index, offset = divmod(offset, axis.stride) if axis.stride > 0 else (0, offset)
        if not 0 <= index < axis.length:
            raise ValueError(f"The address is outside {designator}.")
        subscripts.insert(0, str(axis.first + index))
    return f"{designator}({','.join(subscripts)})"


def _from_statement(statement: str, cell: Cell, read: Callable[[str], Any]) -> Optional[Name]:
    """The seeker knows neither the dynamic type of a Fortran object, nor the name of a function's result."""
    for designator in dict.fromkeys(_designators(statement)):
        with contextlib.suppress(*_UNREADABLE):
            read(designator)  # it fails if a subscript calls a function
            name = _confirmed(_Candidate(False, "", "", _element_at(designator, cell.address)), cell, read)
            if name is not None:
                return name
    return None


def _is_declared_later(candidate: _Candidate, caller: Any) -> bool:
    """Until then, the compiler can use a variable's memory for something else."""
    symbol = gdb.lookup_symbol(candidate.variable, caller.block())[0]
    return not in_fortran() and symbol is not None and symbol.needs_frame and symbol.line > caller.find_sal().line


def _valid_names(candidates: List[_Candidate], cell: Cell, frames: List[Any],
                 read: Callable[[str], Any]) -> Iterator[Optional[Name]]:
    """The best one first: a certain name of the first frame, then one of a caller, and then a guess."""
    frames[0].select()
    yield from (_confirmed(one, cell, read) for one in candidates if not one.is_guess)
    if not cell.is_needed:
        return
    for caller in frames[1:]:
        caller.select()
        for one in candidates:
            name = _confirmed(one, cell, read) if not one.is_guess and one.function in caller.name() else None
            if name and name.kind is not None and not _is_declared_later(one, caller):
                yield name._replace(text=f"{name.text} in {_plain_name(caller)}")
    frames[0].select()
    yield from (_confirmed(one, cell, read) or _by_position(one, cell) for one in candidates)


def _plain_name(frame: Any) -> str:
    return (run_seeker("--function", frame.name()) if re.search("[<.]", frame.name()) else None) or str(frame.name())


@remembering()
def names_of(cells: List[Cell], statement: str, read: Callable[[str], Any]) -> Dict[Cell, Name]:
    """`read` evaluates as the user's commands do."""
    names: Dict[Cell, Name] = {}
    selected = gdb.selected_frame()
    frames = list(itertools.islice(_user_frames(), _MOST_FRAMES)) or [selected]
    try:
        words = _words(frames[0], statement)
        facts = [["words", *words, *(word.split("::")[-1] for word in words)], *_variables(frames[0], words)]
        for is_thorough in (False, True):
            for cell, candidates in _propose(cells, facts, is_thorough).items():
                if cell not in names or names[cell].is_guess:
                    candidates = [_as_written(one, words) for one in candidates]
                    best = next(filter(None, _valid_names(candidates, cell, frames, read)), None)
                    names.update({cell: best} if best else {})
            frames[0].select()
            for cell in cells if in_fortran() and not is_thorough else ():
                written = _from_statement(statement, cell, read) if cell not in names else None
                names.update({cell: written} if written else {})
            if is_thorough or all(cell in names and not names[cell].is_guess for cell in cells if cell.is_needed):
                break
            facts += [line for caller in frames[1:] for line in _variables(caller, set())]
    finally:
        selected.select()
    return names
