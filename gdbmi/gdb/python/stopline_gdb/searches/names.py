"""Names addresses by the variables that are in scope: u[3], s->atoms->f[12][0], chunk%density(4,7)."""
import collections
import contextlib
import functools
import itertools
import re
from typing import Any, Deque, Iterator, List, NamedTuple, Optional, Set, Tuple

import gdb  # type: ignore

from stopline_gdb.expressions.evaluation import evaluate, frame_locals, in_region, remembering
from stopline_gdb.expressions.modules import modules
from stopline_gdb.expressions.slices import Axis
from stopline_gdb.frames.language import in_fortran
from stopline_gdb.values import arrays

_MOST_FRAMES = 16
_MOST_VALUES = 2000  # for each frame
_MOST_ELEMENTS = 32  # of an array whose elements point to further memory
_PREVIOUS_IN_USE, _MAPPED = 1, 2  # flags in the size of a block of malloc
_UNREADABLE = (gdb.error, ValueError, RuntimeError, TypeError, OverflowError)
_AGGREGATES = (gdb.TYPE_CODE_STRUCT, gdb.TYPE_CODE_UNION)


class Name(NamedTuple):
    text: str
    kind: Any  # of the scalar; None if the address is not its start
    pointer: int = 0  # of a name that rests on a pointer into memory whose bounds are unknown


class _Element(NamedTuple):
    text: str
    value: Any


class _Sequence(NamedTuple):
    """Memory that a variable leads to. Of a pointer, the length is unknown."""
    text: str
    start: int
    kind: Any
    length: Optional[int]
    axes: List[Axis]  # of a Fortran array

    def has_subscripts(self) -> bool:
        return bool(self.axes) or not in_fortran()

    def element(self, address: int) -> Optional[_Element]:
        offset, indices = address - self.start, [0] * len(self.axes)
        for number, axis in sorted(enumerate(self.axes), key=lambda one: -abs(one[1].stride)):
            lowest = min(axis.stride, 0) * (axis.length - 1)
            position, offset = divmod(offset - lowest, abs(axis.stride)) if axis.stride else (0, offset)
            if not 0 <= position < axis.length:
                return None
            indices[number] = axis.first + (position if axis.stride >= 0 else axis.length - 1 - position)
        index, rest = divmod(offset, max(self.kind.sizeof, 1))
        if self.length is not None and not 0 <= index < self.length:
            return None
        subscript = (f"({','.join(map(str, indices))})" if self.axes
                     else f"(element {index + 1})" if in_fortran() else f"[{index}]")
        return _Element(self.text + subscript, gdb.Value(address - rest).cast(self.kind.pointer()).dereference())


def frame_variables(frame: Any = None) -> Iterator[Any]:
    with contextlib.suppress(RuntimeError):  # there is no debug information
        block = (frame or gdb.selected_frame()).block()
        while block is not None and not block.is_static:
            yield from (symbol for symbol in block if symbol.is_variable or symbol.is_argument)
            block = None if block.function else block.superblock


def _members(element: _Element) -> Iterator[_Element]:
    text = element.text
    prefix = "" if text == "this[0]" else text[:-3] + "->" if text.endswith("[0]") and _is_pointer(text[:-3]) \
        else text + ("%" if in_fortran() else ".")
    for field in element.value.type.strip_typedefs().fields():
        if hasattr(field, "bitpos") and not field.artificial and not field.bitsize:
            with contextlib.suppress(*_UNREADABLE):
                own = text if field.is_base_class or not field.name else prefix + field.name
                yield _Element(own, element.value[field])


def _is_pointer(text: str) -> bool:
    with contextlib.suppress(*_UNREADABLE):
        return bool(evaluate(text).type.strip_typedefs().code == gdb.TYPE_CODE_PTR)
    return False


def _innermost(kind: Any) -> Any:
    while kind.code == gdb.TYPE_CODE_ARRAY:
        kind = kind.target().strip_typedefs()
    return kind


def _local_array(variable: Any, name: str) -> _Sequence:
    """One whose last upper bound is unknown is as long as a pointer's memory."""
    try:
        array = variable.shape()
    except ValueError:
        return _Sequence(name, variable.address(), variable.kind, None, [])
    axes = [Axis(lower, 1 << 40 if upper is None else upper - lower + 1, 1, stride, False)
            for lower, upper, stride in array.dimensions]
    return _Sequence(name, array.address, array.kind, 1 if array.dimensions[-1].upper is not None else None, axes)


def _sequence(element: _Element) -> Optional[_Sequence]:
    kind = element.value.type.strip_typedefs()
    if in_fortran() and kind.code == gdb.TYPE_CODE_ARRAY:
        try:
            blocks, axes, inner = arrays.fortran_shape(element.text)
            return _Sequence(element.text, blocks[0], inner, 1, axes)
        except _UNREADABLE:  # its size is assumed, or its bounds are optimised out
            return _Sequence(element.text, int(element.value.address), _innermost(kind), None, [])
    if (kind.tag or "").startswith(("std::unique_ptr<", "std::shared_ptr<")):
        word = element.value.address.cast(gdb.lookup_type("void").pointer().pointer()).dereference()
        inner = kind.template_argument(0).strip_typedefs()
        return _Sequence(element.text, int(word), inner.target() if inner.code == gdb.TYPE_CODE_ARRAY else inner,
                         None, [])
    found = arrays.sequence_of(element.value)
    inner = found[0].type.strip_typedefs().target().strip_typedefs() if found else None
    if found is None or inner is None or inner.code in (gdb.TYPE_CODE_VOID, gdb.TYPE_CODE_FUNC):
        return None
    return _Sequence(element.text, int(found[0]), inner, found[1], [])


def _holds(value: Any, address: int) -> bool:
    return value.address is not None and 0 <= address - int(value.address) < value.type.sizeof


def _is_opaque(kind: Any) -> bool:
    """The members of the C++ library's classes mean nothing to their users."""
    return (kind.tag or "").startswith(("std::", "__gnu_cxx::")) and not kind.tag.startswith("std::pair<")


def _scalar_in(element: _Element, address: int, size: int) -> Optional[Name]:
    """The number or pointer at an address inside a value."""
    kind = element.value.type.strip_typedefs()
    offset = address - int(element.value.address)
    if kind.code == gdb.TYPE_CODE_COMPLEX or (kind.tag or "").startswith("std::complex<"):
        part = kind.target() if kind.code == gdb.TYPE_CODE_COMPLEX else kind.template_argument(0)
        whole = size != part.sizeof and offset == 0
        return Name(element.text, kind) if whole else Name(f"{'imag' if offset else 'real'}({element.text})", part)
    if kind.code == gdb.TYPE_CODE_ARRAY or (kind.tag or "").startswith("std::array<"):
        sequence = _sequence(element)
        inner = sequence.element(address) if sequence else None
        return _scalar_in(inner, address, size) if inner else None
    if kind.code not in _AGGREGATES:
        fits = offset == 0 and size == kind.sizeof
        return Name(element.text, kind) if fits else Name(f"part of {element.text}", None)
    for member in () if _is_opaque(kind) else _members(element):
        with contextlib.suppress(*_UNREADABLE):
            if _holds(member.value, address):
                return _scalar_in(member, address, size)
    return None


def _word(address: int) -> int:
    return int.from_bytes(bytes(gdb.selected_inferior().read_memory(address, 8)), "little")


@functools.lru_cache(maxsize=None)
def _mappings() -> List[Tuple[int, int, str]]:
    with open(f"/proc/{gdb.selected_inferior().pid}/maps", encoding="utf-8", errors="replace") as maps:
        rows = [line.replace("-", " ", 1).split() for line in maps]
    return [(int(row[0], 16), int(row[1], 16), " ".join(row[6:])) for row in rows]


def _mapping_of(address: int) -> Tuple[int, int, str]:
    return next((one for one in _mappings() if one[0] <= address < one[1]), (0, 0, "?"))


@functools.lru_cache(maxsize=None)
def _block_end(pointer: int) -> Optional[int]:
    """The end of the block that glibc's malloc has returned at this address, if it looks like one."""
    _, last, name = _mapping_of(pointer)
    with contextlib.suppress(*_UNREADABLE):
        header = _word(pointer - 8)
        end = pointer + (header & ~7) - 8
        if name in ("", "[heap]") and pointer % 16 == 0 and header >= 32 and header & 8 == 0 and end - 8 <= last:
            if header & _MAPPED:
                return end - 8 if (end - 8) % 4096 == 0 else None
            return end if _word(end) & _PREVIOUS_IN_USE else None
    return None


class _Survey:
    """Walks breadth first from some variables, and collects the memory that they lead to."""

    def __init__(self, roots: Iterator[_Element], clues: List[int]) -> None:
        self.variables: List[_Element] = []
        self.sequences: List[_Sequence] = []
        self._clues = clues
        self._seen: Set[Tuple[int, str]] = set()
        self._queue: Deque[_Element] = collections.deque(roots)
        self._guesses: Deque[_Element] = collections.deque()
        visited: Set[Optional[int]] = set()
        for _ in range(_MOST_VALUES):
            if not self._queue and not self._guesses:
                break
            with contextlib.suppress(*_UNREADABLE):
                guessed = not self._queue
                element = (self._queue or self._guesses).popleft()
                if isinstance(element.value, _Sequence):
                    self._add(element.value)
                    continue
                address = None if element.value.address is None else int(element.value.address)
                if not guessed or address not in visited:
                    visited.add(address)
                    self._visit(element)

    def _visit(self, element: _Element) -> None:
        kind = element.value.type.strip_typedefs()
        if kind.code in (gdb.TYPE_CODE_REF, gdb.TYPE_CODE_RVALUE_REF) or (
                in_fortran() and kind.code == gdb.TYPE_CODE_PTR):
            element = _Element(element.text, element.value.referenced_value())
            kind = element.value.type.strip_typedefs()
        if kind.code != gdb.TYPE_CODE_ARRAY:
            self.variables.append(element)
        sequence = _sequence(element)
        if sequence is None:
            if kind.code in _AGGREGATES and not _is_opaque(kind):
                self._queue.extend(_members(element))
        else:
            self._add(sequence)

    def _add(self, sequence: _Sequence) -> None:
        if sequence.start != 0 and (sequence.start, str(sequence.kind)) not in self._seen:
            self._seen.add((sequence.start, str(sequence.kind)))
            self.sequences.append(sequence)
            if _innermost(sequence.kind).code in (*_AGGREGATES, gdb.TYPE_CODE_PTR):
                self._enter(sequence)

    def _enter(self, sequence: _Sequence) -> None:
        """The pointers that the statement has read show which elements lead on. Otherwise the first ones are tried."""
        size = sequence.kind.sizeof
        end = _block_end(sequence.start) if sequence.length is None else None
        count = min(_MOST_ELEMENTS, (end - sequence.start) // max(size, 1) if end else _MOST_ELEMENTS)
        bounded = sequence.length is not None or end is not None
        reach = end or sequence.start + (1 if sequence.kind.code in _AGGREGATES else count) * size
        clues = [clue for clue in self._clues if sequence.length is not None or sequence.start <= clue < reach]
        self._queue.extend(filter(None, [sequence.element(sequence.start)]))
        (self._queue if bounded else self._guesses).extend(filter(None, map(sequence.element, clues)))
        if bounded:
            self._guesses.extend(filter(None, (sequence.element(sequence.start + i * size) for i in range(1, count))))

    def inside(self, address: int, size: int) -> Optional[Name]:
        """A name whose bounds are known."""
        for element in self.variables:
            with contextlib.suppress(*_UNREADABLE):
                if _holds(element.value, address):
                    return _scalar_in(element, address, size)
        for sequence in self.sequences:
            with contextlib.suppress(*_UNREADABLE):
                bounded = sequence.length is not None or sequence.start <= address < (_block_end(sequence.start) or 0)
                inner = self._row_in(sequence, address).element(address) if bounded else None
                if inner and sequence.has_subscripts():
                    return _scalar_in(inner, address, size)
        return None

    def _row_in(self, block: _Sequence, address: int) -> _Sequence:
        """The rows of a matrix can share one block, which the first of them seems to own."""
        rows = [one for one in self.sequences if one.length is None and block.length is None and one.text.endswith("]")
                and one.kind == block.kind and block.start <= one.start <= address]
        return max(rows, key=lambda one: one.start, default=block)

    def is_bounded(self, address: int) -> bool:
        return any(one.length is not None and one.element(address) for one in self.sequences)

    def beyond_pointer(self, address: int, size: int) -> Optional[Name]:
        """A name by the nearest pointer into the middle of a block."""
        pointers = [one for one in self.sequences
                    if one.length is None and _innermost(one.kind).sizeof == size and (address - one.start) % size == 0
                    and address - one.start >= -_MOST_ELEMENTS * size
                    and (_block_end(one.start) is None
                         or (not one.has_subscripts() and address < (_block_end(one.start) or 0)))
                    and _mapping_of(one.start) == _mapping_of(address)]
        nearest = min(pointers, key=lambda one: (address < one.start, abs(address - one.start)), default=None)
        element = nearest.element(address) if nearest else None
        name = _scalar_in(element, address, size) if element else None
        return name._replace(pointer=nearest.start) if name and nearest else None


def _values(symbols: Iterator[Any], frame: Any) -> Iterator[_Element]:
    for symbol in symbols:
        with contextlib.suppress(*_UNREADABLE):
            if not symbol.name.startswith("_"):
                yield _Element(symbol.name, symbol.value(frame))


def _locals(frame: Any, statement: str) -> Iterator[_Element]:
    """Of the selected frame. Several can lead to the same memory, so those of the statement come first."""
    words = set(re.findall(r"\w+", statement.lower()))
    if not in_fortran() and not in_region():
        yield from sorted(_values(frame_variables(frame), frame), key=lambda one: one.text.lower() not in words)
        return
    own = frame_locals()
    for name, _ in sorted(own.names(), key=lambda one: one[0].lower() not in words):
        with contextlib.suppress(*_UNREADABLE):
            array = own.array(name) if in_fortran() else None
            yield _Element(name, own.value(name) if array is None else _local_array(array, name))


def _module_variable(module: str, name: str) -> str:
    """Without its module, if that means the same here."""
    with contextlib.suppress(*_UNREADABLE):
        if evaluate(name).address == evaluate(f"{module}::{name}").address:
            return name
    return f"{module}::{name}"


def _static_at(address: int) -> Iterator[_Element]:
    found = re.match(r"(.+?)(?: \+ \d+)? in section ", gdb.execute(f"info symbol {address}", to_string=True))
    if found:
        module = re.fullmatch(r"__(\w+)_MOD_(\w+)", found[1]) or re.fullmatch(r"_QM([^A-Z]+)E([^A-Z]+)", found[1])
        text = _module_variable(module[1], module[2]) if module else found[1]
        with contextlib.suppress(*_UNREADABLE):
            value = evaluate(text)
            if value.type.code != gdb.TYPE_CODE_ERROR:
                yield _Element(text, value)


def _statics(frame: Any, addresses: List[int]) -> Iterator[_Element]:
    for address in addresses:
        yield from _static_at(address)
    with contextlib.suppress(*_UNREADABLE):
        block = frame.block()
        symbols = itertools.chain(block.static_block, block.global_block)
        yield from _values((symbol for symbol in symbols if symbol.is_variable and symbol.symtab is not None
                            and not symbol.symtab.filename.startswith("/usr/")), frame)
    for module, names in modules().items():
        for name in names:
            with contextlib.suppress(*_UNREADABLE):
                yield _Element(_module_variable(module, name), evaluate(f"{module}::{name}"))


def _scopes(addresses: List[int], statement: str) -> Iterator[Tuple[str, Iterator[_Element]]]:
    """What to append to their names, and variables. It selects the frame in which they are evaluated."""
    frame, first = gdb.selected_frame(), True
    for _ in range(_MOST_FRAMES):
        function = frame.function()  # the frame's line can be that of a function that was inlined into it
        if function is not None and not function.symtab.filename.startswith("/usr/"):
            frame.select()
            yield "" if first else f" in {frame.name()}", _locals(frame, statement if first else "")
            if first:
                yield "", _statics(frame, addresses)
            first = False
        frame = frame.older()
        if frame is None:
            break


def _better(guess: Optional[Name], outer: _Survey, name: Name) -> Name:
    """A pointer in the selected frame names an array of a caller as the statement does."""
    start = outer.inside(guess.pointer, 1) if guess else None
    variable = re.compile(r"(?:part of )?([^[(]*)")
    same = start and variable.findall(start.text)[0] == variable.findall(name.text)[0]
    return guess._replace(pointer=0) if guess and same and "(element " not in guess.text else name


@remembering()
def names_of(cells: List[Tuple[int, int]], needed: int, statement: str = "") -> List[Optional[Name]]:
    """The names of addresses with sizes. Only the first `needed` ones are worth a guess or a look into callers."""
    _mappings.cache_clear()
    _block_end.cache_clear()
    names: List[Optional[Name]] = [None] * len(cells)
    guesses: List[Optional[Name]] = [None] * len(cells)
    addresses = [address for address, _ in cells]
    selected = gdb.selected_frame()
    try:
        for number, (suffix, roots) in enumerate(_scopes(addresses, statement)):
            if number > 1 and all(names[:needed]):
                break
            if number == 1 and all(names[:needed]):  # constants and indices can be static too
                roots = (one for address, name in zip(addresses, names) if not name for one in _static_at(address))
            survey = _Survey(roots, addresses[needed:])
            for i, (address, size) in enumerate(cells):
                with contextlib.suppress(*_UNREADABLE):
                    name = None if names[i] or (suffix and i >= needed) else survey.inside(address, size)
                    if name:
                        names[i] = _better(guesses[i] if suffix else None, survey,
                                           name._replace(text=name.text + suffix))
                    elif not names[i] and not guesses[i] and i < needed and not suffix:
                        guesses[i] = survey.beyond_pointer(address, size)
                    guess = guesses[i]
                    if guess and not names[i] and survey.is_bounded(guess.pointer):
                        guesses[i] = None  # the pointer leads into something else
    finally:
        selected.select()
    return [name or guess for name, guess in zip(names, guesses)]
