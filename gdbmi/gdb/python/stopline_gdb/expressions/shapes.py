"""The memory and bounds of a Fortran procedure's array: from the debug information, its declaration, or the caller."""
import contextlib
import itertools
import math
import operator
import struct
from typing import Any, FrozenSet, List, NamedTuple, Optional, Set, Tuple

import gdb  # type: ignore

from stopline_gdb.expressions.reader import Reader
from stopline_gdb.expressions.slices import fortran_slice
from stopline_gdb.frames.activations import Activation, Storage, load
from stopline_gdb.frames.dwarf import Description
from stopline_gdb.frames.procedures import argument_in_caller, may_see_caller, procedure_of
from stopline_gdb.frames.terms import Lost, parts_of, variable_in

REFERENCES = (gdb.TYPE_CODE_REF, gdb.TYPE_CODE_RVALUE_REF)
_REMEDY = "Look at it in the caller, or compile with -O0."
_ELEMENT_BYTES, _RANK = 16, 28  # offsets in a descriptor of gfortran
DIMENSIONS_OFFSET = 40
DIMENSION = struct.Struct("3q")  # stride in elements, lower bound, upper bound
HIGHEST_RANK = 15
_MOST_COPIED = 20000  # elements
_seeking: Set[int] = set()  # the arrays whose declared bounds are being evaluated


def value_at(address: int, kind: Any) -> Any:
    return gdb.Value(address).cast(kind.pointer()).dereference()


def element_type(kind: Any) -> Any:
    kind = kind.strip_typedefs()
    while kind.code in (gdb.TYPE_CODE_ARRAY, gdb.TYPE_CODE_PTR, *REFERENCES):
        kind = kind.target().strip_typedefs()
    return kind


class Dimension(NamedTuple):
    lower: int
    upper: Optional[int]
    stride: int  # bytes


class Shape(NamedTuple):
    name: str
    address: int  # of the first element
    kind: Any  # of the elements
    dimensions: List[Dimension]
    padded: FrozenSet[int] = frozenset()  # the dimensions whose bounds may include more than the elements

    def element(self, subscripts: List[int]) -> Any:
        if len(subscripts) != len(self.dimensions):
            raise ValueError(f"{self.name} has {len(self.dimensions)} dimensions.")
        address = self.address
        for subscript, (lower, upper, stride) in zip(subscripts, self.dimensions):
            if subscript < lower or (upper is not None and subscript > upper):
                raise ValueError(f"The subscript {subscript} is outside the bounds "
                                 f"{lower}:{'*' if upper is None else upper} of {self.name}.")
            address += (subscript - lower) * stride
        return value_at(address, self.kind)

    def whole(self, for_section: bool) -> Any:
        """Elements that are not packed are copied."""
        kind, packed, offsets = self.kind, True, []
        for lower, upper, stride in self.dimensions:
            packed = packed and stride == kind.sizeof
            if upper is None and not (for_section and packed):
                raise ValueError(f"The size of {self.name} is unknown here. Name an element or a range.")
            last = lower + 2 ** 30 // max(stride, 1) if upper is None else max(upper, lower - 1)
            offsets.append(range(0, (last - lower + 1) * (stride or 1), stride or 1))
            kind = kind.array(lower, last)
        if packed:
            return value_at(self.address, kind)
        if math.prod(map(len, offsets)) > _MOST_COPIED:
            raise ValueError(f"{self.name} is too large to be shown here. Name an element, or use `array`.")
        places = (Storage(self.address + sum(one)) for one in itertools.product(*reversed(offsets)))
        return gdb.Value(b"".join(load(one, self.kind.sizeof) for one in places), kind)


class ArrayVariable:
    def __init__(self, reader: Reader, owner: Activation, entry: Description, kind: Any, optimised: bool) -> None:
        self._reader = reader
        self._owner, self._entry, self._type, self._optimised = owner, entry, kind, optimised
        self._name, self._array = entry["name"], entry["array"]
        self.kind = element_type(kind)

    def type_text(self) -> str:
        return f"{self.kind} ({','.join(':' * len(self._array['dimensions'])) or '..'})"

    def has_descriptor(self) -> bool:
        return bool(self._array["data"])

    def has_assumed_rank(self) -> bool:
        return bool(self._array["assumed_rank"])

    def _of_assumed_rank(self, whole: Storage, address: int) -> Shape:
        """Reads a descriptor of gfortran. Other compilers put the rank elsewhere."""
        rank = load(whole, 1, _RANK)[0]
        if int.from_bytes(load(whole, 8, _ELEMENT_BYTES), "little") != self.kind.sizeof or rank > HIGHEST_RANK:
            raise Lost(f"The bounds of {self._name} are unknown here. {_REMEDY}")
        dimensions: List[Dimension] = []
        for stride, lower, upper in DIMENSION.iter_unpack(load(whole, rank * DIMENSION.size, DIMENSIONS_OFFSET)):
            first = lower if self._array["allocatable"] or self._array["pointer"] else 1
            has_assumed_size = upper == lower - 2 and len(dimensions) == rank - 1
            dimensions.append(Dimension(first, None if has_assumed_size else first + upper - lower,
                                        (stride or 1) * self.kind.sizeof))
        return Shape(self._name, address, self.kind, dimensions)

    def _memory(self) -> Tuple[Storage, int]:
        """The array or its descriptor, and the address of its data."""
        whole = self._owner.storage(self._entry["location"])
        for _ in range(self._array["pointers"]):
            whole = Storage(int.from_bytes(load(whole, 8), "little"))
        data = self._array["data"]
        address = self._owner.number(data, whole) if data and whole.address != 0 else whole.address
        if address is None:
            raise Lost()
        return whole, address

    def is_present(self) -> bool:
        """An allocatable or a pointer is present even without data."""
        whole, address = self._memory()
        return bool(whole.address != 0 and (address != 0 or self._array["allocatable"] or self._array["pointer"]))

    def is_lost(self) -> bool:
        """Flang loses the descriptors of arguments even without optimisation."""
        with contextlib.suppress(Lost):
            self._memory()
            return False
        return True

    def _is_complete(self, whole: Storage) -> bool:
        """The compiler omits the stores to those fields of a descriptor that no code reads. No code reads these two."""
        return not (self._optimised and self._array["data"] and whole.address) or (
            int.from_bytes(load(whole, 8, _ELEMENT_BYTES), "little") == self.kind.sizeof
            and load(whole, 1, _RANK)[0] == len(self._array["dimensions"]))

    def _declared(self, number: int, side: int) -> int:
        """A bound by the source, which holds as long as its variables keep their values."""
        declared = procedure_of(gdb.selected_frame()).bounds(self._name, self._array["allocatable"])
        bounds = declared[number] if len(declared) == len(self._array["dimensions"]) else None
        if bounds is None or bounds[side] in ("", "*") or self._entry["id"] in _seeking:
            raise Lost()
        _seeking.add(self._entry["id"])
        try:
            return int(self._reader.evaluate(bounds[side]))
        except (gdb.error, ValueError) as error:
            raise Lost() from error
        finally:
            _seeking.remove(self._entry["id"])

    def _bound(self, whole: Optional[Storage], number: int, side: int) -> Optional[int]:
        term = self._array["dimensions"][number][("lower", "upper")[side]]
        if term is None and side == 0:
            return 1
        with contextlib.suppress(Lost):
            return self._owner.number(term, whole)
        with contextlib.suppress(Lost):
            # Other procedures can set the bounds of a pointer, and of an allocatable that they are given.
            is_own = not self._entry["argument"] and (whole is None or whole.address is None)
            if not self._array["pointer"] and (is_own or not self._array["allocatable"]):
                bound = self._declared(number, side)
                variable = variable_in(term)
                if variable is not None:
                    self._owner.known[variable] = bound
                return bound
        return None

    def _dimensions(self, whole: Optional[Storage]) -> List[Dimension]:
        dimensions, packed = [], self.kind.sizeof
        for number, entry in enumerate(self._array["dimensions"]):
            lower, upper, stride = self._bound(whole, number, 0), self._bound(whole, number, 1), packed
            with contextlib.suppress(Lost):  # Flang gives extents
                upper = upper if lower is None else lower + self._owner.number(entry["count"], whole) - 1
            if entry["stride"] is not None and not (self._array["allocatable"] and packed is not None):
                stride = self._owner.number(entry["stride"], whole) or packed  # gfortran writes 0 for packed elements
            if lower is None or stride is None:
                raise Lost()
            dimensions.append(Dimension(lower, upper, stride))
            packed = None if upper is None else stride * max(upper - lower + 1, 0)
        return dimensions

    def _as_in_caller(self, address: Optional[int]) -> Shape:
        """An argument with a descriptor has the extents of the actual one."""
        with argument_in_caller(self._owner, self._name, address is not None) as argument:
            blocks, axes, kind = fortran_slice(self._reader, argument)
        axes = [axis for axis in axes if not axis.fixed]
        is_no_copy = _is_packed(axes, kind) if address is None else address == blocks[0]
        if not is_no_copy or len(axes) != len(self._array["dimensions"]) or kind.sizeof != self.kind.sizeof:
            raise Lost()
        keeps_bounds = self._array["allocatable"] or self._array["pointer"]
        dimensions = []
        for number, axis in enumerate(axes):
            lower = axis.first if keeps_bounds else self._bound(None, number, 0)
            if lower is None:
                raise Lost()
            dimensions.append(Dimension(lower, lower + axis.length - 1, axis.stride))
        return Shape(self._name, blocks[0], self.kind, dimensions)

    def address(self) -> int:
        with contextlib.suppress(Lost):
            return self._memory()[1]
        if not self._entry["argument"] or self._array["data"]:
            raise Lost()
        with argument_in_caller(self._owner, self._name, False) as argument:
            if argument.endswith(")"):  # a section can be a copy
                start = None if ":" in argument else self._reader.evaluate(argument).address
            else:
                blocks, axes, kind = fortran_slice(self._reader, argument)
                start = blocks[0] if _is_packed(axes, kind) else None
            if start is None:
                raise Lost()
            return int(start)

    def shape(self) -> Shape:
        whole, address, is_complete = None, None, False
        with contextlib.suppress(Lost):
            whole, address = self._memory()
            is_complete = address != 0 and self._is_complete(whole)
        if address == 0:
            state = "allocated" if self._array["allocatable"] else "associated" if self._array["pointer"] else "present"
            raise ValueError(f"{self._name} is not {state}.")
        if self.has_assumed_rank():
            if whole is None or address is None:
                raise Lost(f"The array {self._name} is optimised out here. {_REMEDY}")
            return self._of_assumed_rank(whole, address)
        # A descriptor can also seem complete by what an earlier one has left in its place.
        is_passed = (self._optimised or whole is None) and self._entry["argument"] and self._array["data"]
        if is_passed and (not is_complete or may_see_caller(self._owner)):
            with contextlib.suppress(Lost):
                return self._as_in_caller(address)
        try:
            address = self.address() if address is None else address
        except Lost as error:
            raise Lost(f"The array {self._name} is optimised out here. {_REMEDY}") from error
        try:
            return Shape(self._name, address, self.kind, self._dimensions(whole if is_complete else None))
        except Lost as error:
            raise Lost(f"The bounds of {self._name} are optimised out here, and the source does not tell them "
                       f"or is newer than the program. {_REMEDY}") from error

    def value(self, for_section: bool) -> Any:
        """gdb reads a sound descriptor itself, which keeps the functions allocated() and associated()."""
        if self.has_assumed_rank():
            return self.shape().whole(for_section)
        terms = [term for one in self._array["dimensions"] for term in one.values() if term]
        needs_frame = any(variable_in(part) for term in terms for part in parts_of(term))
        with contextlib.suppress(Lost):
            whole, address = self._memory()
            if self._array["data"] and not self._array["pointers"] and whole.address and not needs_frame:
                own = self.shape().dimensions if address != 0 else []
                if address == 0 or (self._is_complete(whole) and own == self._dimensions(whole)
                                    and all(one.stride > 0 for one in own)):
                    return value_at(whole.address, self._type)
        return self.shape().whole(for_section)


def _is_packed(axes: List[Any], kind: Any) -> bool:
    strides = itertools.accumulate([kind.sizeof, *(axis.length for axis in axes)], operator.mul)
    return all(axis.stride == stride or axis.length < 2 for axis, stride in zip(axes, strides))
