"""Polymorphic objects and inherited components of gfortran, which gdb does not know."""
import contextlib
import itertools
import math
import re
from typing import Any, Iterator, List, Optional, Tuple

import gdb  # type: ignore

from stopline_gdb.expressions.dummy_bounds import is_plain, lower_bounds
from stopline_gdb.expressions.extension import holds_array, is_container, is_parent, parents_with
from stopline_gdb.expressions.scopes import RESERVED
from stopline_gdb.expressions.shapes import (DIMENSION, DIMENSIONS_OFFSET, REFERENCES, Dimension, Shape, element_type,
                                             value_at)
from stopline_gdb.expressions.strings import (Unallocated, declared_lower_bounds, is_deferred, is_string_array,
                                              length_component, string_type, text_of)
from stopline_gdb.source.statements import masked

_MOST_COPIED = 20000  # elements
_TYPE_WORD = re.compile(r"character|(?:complex|integer|logical|real)(?:_\d+)?")


def followed(value: Any) -> Any:
    while value.type.strip_typedefs().code in (gdb.TYPE_CODE_PTR, *REFERENCES):
        value = value.referenced_value()
    return value


def components(value: Any) -> Iterator[Tuple[str, Any]]:
    """The inherited ones come first. A string of deferred length is its text, or else a note."""
    kind = value.type.strip_typedefs()
    lengths = {field.name: length_component(kind, field.name) for field in kind.fields()}
    for field in kind.fields():
        if is_parent(field):
            yield from components(value[field])
        elif lengths[field.name] is not None:
            try:
                length = [] if is_string_array(field.type) else [value[lengths[field.name]]]
                yield field.name, text_of(value[field], *length)
            except Unallocated:
                yield field.name, "<not allocated>"
        elif field.name not in lengths.values():
            yield field.name, value[field]


def _first_address(value: Any) -> Optional[int]:
    """Asked for the address of an array or a string that is not in memory, gdb would call malloc in the program."""
    while value.type.strip_typedefs().code == gdb.TYPE_CODE_ARRAY and value.type.sizeof > 0:
        value = value[value.type.strip_typedefs().range()[0]]
    is_sequence = value.type.strip_typedefs().code in (gdb.TYPE_CODE_ARRAY, gdb.TYPE_CODE_STRING)
    return None if is_sequence or value.address is None else int(value.address)


def elements(array: Any) -> Iterator[Any]:
    """In the order of their subscripts, with the first one fastest."""
    low, high = array.type.strip_typedefs().range()
    # With a negative stride, gdb counts down from the lowest address instead of the highest.
    first, last = (_first_address(array[low]), _first_address(array[high])) if high > low else (None, None)
    shift = max(first - last, 0) if first is not None and last is not None else 0
    for index in range(low, high + 1):
        element = array[index]
        element = value_at(int(element.address) + shift, element.type) if shift else element
        yield from elements(element) if element.type.strip_typedefs().code == gdb.TYPE_CODE_ARRAY else [element]


def ranges(kind: Any) -> List[Tuple[int, int]]:
    """The bounds of an array. The last dimension comes first."""
    kind = kind.strip_typedefs()
    return [kind.range(), *ranges(kind.target())] if kind.code == gdb.TYPE_CODE_ARRAY else []


def _types_of_table(table: Any) -> Iterator[Any]:
    """A long type name is only a hash in the table's name, but its default value and its copy procedure tell it."""
    named = re.search(r"<(?:__(\w+)_MOD_)?__vtab_(\w+)", str(table))
    if named is None:
        return
    module, name = named.groups()
    intrinsic = re.fullmatch(r"(INTEGER|REAL|COMPLEX|LOGICAL)_(\d+)_", name)
    if intrinsic:
        yield gdb.parse_and_eval(f"({intrinsic[1].lower()}(kind={intrinsic[2]})) 0").type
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
        self._container, self._place = container, container.address
        self.is_array = holds_array(container.type)
        if self.is_array and self._place is None:
            raise ValueError("The polymorphic array is optimised out here.")
        self._data, self._table = container["_data"], container["_vptr"]
        self.declared_type = element_type(self._data.type)

    def _descriptor(self, offset: int, size: int) -> bytes:
        return bytes(gdb.selected_inferior().read_memory(int(self._place) + offset, size))

    def address(self) -> int:
        return int.from_bytes(self._descriptor(0, 8), "little") if self.is_array else int(self._data)

    def type_identity(self) -> int:
        return int(self._table)

    def _element_bytes(self) -> int:
        """Only an unlimited object can hold strings, and has their length."""
        is_unlimited = any(field.name == "_len" for field in self._container.type.strip_typedefs().fields())
        return int(self._container["_len"]) if is_unlimited and self._holds_strings() else int(self._table["_size"])

    def _holds_strings(self) -> bool:
        return "__vtab_CHARACTER_1_" in str(self._table)

    def dynamic_type(self) -> Any:
        """The declared type stands in for one without debug information."""
        if self._holds_strings():
            return string_type(self._element_bytes())
        with contextlib.suppress(gdb.error):
            for kind in _types_of_table(self._table):
                if kind.sizeof == int(self._table["_size"]):
                    return kind
        return self.declared_type

    def shape(self) -> Shape:
        dimensions: List[Dimension] = []
        kind = self._data.type
        while kind.code == gdb.TYPE_CODE_ARRAY:
            offset = DIMENSIONS_OFFSET + len(dimensions) * DIMENSION.size
            stride, lower, upper = DIMENSION.unpack(self._descriptor(offset, DIMENSION.size))
            dimensions.append(Dimension(lower, upper, stride * self._element_bytes()))
            kind = kind.target()
        declared = lower_bounds(int(self._place), len(dimensions)) if is_plain(self._container.type) else None
        for number, first in enumerate(declared or ()):
            lower, upper, stride = dimensions[number]
            dimensions[number] = Dimension(first, first + upper - lower, stride)
        return Shape("the array", self.address(), self.dynamic_type(), dimensions)

    def value(self) -> Any:
        if self.address() == 0:
            raise ValueError("The polymorphic object is not allocated or associated.")
        return self.shape().whole(False) if self.is_array else value_at(self.address(), self.dynamic_type())

    def parts(self) -> Iterator[Tuple[str, Any]]:
        """Its elements, or its own and inherited components."""
        if self.address() == 0:
            return
        if self.is_array:
            yield from self._elements()
            return
        value = self.value()
        if value.type.code == gdb.TYPE_CODE_STRUCT:
            yield from components(value)
        else:
            yield "<value>", value

    def _elements(self) -> Iterator[Tuple[str, Any]]:
        shape = self.shape()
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


def array_shape(container: Any) -> Shape:
    found = Polymorphic(container)
    if found.address() == 0:
        raise ValueError("The polymorphic object is not allocated or associated.")
    return found.shape()


def element_of(container: Any, *subscripts: Any) -> Any:
    """$_stopline_element(CONTAINER, SUBSCRIPTS). Unlike the whole array, it is never a copy."""
    numbers = [followed(one) for one in subscripts]
    if any(one.type.strip_typedefs().code != gdb.TYPE_CODE_INT for one in numbers):
        raise ValueError("A subscript must be an integer.")
    return array_shape(followed(container)).element(list(map(int, numbers)))


def each(array: Any, path: Any) -> Any:
    """$_stopline_each(ARRAY, PATH): a copy of one component of all elements. The path includes its parents."""
    names, array = str(path).strip("'").split("%"), followed(array)
    kind = element_type(array.type)
    for name in names:
        kind = kind[name].type
    bounds = ranges(array.type)
    if kind.dynamic or kind.code == gdb.TYPE_CODE_PTR or is_container(kind):
        raise ValueError(f"Fortran has no array of the allocatable or pointer component {names[-1]}. Name one element.")
    if math.prod(high - low + 1 for low, high in bounds) > _MOST_COPIED:
        raise ValueError("The array is too large to be shown here. Name an element, or use `array`.")
    data, as_bytes = bytearray(), gdb.parse_and_eval("(integer(kind=1)) 0").type.array(kind.sizeof - 1)
    for part in elements(array):
        for name in names:
            part = part[name]
        data += (gdb.selected_inferior().read_memory(part.address, kind.sizeof).tobytes() if part.address is not None
                 else bytes(int(one) % 256 for one in elements(part.cast(as_bytes))))
    for low, high in reversed(bounds):
        kind = kind.array(1, high - low + 1)
    return gdb.Value(bytes(data), kind)


def component_of(whole: Any, name: Any) -> Any:
    """$_stopline_component(OBJECT, NAME)."""
    return followed(whole)[str(name).strip("'")]


def _selected(designator: str, name: str) -> str:
    """gdb's parser takes names such as size and rank for its own words, even after a percent sign."""
    is_word = name in RESERVED or _TYPE_WORD.fullmatch(name)
    return f"$_stopline_component({designator}, '{name}')" if is_word else f"{designator}%{name}"


def _owner(designator: str, component: str) -> Tuple[str, Any]:
    """The designator and its type, past the container of a polymorphic object."""
    value = followed(gdb.parse_and_eval(designator))
    kind = value.type.strip_typedefs()
    if not is_container(kind):
        return designator, kind
    found = Polymorphic(value)
    if not found.is_array and parents_with(found.declared_type, component) is not None:
        return f"{designator}%_data", found.declared_type
    return f"$_stopline_dynamic({designator})", found.value().type


def subscripted_text(designator: str, subscripts: str) -> str:
    """Spells the designator with its subscripts so that gdb finds them. gdb would crash without a subscript."""
    kind = followed(gdb.parse_and_eval(designator)).type
    if is_container(kind) and holds_array(kind) and subscripts.strip() and ":" not in masked(subscripts):
        return f"$_stopline_element({designator}, {subscripts})"
    designator, kind = _owner(designator, "")
    if not subscripts.strip() and kind.code in (gdb.TYPE_CODE_ARRAY, gdb.TYPE_CODE_STRING):
        raise ValueError("An array or a string needs a subscript or a range in its parentheses.")
    return f"{designator}({subscripts})"


def component_text(designator: str, component: str, is_inquiry: bool) -> str:
    """Spells a component so that gdb finds it. `is_inquiry` keeps the pointer of a string of deferred length."""
    designator, kind = _owner(designator, component)
    record, parents = element_type(kind), parents_with(element_type(kind), component)
    if parents is None:
        return _selected(designator, component)
    if kind.code == gdb.TYPE_CODE_ARRAY:
        return f"$_stopline_each({designator}, '{'%'.join([*parents, component])}')"
    for parent in parents:
        designator, record = _selected(designator, parent), record[parent].type
    length = None if is_inquiry else length_component(record, component)
    whole = _selected(designator, component)
    if is_string_array(record[component].type):
        return whole if is_inquiry else f"$_stopline_text({whole})"
    return f"$_stopline_text({whole}, {designator}%{length})" if length else whole


def variable_text(name: str) -> str:
    """Respells a variable that is a string of deferred length, or an array of them."""
    symbol = gdb.lookup_symbol(name.lower())[0]
    if symbol is not None and is_string_array(symbol.type):
        return f"$_stopline_text({', '.join([name, *declared_lower_bounds(symbol)])})"
    return f"$_stopline_text({name})" if symbol is not None and is_deferred(symbol.type) else name


def inquiry_text(function: str, arguments: str) -> str:
    """Respells a call such as size(x) or allocated(x), whose first argument may be polymorphic or a string."""
    parts = re.fullmatch(r"(.*?)\s*(,\s*\w+\s*)?", arguments)
    assert parts is not None
    with contextlib.suppress(gdb.error):
        value = gdb.parse_and_eval(parts[1])
        if is_string_array(value.type) and function.lower() in ("allocated", "associated"):
            return f"$_stopline_has_texts({parts[1]})"
        if is_string_array(value.type):
            texts = f"$_stopline_text({parts[1]})" if "%" in parts[1] else variable_text(parts[1])
            return f"{function}({texts}{parts[2] or ''})"
        if is_deferred(value.type) and function.lower() == "allocated":
            return f"associated({parts[1]})"
        value = followed(value)
        if is_container(value.type.strip_typedefs()):
            is_array = Polymorphic(value).is_array
            if is_array and is_plain(value.type) and function.lower() in ("lbound", "ubound"):
                return f"{function}($_stopline_dynamic({parts[1]}){parts[2] or ''})"
            is_scalar_test = function.lower() == "allocated" and not is_array
            return f"{'associated' if is_scalar_test else function}({parts[1]}%_data{parts[2] or ''})"
    return f"{function}({arguments})"


class ObjectPrinter:
    """For the variable object of a polymorphic object, or of a structure with strings of deferred length.

    gdb keeps the names of its children, so a key before each shows a change of type.
    """

    def __init__(self, container: Any) -> None:
        self._container = container

    def display_hint(self) -> str:
        return "object"

    def children(self) -> Iterator[Tuple[str, Any]]:
        with contextlib.suppress(gdb.error, ValueError):  # it is not set yet
            whole = followed(self._container)
            found = Polymorphic(whole) if is_container(whole.type) else None
            for name, part in found.parts() if found else components(whole):
                yield f"_type_{name}", found.type_identity() if found else 0
                yield name, part
