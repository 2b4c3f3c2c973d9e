"""Evaluates locations in a frame. Unlike gdb, it finds the arguments of an OpenMP region at its start, and the
array bounds that belong to the procedure around it."""
import contextlib
import re
from typing import Any, Dict, Iterator, List, NamedTuple, Optional

import gdb  # type: ignore

from stopline_gdb.frames.dwarf import Description, code_of, frame_at
from stopline_gdb.frames.terms import Lost, Term, interpret, parts_of, variable_in
from stopline_gdb.machine.processor import DWARF_ARGUMENTS, DWARF_REGISTERS

_WORD = 1 << 64
_IN_PIECES = -1 << 62  # stands for the address of an object that has none
_MOST_FRAMES = 64


class Storage(NamedTuple):
    address: Optional[int]
    pieces: List[Optional[int]] = []  # the bytes of an object that is not in memory; None where one is lost


def load(place: Storage, size: int, offset: int = 0) -> bytes:
    if place.address is not None:
        try:
            return bytes(gdb.selected_inferior().read_memory((place.address + offset) % _WORD, size))
        except gdb.MemoryError as error:
            raise Lost() from error
    known = bytes(byte for byte in place.pieces[offset:offset + size] if byte is not None)
    if len(known) != size:
        raise Lost()
    return known


def depends_on_entry(variable: Description) -> bool:
    terms = [variable["location"]["address"], *(term for _, _, term in variable["location"]["pieces"])]
    return any(part["kind"] == "entry" for term in terms for part in parts_of(term))


@contextlib.contextmanager
def _visiting(thread: Any) -> Iterator[None]:
    own, selected = gdb.selected_thread(), gdb.selected_frame()
    try:
        if thread.num != own.num:
            thread.switch()
        yield
    finally:
        if thread.num != own.num:
            own.switch()
        selected.select()


class Activation:
    """One call of a function, with the calls that are inlined into it. It belongs to the selected thread."""

    def __init__(self, frame: Any) -> None:
        self._thread, self._given = gdb.selected_thread(), frame
        self.depth = 0  # of the given frame among the inlined calls
        self.code = code_of(frame)
        while frame.type() == gdb.INLINE_FRAME:
            frame, self.depth = frame.older(), self.depth + 1
        self._frame = frame
        self._is_real = frame.type() == gdb.NORMAL_FRAME
        self._registers: Dict[int, int] = {}
        self._older: List[Optional[Activation]] = []
        self._host: List[Optional[Activation]] = []
        stack = re.search(r"stack=(0x\w+)", str(frame))
        self._cfa = int(stack[1], 16) if stack else None
        self.known: Dict[int, int] = {}  # values of variables that were found in other ways

    @property
    def description(self) -> Description:
        found = frame_at(self.code) if self._is_real else None
        return found or {"symbol": "", "entry": 0, "variables": [], "call": None}

    @property
    def is_region(self) -> bool:
        return "._omp_fn." in self.description["symbol"]

    @contextlib.contextmanager
    def visited(self) -> Iterator[Any]:
        """Gives the frame, and selects its thread for a while."""
        with _visiting(self._thread):
            yield self._given

    def _register(self, number: int) -> int:
        if number not in self._registers:
            if number >= len(DWARF_REGISTERS):
                raise Lost()
            try:
                with self.visited():
                    self._registers[number] = int(self._frame.read_register(DWARF_REGISTERS[number]))
            except gdb.error as error:
                raise Lost() from error
        return self._registers[number]

    def _caller(self) -> Optional["Activation"]:
        if not self._older:
            self._older.append(None)
            with contextlib.suppress(gdb.error), self.visited():  # the stack can be damaged
                older = self._frame.older()
                self._older[0] = Activation(older) if older is not None else None
        return self._older[0]

    def _outwards(self) -> Iterator["Activation"]:
        one: Optional[Activation] = self
        for _ in range(_MOST_FRAMES):
            if one is not None:
                yield one
                one = one._caller()

    def _argument(self, register: int) -> int:
        """Of the call that is under way."""
        for location, value in self.description["call"]["arguments"] if self.description["call"] else ():
            if [(term["kind"], term["bits"]) for _, _, term in location["pieces"]] == [("register", register)]:
                return self.number(value)
        raise Lost()

    def _runs(self, region: "Activation") -> bool:
        call = self.description["call"]
        if call is None:  # without optimisation, calls are not described
            return bool(self.description["symbol"] == region.description["symbol"].split("._omp_fn.")[0])
        with contextlib.suppress(Lost):
            return bool((call["symbol"] or "").startswith("GOMP_parallel")
                        and self._argument(DWARF_ARGUMENTS[0]) == region.description["entry"])
        return False

    def _host_in(self, thread: Any) -> Optional["Activation"]:
        with _visiting(thread):
            start = self if thread.num == self._thread.num else Activation(gdb.newest_frame())
            return next((one for one in start._outwards() if one._runs(self)), None)

    def host(self) -> Optional["Activation"]:
        """The call that has started this OpenMP region. A worker finds it in another thread."""
        if not self._host:
            hosts = [self._host_in(self._thread) if self.is_region else None]
            with contextlib.suppress(gdb.error):  # the other threads are running
                if self.is_region and hosts == [None]:
                    hosts = list(filter(None, map(self._host_in, gdb.selected_inferior().threads())))
            self._host.append(hosts[0] if len(hosts) == 1 else None)
        return self._host[0]

    def _entry_value(self, register: int) -> int:
        if self.is_region:
            host = self.host()
            if host is None or register != DWARF_ARGUMENTS[0]:
                raise Lost()
            return host._argument(DWARF_ARGUMENTS[1])
        caller = self._caller()
        call = caller.description["call"] if caller is not None else None
        # The function that it has called may have jumped here with other arguments.
        if caller is None or not call or (call["symbol"] != self.description["symbol"] if call["symbol"]
                                          else caller.number(call["target"]) != self.description["entry"]):
            raise Lost()
        return caller._argument(register)

    def _variable_value(self, identity: int) -> int:
        if identity in self.known:
            return self.known[identity]
        variable = next((one for one in self.description["variables"] if one["id"] == identity), None)
        if variable is None:
            host = self.host()
            if host is None:
                raise Lost()
            return host._variable_value(identity)
        return int.from_bytes(load(self.storage(variable["location"]), variable["bytes"] or 8), "little", signed=True)

    def _read(self, term: Term, whole: Optional[Storage]) -> int:
        kind, operands, variable = term["kind"], term["operands"], variable_in(term)
        if kind == "register":
            return self._register(term["bits"])
        if kind == "load":
            address = self.number(operands[0], whole)
            if whole is not None and 0 <= address - _IN_PIECES < len(whole.pieces):
                return int.from_bytes(load(whole, term["bytes"], address - _IN_PIECES), "little")
            return int.from_bytes(load(Storage(address), term["bytes"]), "little")
        if kind == "entry" and operands[0]["kind"] == "register":
            return self._entry_value(operands[0]["bits"])
        if variable is not None:
            return self._variable_value(variable)
        if (kind, term["text"]) == ("input", "frame") and self._cfa is not None:
            return self._cfa
        if (kind, term["text"]) == ("input", "object") and whole is not None:
            return _IN_PIECES if whole.address is None else whole.address
        raise Lost()

    def number(self, term: Optional[Term], whole: Optional[Storage] = None) -> int:
        """`whole` is the object whose type has the term."""
        if term is None:
            raise Lost()
        return interpret(term, lambda part: self._read(part, whole))

    def variable(self, symbol: Any) -> Optional[Description]:
        """Of the given frame, or of a function into which it is inlined."""
        return next((one for one in self.description["variables"]
                     if (one["name"], one["line"]) == (symbol.name, symbol.line) and one["depth"] <= self.depth), None)

    def read(self, symbol: Any) -> Any:
        """For an entry value, gdb 13 takes the frame around an inlined call for the caller, and reads its registers."""
        variable = self.variable(symbol)
        if variable is not None and depends_on_entry(variable) and not symbol.type.dynamic:
            with contextlib.suppress(Lost):
                place = self.storage(variable["location"])
                return (gdb.Value(place.address).cast(symbol.type.pointer()).dereference() if place.address
                        else gdb.Value(load(place, symbol.type.sizeof), symbol.type))
        return symbol.value(self._frame)

    def storage(self, location: Description) -> Storage:
        if not location["pieces"]:
            return Storage(self.number(location["address"]) % _WORD)
        known: List[Optional[int]] = []
        for offset, size, term in location["pieces"]:
            known += [None] * (offset + size - len(known))
            with contextlib.suppress(Lost):
                known[offset:] = (self.number(term) % _WORD).to_bytes(8, "little")[:size]
        return Storage(None, known)
