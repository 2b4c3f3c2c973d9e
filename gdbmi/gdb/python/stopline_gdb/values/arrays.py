"""Describes where the elements of an array or slice are. Stopline reads the memory itself."""
import contextlib
import os
import re
from typing import Any, Dict, List, Optional, Tuple

import gdb  # type: ignore

from stopline_gdb.expressions import accessors, maps, shapes
from stopline_gdb.expressions.effects import checked
from stopline_gdb.expressions.evaluation import READER, evaluate
from stopline_gdb.expressions.pointers import owned_pointer
from stopline_gdb.expressions.slices import (Axis, NoArray, Shape, UnknownLength, address_of, fortran_slice,
                                             last_group, member_of, select, split)
from stopline_gdb.frames.language import in_fortran
from stopline_gdb.frames.statement_order import doubts
from stopline_gdb.source.statements import masked

_MEMBER = re.compile(r"([\w:]+(?:\[_*]|(?:\.|->)\w+)*)(\.|->)(\w+)")
_MAX_ROWS = 100000
_LIBRARY_MATRICES = ("Eigen::", "Kokkos::", "Teuchos::")


def fortran_shape(text: str) -> Shape:
    return fortran_slice(READER, text)


def sequence_of(value: Any) -> Optional[Tuple[Any, Optional[int], bool]]:
    """A pointer to the first element, the length if known, and whether the elements are inside the value."""
    kind = value.type.strip_typedefs()
    name = kind.tag or ""
    if name.startswith("std::array<"):
        return sequence_of(value["_M_elems"])
    if name.startswith("std::vector<") and not name.startswith("std::vector<bool"):
        start = value["_M_impl"]["_M_start"]
        return start, int(value["_M_impl"]["_M_finish"] - start), False
    if kind.code == gdb.TYPE_CODE_ARRAY:
        return gdb.Value(address_of(value)).cast(kind.target().pointer()), kind.range()[1] + 1 or None, True
    pointer = value if kind.code == gdb.TYPE_CODE_PTR else owned_pointer(value)
    return None if pointer is None else (pointer, None, False)


def _flat_columns(subscript: str, stride: int) -> Axis:
    """The rows are as long as the range, unless `of` gives their length."""
    part, *given = re.split(r"\sof\s", subscript, maxsplit=1)
    width = int(READER.evaluate(given[0])) if given else None
    axis = select(READER, part, 0, None if width is None else width - 1, stride, False)
    if width is None and (axis.fixed or axis.first != 0 or axis.step != 1):
        raise ValueError("A part of the rows of a flat array needs their length, as in p[2:5][1:9 of 10].")
    return axis._replace(width=axis.length if width is None else width)


def _c_slice(value: Any, subscripts: List[str]) -> Shape:
    sequence = sequence_of(value)
    if sequence is None:
        if subscripts:
            raise ValueError(f"{value.type} is not an array, a pointer or a std::vector.")
        return [address_of(value)], [], value.type.strip_typedefs()
    pointer, length, _ = sequence
    first, rest = pointer.dereference(), subscripts[1:]
    stride = first.type.sizeof
    inner = sequence_of(first) if length != 0 else None
    columns: List[Axis] = []
    offset = 0
    kind = first.type.strip_typedefs()
    if inner is None and rest and (kind.tag or "").startswith(_LIBRARY_MATRICES):
        raise ValueError(f"The elements are of type {first.type}. Choose one of them by a single subscript.")
    if inner is None:  # further ranges give flat storage a shape
        for subscript in reversed(rest):
            columns.insert(0, _flat_columns(subscript, stride))
            offset += columns[0].first * stride
            stride *= columns[0].width
        length = None if length is None else length * first.type.sizeof // max(stride, 1)
    upper = None if length is None else length - 1
    axis = select(READER, subscripts[0] if subscripts else ":", 0, upper, stride, False)
    if inner is None:
        return [int(pointer) + axis.first * stride + offset], [axis] + columns, kind

    def row(index: int) -> Shape:
        address = int(pointer) + axis.first * stride + index * axis.stride
        return _c_slice(gdb.Value(address).cast(pointer.type).dereference(), rest)

    blocks, axes, kind = row(0)
    if inner[2] and all(one.stride for one in axes):
        return blocks, [axis] + axes, kind
    if axis.length * len(blocks) > _MAX_ROWS:
        raise ValueError(f"The array has more than {_MAX_ROWS} separately allocated rows. Take a slice.")
    for index in range(1, axis.length):
        more, same, _ = row(index)
        if same != axes:
            raise ValueError("The rows differ in length. Give a range for the columns.")
        blocks += more
    return blocks, [axis._replace(stride=0)] + axes, kind


def _whole(text: str) -> Any:
    try:
        return evaluate(text)
    except gdb.error:
        if not _MEMBER.fullmatch(masked(text)):
            raise
        return element(text)


def _matrix(text: str, value: Any, prefers_brackets: bool) -> Optional[shapes.Shape]:
    is_object = value.type.strip_typedefs().code == gdb.TYPE_CODE_STRUCT and sequence_of(value) is None
    return accessors.matrix(text, evaluate, prefers_brackets) if is_object and not in_fortran() else None


def elements_outside(text: str, value: Any) -> Optional[shapes.Shape]:
    """The elements of a matrix object, unless they are a part of it."""
    with contextlib.suppress(gdb.error, ValueError):
        matrix = _matrix(text, value, True)
        if matrix is not None and not 0 <= matrix.address - int(value.address or 0) < value.type.sizeof:
            return matrix
    return None


def _matrix_slice(matrix: shapes.Shape, subscripts: List[str]) -> Shape:
    """Further subscripts apply to the elements."""
    rank = len(matrix.dimensions)
    lower, upper, stride = matrix.dimensions[0]
    if rank == 1 < len(subscripts) and lower == 0 and upper is not None and upper >= 0 and stride == matrix.kind.sizeof:
        return _c_slice(matrix.whole(False), subscripts)  # The storage of a vector can be given a shape.
    given = (subscripts + [":"] * rank)[:rank]
    try:
        axes = [select(READER, subscript, lower, upper, stride, False)
                for subscript, (lower, upper, stride) in zip(given, matrix.dimensions)]
    except UnknownLength as error:
        ranges = "".join(f"[{lower}:n]" if upper is None else "[:]" for lower, upper, _ in matrix.dimensions)
        raise UnknownLength(f"The length is unknown. Give a range, as in a{ranges}.") from error
    for number in matrix.padded:
        axes[number] = axes[number]._replace(may_be_padded=split(given[number], ":")[1:2] == [""])
    address = matrix.address + sum((axis.first - one.lower) * one.stride for axis, one in zip(axes, matrix.dimensions))
    if len(subscripts) > rank and not all(axis.fixed for axis in axes):
        raise ValueError(f"The matrix has {rank} dimensions.")
    if len(subscripts) > rank:
        return _c_slice(shapes.value_at(address, matrix.kind), subscripts[rank:])
    return [address], axes, matrix.kind.strip_typedefs()


def _holds_objects(value: Any) -> bool:
    """The elements of the array may be matrices."""
    sequence = sequence_of(value)
    kind = sequence[0].type.strip_typedefs().target().strip_typedefs() if sequence is not None else None
    return kind is not None and kind.code == gdb.TYPE_CODE_STRUCT and not (kind.tag or "").startswith("std::")


def _c_shape(text: str) -> Shape:
    repeated = split(text, "@")
    if len(repeated) == 2:
        return _c_slice(evaluate(f"&({repeated[0]})"), [f"0:{repeated[1]}"])
    subscripts: List[str] = []
    base, group = last_group(text, "[]")
    while group is not None:
        subscripts.insert(0, group)
        base, group = last_group(base, "[]")
    value = _whole(base)
    while subscripts and maps.value_type(value.type) is not None:
        base = f"{base}[{subscripts.pop(0)}]"
        value = evaluate(base)
    # The first subscript may select a matrix from an array.
    if subscripts and len(split(subscripts[0], ":")) == 1 and _holds_objects(value):
        with contextlib.suppress(gdb.error):
            one = f"{base}[{subscripts[0]}]"
            inner = _matrix(one, evaluate(one), len(subscripts) > 1)
            if inner is not None:
                return _matrix_slice(inner, subscripts[1:])
    matrix = _matrix(base, value, bool(subscripts))
    return _c_slice(value, subscripts) if matrix is None else _matrix_slice(matrix, subscripts)


def element(text: str) -> Any:
    """The value of an expression that ends in subscripts or a member, without calling any operator."""
    member = _MEMBER.fullmatch(masked(text))
    if member:
        base = text[:member.end(1)] + ("[0]" if member[2] == "->" else "")
        value = (element(base) if base.endswith("]") else _whole(base))[member[3]]
        return value.referenced_value() if value.type.code == gdb.TYPE_CODE_REF else value
    blocks, axes, kind = _c_shape(text)
    if not all(axis.fixed for axis in axes):
        raise ValueError(f"{text} is not a single element.")
    return gdb.Value(blocks[0]).cast(kind.pointer()).dereference()


def _element(kind: Any) -> str:
    if kind.code == gdb.TYPE_CODE_FLT and kind.sizeof in (4, 8):
        return "real"
    if kind.code in (gdb.TYPE_CODE_INT, gdb.TYPE_CODE_BOOL, gdb.TYPE_CODE_CHAR, gdb.TYPE_CODE_ENUM):
        return "unsigned" if "unsigned" in str(kind) else "signed"
    raise ValueError(f"Elements of type {kind} cannot be shown. Of a structure, select a member: p[0:n].x or p(:)%x.")


def local_process() -> Dict[str, Any]:
    """Lets a debugger in the same pid namespace read the memory directly."""
    if "native" not in gdb.execute("maintenance print target-stack", to_string=True):
        return {}
    with open("/proc/sys/kernel/random/boot_id", encoding="ascii") as boot:
        host = f"{boot.read().strip()} {os.stat('/proc/self/ns/pid').st_ino}"
    return {"pid": gdb.selected_inferior().pid, "host": host}


def _bare_pointer(text: str) -> Optional[Dict[str, int]]:
    """For a pointer to numbers or a matrix object, whose allocation may tell their count."""
    with contextlib.suppress(gdb.error, ValueError):
        value = evaluate(text)
        if value.type.strip_typedefs().code == gdb.TYPE_CODE_PTR and int(value) != 0:
            kind = value.dereference().type.strip_typedefs()
            _element(kind)
            return {"pointer": int(value), "size": kind.sizeof}
        matrix = elements_outside(text, value)
        for axis, (lower, upper, stride) in enumerate(matrix.dimensions if matrix is not None else []):
            if matrix is not None and upper is None:
                return {"pointer": matrix.address, "size": stride, "axis": axis, "first": lower}
    return None


def _with_whole_array(text: str) -> str:
    """Writes a component of all elements, such as cells%mass, with its ranges."""
    for percent in re.finditer(r"(?<=\w)%", masked(text)):
        with contextlib.suppress(NoArray):
            ranges = ",".join(":" * len(fortran_shape(text[:percent.start()])[1]))
            return f"{text[:percent.start()]}({ranges}){text[percent.start():]}"
    return text


def describe(text: str) -> Dict[str, Any]:
    fortran = in_fortran()
    text = checked(text, fortran).strip()
    text = _with_whole_array(text) if fortran else text
    member = re.fullmatch(r"(.*[(\[].*:.*[)\]])((?:[.%]\w+)+)", text)
    try:
        blocks, axes, kind = (fortran_shape if fortran else _c_shape)(member[1] if member else text)
    except UnknownLength as error:
        pointer = None if fortran else _bare_pointer(text)
        if pointer is None:
            raise
        return {"problem": str(error), **pointer}
    if not axes:
        raise ValueError(f"{text} is not an array.")
    for name in re.findall(r"\w+", member[2]) if member else ():
        offset, kind = member_of(kind, name.lower() if fortran else name)
        blocks = [block + offset for block in blocks]
    if not fortran:
        axes.reverse()
    label = str(kind)
    if kind.code == gdb.TYPE_CODE_COMPLEX or (kind.tag or "").startswith("std::complex<"):
        kind = kind.target() if kind.code == gdb.TYPE_CODE_COMPLEX else kind.template_argument(0)
        axes.insert(0, Axis(int(fortran), 2, 1, kind.sizeof, False))
    return {"blocks": blocks, "axes": [axis._asdict() for axis in axes], "element": _element(kind),
            "size": kind.sizeof, "type": label, "fortran": fortran,
            "doubt": "".join(doubts(text if fortran else f"{text}[0]").values()), **local_process()}
