"""The variables of a frame in optimised code and in OpenMP regions, above all in Fortran.

gdb loses those that depend on a register at the start of the call. It can also take wrong array bounds, or abort.
"""
import contextlib
import re
from typing import Any, Dict, Iterator, List, Optional, Tuple

import gdb  # type: ignore

from stopline_gdb.expressions.reader import Reader
from stopline_gdb.expressions.shapes import REFERENCES, ArrayVariable, element_type, value_at
from stopline_gdb.frames.activations import Activation, depends_on_entry, load
from stopline_gdb.frames.dwarf import Description, frame_at
from stopline_gdb.frames.language import in_fortran
from stopline_gdb.frames.procedures import argument_in_caller, block_of
from stopline_gdb.frames.statement_order import derived_counters
from stopline_gdb.frames.terms import Lost
from stopline_gdb.frames.viewpoint import Viewpoint, function_block, is_optimised


def _needs_help(block: Any) -> bool:
    function = function_block(block)
    if function is None:
        return False
    symtab = function.function.symtab
    return (symtab.producer or "").startswith("GNU") and (is_optimised(symtab) or "._omp_fn." in function.function.name)


def _is_of_flang(address: int) -> bool:
    symtab = gdb.find_pc_line(address).symtab
    return symtab is not None and "flang" in (symtab.producer or "")


def _is_passed_by_reference(variable: Description) -> bool:
    return bool(variable["location"]["address"]["kind"] == "entry")


def _is_local(symbol: Any) -> bool:
    return bool(symbol.needs_frame or symbol.is_argument or symbol.addr_class == gdb.SYMBOL_LOC_OPTIMIZED_OUT)


def _may_be_counter(symbol: Any) -> bool:
    return bool(symbol is not None and not symbol.is_constant and not symbol.is_argument
                and symbol.type.strip_typedefs().code == gdb.TYPE_CODE_INT)


def _identity(value: Any) -> str:
    return str((value if value.address is None else value.address).format_string(raw=True, deref_refs=False))


def may_be_misread(address: int, names: List[str]) -> bool:
    """As may_recover(), for Locals.misread()."""
    found = frame_at(address) if _needs_help(gdb.block_for_pc(address)) else None
    return found is not None and any(one["name"] in (*names, "this") and depends_on_entry(one)
                                     for one in found["variables"])


def may_recover(address: int, names: List[str]) -> bool:
    """One of the names may need this module at a breakpoint."""
    block = gdb.block_for_pc(address)
    found = frame_at(address) if _needs_help(block) or _is_of_flang(address) else None
    if found is None:
        return False
    plain = {one["name"] for one in found["variables"] if not one["array"] and not depends_on_entry(one)}
    view = Viewpoint.of_address(address)
    if view is not None and view.fortran and any(
            _may_be_counter(gdb.lookup_symbol(name, block)[0]) for name in plain & set(names)):
        plain -= set(derived_counters(view))
    symbols = (gdb.lookup_symbol(name, block)[0] for name in names if name not in plain)
    return any(symbol is not None and _is_local(symbol) for symbol in symbols)


class Locals:
    """Those of the selected frame, at one moment."""

    def __init__(self, reader: Reader) -> None:
        self._reader = reader
        self._frame = gdb.selected_frame()
        self._block = block_of(self._frame)
        self._call = Activation(self._frame)

    @property
    def replaces_gdb(self) -> bool:
        return _needs_help(self._block) and bool(self._call.description["symbol"])

    def _shared(self) -> Iterator[Tuple[Activation, Description]]:
        """The arguments and arrays of the procedures around an OpenMP region. A scalar may be private."""
        host = self._call.host() if self._call.depth == 0 else None
        while host is not None:
            yield from ((host, one) for one in host.description["variables"]
                        if one["depth"] == host.depth and (one["argument"] or one["array"]))
            host = host.host()

    def names(self) -> List[Tuple[str, bool]]:
        """Each with whether it is an argument. Those come first, and named constants last."""
        symbols = self._symbols()
        found = {name: bool(symbol.is_argument) for name, symbol in symbols.items()}
        for _, entry in reversed(list(self._shared())):
            found.setdefault(entry["name"], entry["argument"])
        written = (one for one in found.items() if re.fullmatch(r"[A-Za-z]\w*", one[0]))
        return sorted(written, key=lambda one: (not one[1], one[0] in symbols and symbols[one[0]].is_constant))

    def has_early_constant(self) -> bool:
        """gdb would list a named constant before a variable."""
        constants = [bool(symbol.is_constant) for symbol in self._symbols().values() if not symbol.is_argument]
        return constants != sorted(constants)

    def _symbols(self) -> Dict[str, Any]:
        """The frame's own names, in the order of gdb."""
        found: Dict[str, Any] = {}
        block = self._block
        while block is not None and not block.is_static:
            for symbol in block:
                if symbol.is_variable or symbol.is_constant or _is_local(symbol):
                    found.setdefault(symbol.name, symbol)
            block = None if block.function else block.superblock
        return found

    def _find(self, name: str) -> Iterator[Tuple[Activation, Description, Any]]:
        """The variable in this call, or else in those around its region."""
        symbol = gdb.lookup_symbol(name, self._block)[0] if self._block is not None else None
        is_array = symbol is not None and symbol.type.strip_typedefs().code == gdb.TYPE_CODE_ARRAY
        if (symbol is not None and not _is_local(symbol)) or not (is_array or _needs_help(self._block)):
            return
        own = [one for one in self._call.description["variables"]
               if one["depth"] == self._call.depth and one["name"] == name]
        if not own and symbol is not None:  # of a host into which the procedure is inlined
            own = list(filter(None, [self._call.variable(symbol)]))
        if own and symbol is not None:
            yield self._call, own[0], symbol
            return
        for host, entry in self._shared():
            shared = gdb.lookup_symbol(name, gdb.block_for_pc(host.code))[0] if entry["name"] == name else None
            if shared is not None and (symbol is None or symbol.line == shared.line):
                yield host, entry, shared

    def array(self, name: str) -> Optional[ArrayVariable]:
        for owner, entry, symbol in self._find(name):
            is_known = entry["array"] and element_type(symbol.type).sizeof > 0
            return ArrayVariable(self._reader, owner, entry, symbol.type, self.replaces_gdb) if is_known else None
        return None

    def lacks_array(self) -> bool:
        """gdb cannot find one of the arguments that are arrays."""
        arrays = (self.array(name) for name, is_argument in self.names() if is_argument)
        return _is_of_flang(self._call.code) and any(one is not None and one.is_lost() for one in arrays)

    def replaced_array(self, name: str) -> Optional[ArrayVariable]:
        """One that must not be left to gdb. gdb 13 gets a negative stride wrong in any code, and takes the first
        elements of an array of assumed rank for its descriptor."""
        found = self.array(name)
        with contextlib.suppress(ValueError):
            if found is not None and (self.replaces_gdb or found.is_lost()
                                      or any(one.stride < 0 for one in found.shape().dimensions)
                                      or found.has_assumed_rank()):
                return found
        return None

    def scalar(self, name: str) -> Any:
        """The value of a variable that gdb cannot find, or else None."""
        for owner, entry, symbol in self._find(name) if self.replaces_gdb else ():
            # In Fortran, gdb shows a reference as its address.
            is_reference = in_fortran() and symbol.type.strip_typedefs().code in REFERENCES
            if entry["array"] or (owner is self._call and not is_reference and not depends_on_entry(entry)):
                return self._counter(symbol) if in_fortran() else self.misread(name)
            with contextlib.suppress(Lost):
                place, kind = owner.storage(entry["location"]), symbol.type
                value = value_at(place.address, kind) if place.address else gdb.Value(load(place, kind.sizeof), kind)
                return value.referenced_value() if kind.strip_typedefs().code in REFERENCES else value
            # Only an argument that is passed by reference is the same as the actual one.
            if entry["argument"] and in_fortran() and _is_passed_by_reference(entry):
                with contextlib.suppress(Lost), argument_in_caller(owner, name, False) as argument:
                    value = self._reader.evaluate(argument)
                    return value if value.address is not None and value.type.sizeof == symbol.type.sizeof else None
        return self.misread(name)

    def _counter(self, symbol: Any) -> Any:
        """The value of a DO loop's counter for which gdb has none or a wrong one, or else None."""
        view = Viewpoint.of_frame() if _may_be_counter(symbol) else None
        with contextlib.suppress(Lost, gdb.error):
            true = self._call.number(derived_counters(view).get(symbol.name) if view is not None else None)
            shown = symbol.value(self._frame)
            if shown.is_optimized_out or int(shown) != true:
                return gdb.Value(true).cast(symbol.type)
        return None

    def misread(self, name: str) -> Any:
        """The value of a variable for which gdb has a wrong one, or else None. See Activation.read()."""
        symbol = gdb.lookup_symbol(name, self._block)[0] if self._block is not None else None
        if symbol is None or not symbol.needs_frame or symbol.type.dynamic or not _needs_help(self._block):
            return None
        variable = self._call.variable(symbol)
        if variable is None or not depends_on_entry(variable):
            return None
        with contextlib.suppress(gdb.error):
            true, shown = self._call.read(symbol), symbol.value(self._frame)
            if _identity(shown) not in (_identity(true), "<optimized out>"):
                return true
        return None

    def value(self, name: str, for_section: bool = False) -> Any:
        """Of any variable in scope."""
        array = self.replaced_array(name) if in_fortran() else None
        value = self.scalar(name) if array is None else array.value(for_section)
        if value is None and self.replaces_gdb and self._call.is_region and not any(self._find(name)):
            symbol = gdb.lookup_symbol(name, self._block)[0]
            if symbol is not None and symbol.type.dynamic and _is_local(symbol) and is_optimised(symbol.symtab):
                raise ValueError(f"{name} is optimised out here.")  # gdb can abort without the frame of its host
        return self._frame.read_var(name, self._block) if value is None else value

    def row(self, name: str, argument: bool) -> Dict[str, Any]:
        """For the list of variables. One that cannot be read has the reason as its value."""
        kind, composite = "", False
        try:
            array = self.array(name)
            kind = array.type_text() if array is not None else str(gdb.lookup_symbol(name, self._block)[0].type)
            value = self.value(name)
            if value.type.strip_typedefs().code in REFERENCES and not value.is_optimized_out:
                value = value.referenced_value()
            composite = value.type.strip_typedefs().code in (gdb.TYPE_CODE_ARRAY, gdb.TYPE_CODE_STRUCT)
            kind = str(value.type)
            text = str(value)
        except Lost:
            text = "<optimized out>"
        except KeyboardInterrupt:  # of machine/deadline.py
            text = "<not read within the time limit>"
        except (RuntimeError, ValueError, OverflowError, AttributeError) as error:  # gdb.error is a RuntimeError
            text = "<" + re.split(r"\.\s|\.$|\n", str(error))[0] + ">"
        return {"name": name, "type": kind, "value": text, "argument": argument, "composite": composite}
