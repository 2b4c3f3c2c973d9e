"""The shape of a C++ object whose operator() indexes one of its members, such as grid(i, j)."""
import contextlib
import itertools
from typing import Any, Iterable, List, Optional, Sequence

import gdb  # type: ignore

from stopline_gdb.expressions.accessors import expand, refusal
from stopline_gdb.expressions.evaluation import evaluate
from stopline_gdb.expressions.shapes import Dimension, Shape
from stopline_gdb.expressions.slices import address_of

_RANKS = (4, 3, 2, 1)


def _element(name: str, subscripts: Sequence[int]) -> Any:
    call = f"{name}({', '.join(map(str, subscripts))})"
    if expand(call) == call:
        raise ValueError(f"{call} would call a function.")
    return evaluate(call)


def _measured(name: str, rank: int, storages: List[range]) -> Optional[Shape]:
    """Subscripts of 1 are valid whether they count from 0 or from 1."""
    sample = _element(name, [1] * rank)
    address, kind = address_of(sample), sample.type.strip_typedefs().unqualified()
    storage = next((one for one in storages if address in one), None)
    strides = [address_of(_element(name, [1 + (other == axis) for other in range(rank)])) - address
               for axis in range(rank)]
    if storage is None or min(strides) != kind.sizeof or len(set(strides)) != rank:
        return None
    dimensions, probes = [], []
    for stride in strides:
        span = min((other for other in strides if other > stride), default=len(storage))
        if span % stride != 0:
            return None
        lower = 1 - (address - storage.start) % span // stride
        upper = lower + span // stride - 1
        dimensions.append(Dimension(lower, upper, stride))
        probes.append((lower, (lower + upper) // 2, upper))
    shape = Shape(name, storage.start, kind, dimensions)
    is_linear = all(address_of(_element(name, one)) == address_of(shape.element(list(one)))
                    for one in itertools.product(*probes))
    return shape if is_linear else None


def grid_shape(name: str, storages: Iterable[range]) -> Optional[Shape]:
    """`storages` are the addresses of the object's arrays. None unless the operator maps onto all of one."""
    known = list(storages)
    for rank in _RANKS if known else ():
        with contextlib.suppress(gdb.error, ValueError):
            return _measured(name, rank, known)
    return None


def has_own_brackets(name: str) -> bool:
    element = f"{name}[0]"
    return expand(element) != element or bool(refusal(element))
