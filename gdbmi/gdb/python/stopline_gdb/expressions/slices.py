"""The addresses and strides that subscripts and ranges select."""
import re
from typing import Any, List, NamedTuple, Optional, Tuple

import gdb  # type: ignore

from stopline_gdb.expressions.extension import holds_array, is_container, parents_with
from stopline_gdb.expressions.reader import Reader
from stopline_gdb.expressions.scopes import respelled
from stopline_gdb.frames.viewpoint import Viewpoint
from stopline_gdb.source.statements import masked


class NoArray(ValueError):
    """The value is something else."""


class UnknownLength(ValueError):
    """Neither the type nor the subscript gives an end."""


class Axis(NamedTuple):
    first: int
    length: int
    step: int
    stride: int  # bytes
    fixed: bool  # a single index, not a range
    width: int = 0  # the length of the rows, if they only give flat storage a shape
    may_be_padded: bool = False  # it ends at a bound that may include more than the elements


# The address of each separately allocated block, the axes in source order, and the element type.
Shape = Tuple[List[int], List[Axis], Any]


def split(text: str, separator: str) -> List[str]:
    """Splits outside brackets. A :: between two names is a scope."""
    tokens = re.finditer(r"[A-Za-z_]\w*(?:::[A-Za-z_]\w*)*|.", masked(text))
    cuts = [-1, *(token.start() for token in tokens if token[0] == separator), len(text)]
    return [text[before + 1:end].strip() for before, end in zip(cuts, cuts[1:])]


def last_group(text: str, brackets: str) -> Tuple[str, Optional[str]]:
    at = masked(text).rfind(brackets[0])
    return (text[:at].rstrip(), text[at + 1:-1]) if at > 0 and text.endswith(brackets[1]) else (text, None)


def select(reader: Reader, subscript: str, lower: int, upper: Optional[int], stride: int, fortran: bool) -> Axis:
    given = [int(reader.evaluate(part)) if part else None for part in split(subscript, ":")]
    if len(given) > 3 or given == [None]:
        raise ValueError(f"`{subscript}` is neither an index nor FROM:TO:STEP.")
    first, last, step = (given + [None, None])[:3]
    first = lower if first is None else first
    step = 1 if step is None else step
    if len(given) == 1:
        last = first
    elif last is None:
        last = upper
    elif not fortran:
        last -= 1
    if last is None:
        example = "x(1:n)" if fortran else "p[0:n]. A flat matrix is p[0:rows][0:columns]"
        raise UnknownLength(f"The length is unknown. Give a range, as in {example}.")
    if step < 1:
        raise ValueError("The step must be positive.")
    if upper is not None and (first < lower or last > upper):
        raise ValueError(f"`{subscript}` is outside the bounds {lower} to {upper}.")
    return Axis(first, max(0, (last - first) // step + 1), step, stride * step, len(given) == 1)


def address_of(value: Any) -> int:
    if value.address is None:
        raise ValueError("The value is not in memory. If it was optimised out, compile with -O0.")
    return int(value.address)


def member_of(kind: Any, name: str) -> Tuple[int, Any]:
    for parent in parents_with(kind, name) or ():
        kind = kind[parent].type
    for field in kind.fields():
        if field.name == name and not field.bitsize:
            return field.bitpos // 8, field.type.strip_typedefs()
    raise ValueError(f"{kind} has no member {name}.")


def _local_shape(reader: Reader, array: Any, group: Optional[str]) -> Shape:
    subscripts = [":"] * len(array.dimensions) if group is None else split(group, ",")
    if len(subscripts) != len(array.dimensions):
        raise ValueError(f"{array.name} has {len(array.dimensions)} dimensions.")
    axes = [select(reader, subscript, lower, upper, stride, True)
            for subscript, (lower, upper, stride) in zip(subscripts, array.dimensions)]
    offsets = ((axis.first - dimension.lower) * dimension.stride for axis, dimension in zip(axes, array.dimensions))
    return [array.address + sum(offsets)], axes, array.kind


def fortran_slice(reader: Reader, text: str) -> Shape:
    base, group = last_group(text, "()")
    own = reader.frame_locals().replaced_array(respelled(Viewpoint.of_frame(), base).lower())
    if own is not None:
        return _local_shape(reader, own.shape(), group)
    value = reader.evaluate(base)
    if value.type.code == gdb.TYPE_CODE_PTR:
        value = value.dereference()
    if is_container(value.type) and holds_array(value.type):
        return _local_shape(reader, reader.polymorphic_shape(value)._replace(name=base), group)
    kind = value.type.strip_typedefs()
    if kind.code != gdb.TYPE_CODE_ARRAY:
        raise NoArray(f"{base} is not an array.")
    address = address_of(value)
    if address == 0:
        raise ValueError(f"{base} is not allocated.")
    declared = str(kind).rsplit("(", 1)[1].split(",")
    subscripts = [":"] * len(declared) if group is None else split(group, ",")
    if len(subscripts) != len(declared):
        raise ValueError(f"{base} has {len(declared)} dimensions.")
    assumed_size = any("*" in bound for bound in declared)
    bounds = []
    for _ in declared:  # gdb starts with the last dimension
        lower, upper = kind.range()
        stride = 0
        if not assumed_size and upper >= lower:
            stride = address_of(value[min(lower + 1, upper)]) - address_of(value[lower])
            value = value[lower]
        address -= min(stride, 0) * (upper - lower)  # gdb's address is the lowest, not the first element's
        bounds.append((lower, upper, stride))
        kind = kind.target().strip_typedefs()
    axes, packed = [], kind.sizeof
    for subscript, bound, (lower, upper, stride) in zip(subscripts, declared, reversed(bounds)):
        stride = packed if assumed_size else stride
        axis = select(reader, subscript, lower, None if "*" in bound else upper, stride, True)
        axes.append(axis)
        if "*" in bound and len(axes) < len(declared) and (axis.fixed or axis.first != lower or axis.step != 1):
            raise ValueError(f"The bounds of {base} are unknown. Give its leading dimensions whole, as in (1:n,3).")
        address += (axis.first - lower) * stride
        packed *= axis.length if "*" in bound else upper - lower + 1
    return [address], axes, kind
