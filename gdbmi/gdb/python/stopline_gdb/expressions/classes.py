"""Polymorphic objects and inherited components of gfortran, which gdb does not know."""
import contextlib
import itertools
import re
import struct
from typing import Any, Iterator, List, Tuple

import gdb  # type: ignore

from stopline_gdb.expressions.extension import is_container, is_parent, parents_with
from stopline_gdb.expressions.shapes import REFERENCES, Dimension, Shape, element_type, value_at

_DIMENSIONS_OFFSET = 40  # in a descriptor
_DIMENSION = struct.Struct("3q")  # stride in elements, lower bound, upper bound


def followed(value: Any) -> Any:
    while value.type.strip_typedefs().code in (gdb.TYPE_CODE_PTR, *REFERENCES):
        value = value.referenced_value()
    return value


def _components(value: Any) -> Iterator[Tuple[str, Any]]:
    for field in value.type.strip_typedefs().fields():
        if is_parent(field):
            yield from _components(value[field])
        else:
            yield field.name, value[field]


def _types_of_table(table: Any) -> Iterator[Any]:
    """A long type name is only a hash in the table's name, but its default value and its copy procedure tell it."""
    named = re.search(r"<(?:__(\w+)_MOD_)?__vtab_(\w+)", str(table))
    if named is None:
        return
    module, name = named.groups()
    default = gdb.lookup_global_symbol(f"{module}::__def_init_{name}") if module else None
    if default is not None:
        yield default.type
    with contextlib.suppress(RuntimeError):  # it has no debug information
        block = gdb.block_for_pc(int(table["_copy"]))
        while block is not None and block.function is None:
            block = block.superblock
        if block is not None and block.function.name.endswith(f"__copy_{name}"):
            yield from (element_type(one.type) for one in block if one.name == "src")


class Polymorphic:
    def __init__(self, container: Any) -> None:
        self._data, self._table = container["_data"], container["_vptr"]
        self._place = container.address
        self.is_array = self._data.type.code == gdb.TYPE_CODE_ARRAY
        self.declared_type = element_type(self._data.type)

    def _descriptor(self, offset: int, size: int) -> bytes:
        if self._place is None:
            raise ValueError("The polymorphic array is optimised out here.")
        return bytes(gdb.selected_inferior().read_memory(int(self._place) + offset, size))

    def address(self) -> int:
        return int.from_bytes(self._descriptor(0, 8), "little") if self.is_array else int(self._data)

    def type_identity(self) -> int:
        return int(self._table)

    def _dynamic_type(self) -> Any:
        """The declared type stands in for one without debug information."""
        with contextlib.suppress(gdb.error):
            for kind in _types_of_table(self._table):
                if kind.sizeof == int(self._table["_size"]):
                    return kind
        return self.declared_type

    def _shape(self) -> Shape:
        dimensions: List[Dimension] = []
        kind = self._data.type
        while kind.code == gdb.TYPE_CODE_ARRAY:
            offset = _DIMENSIONS_OFFSET + len(dimensions) * _DIMENSION.size
            stride, lower, upper = _DIMENSION.unpack(self._descriptor(offset, _DIMENSION.size))
            dimensions.append(Dimension(lower, upper, stride * int(self._table["_size"])))
            kind = kind.target()
        return Shape("the array", self.address(), self._dynamic_type(), dimensions)

    def value(self) -> Any:
        if self.address() == 0:
            raise ValueError("The polymorphic object is not allocated or associated.")
        return self._shape().whole(False) if self.is_array else value_at(self.address(), self._dynamic_type())

    def parts(self) -> Iterator[Tuple[str, Any]]:
        """Its elements, or its own and inherited components."""
        if self.address() == 0:
            return
        if self.is_array:
            yield from self._elements()
            return
        value = self.value()
        if value.type.code == gdb.TYPE_CODE_STRUCT:
            yield from _components(value)
        else:
            yield "<value>", value

    def _elements(self) -> Iterator[Tuple[str, Any]]:
        shape = self._shape()
        for position in itertools.count():
            subscripts = []
            for lower, upper, _ in shape.dimensions:
                assert upper is not None
                if upper < lower:
                    return
                position, index = divmod(position, upper - lower + 1)
                subscripts.append(lower + index)
            if position > 0:
                return
            yield f"({','.join(map(str, subscripts))})", shape.element(subscripts)


def dynamic(container: Any) -> Any:
    """$_stopline_dynamic(CONTAINER): the object or array with its dynamic type."""
    return Polymorphic(followed(container)).value()


def owner_text(designator: str, component: str) -> str:
    """Respells a designator so that gdb finds a component in it, or without one, an element."""
    value = followed(gdb.parse_and_eval(designator))
    kind = value.type.strip_typedefs()
    if is_container(kind):
        found = Polymorphic(value)
        if not found.is_array and parents_with(found.declared_type, component) is not None:
            designator, kind = f"{designator}%_data", found.declared_type
        else:
            designator, kind = f"$_stopline_dynamic({designator})", found.value().type
    return "%".join([designator, *(parents_with(element_type(kind), component) or [])])


def inquiry_text(function: str, arguments: str) -> str:
    """Respells a call such as size(x) or allocated(x), whose first argument may be polymorphic."""
    parts = re.fullmatch(r"(.*?)\s*(,\s*\w+\s*)?", arguments)
    assert parts is not None
    with contextlib.suppress(gdb.error):
        value = followed(gdb.parse_and_eval(parts[1]))
        if is_container(value.type.strip_typedefs()):
            is_scalar_test = function.lower() == "allocated" and not Polymorphic(value).is_array
            return f"{'associated' if is_scalar_test else function}({parts[1]}%_data{parts[2] or ''})"
    return f"{function}({arguments})"


class ObjectPrinter:
    """For a variable object. gdb keeps the names of its children, so a key before each shows a change of type."""

    def __init__(self, container: Any) -> None:
        self._container = container

    def display_hint(self) -> str:
        return "object"

    def children(self) -> Iterator[Tuple[str, Any]]:
        with contextlib.suppress(gdb.error, ValueError):  # it is not set yet
            found = Polymorphic(followed(self._container))
            for name, part in found.parts():
                yield f"_type_{name}", found.type_identity()
                yield name, part
