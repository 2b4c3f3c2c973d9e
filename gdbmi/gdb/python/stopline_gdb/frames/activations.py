"""Evaluates DWARF expressions in a frame. Unlike gdb, it finds the arguments of an OpenMP region at its start, and the
array bounds that belong to the procedure around it."""
import contextlib
import operator
import re
from typing import Any, Dict, Iterator, List, NamedTuple, Optional

import gdb  # type: ignore

from stopline_gdb.frames.dwarf import Description, code_of, frame_at
from stopline_gdb.machine.processor import DWARF_ARGUMENTS, DWARF_REGISTERS

Program = List[List[int]]  # the code and the operand of each operation

(_ADDR, _DEREF, _CONST1U, _CONSTS, _DUP, _DROP, _OVER, _PICK, _SWAP, _ROT, _PLUS_UCONST, _BRA, _SKIP, _LIT0, _REG0,
 _BREG0, _FBREG, _PIECE, _DEREF_SIZE, _OBJECT, _CFA, _STACK_VALUE, ENTRY_VALUE, VARIABLE_VALUE) = (
    0x03, 0x06, 0x08, 0x11, 0x12, 0x13, 0x14, 0x15, 0x16, 0x17, 0x23, 0x28, 0x2f, 0x30, 0x50,
    0x70, 0x91, 0x93, 0x94, 0x97, 0x9c, 0x9f, 0xa3, 0xfd)
_WORD = 1 << 64
_UNARY: Dict[int, Any] = {0x19: abs, 0x1f: operator.neg, 0x20: operator.invert}
_BINARY: Dict[int, Any] = {
    0x1a: operator.and_, 0x1c: operator.sub, 0x1e: operator.mul, 0x21: operator.or_, 0x22: operator.add,
    0x24: lambda a, b: a << b % 64, 0x25: lambda a, b: a % _WORD >> b % 64, 0x26: lambda a, b: a >> b % 64,
    0x27: operator.xor, 0x29: operator.eq, 0x2a: operator.ge, 0x2b: operator.gt, 0x2c: operator.le, 0x2d: operator.lt,
    0x2e: operator.ne}
_IN_PIECES = -1 << 62  # stands for the address of an object that has none
_MOST_STEPS, _MOST_FRAMES = 1000, 64


class Lost(ValueError):
    """The compiler has kept no trace of a value here."""


class Place(NamedTuple):
    address: Optional[int]
    pieces: List[Optional[int]] = []  # the bytes of an object that is not in memory; None where one is lost


def _signed(number: int) -> int:
    return (number + _WORD // 2) % _WORD - _WORD // 2


def _bytes_of(number: int) -> List[Optional[int]]:
    return list((number % _WORD).to_bytes(8, "little"))


def load(place: Place, size: int, offset: int = 0) -> bytes:
    if place.address is not None:
        try:
            return bytes(gdb.selected_inferior().read_memory((place.address + offset) % _WORD, size))
        except gdb.MemoryError as error:
            raise Lost() from error
    known = bytes(byte for byte in place.pieces[offset:offset + size] if byte is not None)
    if len(known) != size:
        raise Lost()
    return known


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
        return found or {"symbol": "", "entry": 0, "base": None, "variables": [], "call": None}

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
            if location == [[_REG0 + register, 0]]:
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
        if variable["constant"]:
            return self.number(variable["constant"])
        return int.from_bytes(load(self.place(variable["location"]), variable["bytes"] or 8), "little", signed=True)

    def _pushed(self, code: int, operand: int, whole: Optional[Place]) -> int:
        """The result of an operation that takes nothing from the stack."""
        if code == _ADDR or _CONST1U <= code <= _CONSTS:
            return operand
        if _LIT0 <= code < _REG0:
            return code - _LIT0
        if _BREG0 <= code < _BREG0 + 32:
            return self._register(code - _BREG0) + operand
        if code == _FBREG:
            return self.number(self.description["base"]) + operand
        if code == _CFA and self._cfa is not None:
            return self._cfa
        if code == _OBJECT and whole is not None:
            return _IN_PIECES if whole.address is None else whole.address
        if code == ENTRY_VALUE:
            return self._entry_value(operand)
        if code == VARIABLE_VALUE:
            return self._variable_value(operand)
        raise Lost()

    def _piece(self, program: Program, whole: Optional[Place]) -> Place:
        stack: List[int] = []
        position = 0
        for _ in range(_MOST_STEPS):
            if position >= len(program):
                return Place(stack[-1] % _WORD)
            code, operand = program[position]
            position += 1
            if _REG0 <= code < _BREG0 or code == _STACK_VALUE:
                return Place(None, _bytes_of(stack[-1] if code == _STACK_VALUE else self._register(code - _REG0)))
            if code in (_DEREF, _DEREF_SIZE):
                size, offset = operand if code == _DEREF_SIZE else 8, stack[-1] - _IN_PIECES
                is_piece = whole is not None and 0 <= offset < len(whole.pieces)
                data = load(whole, size, offset) if whole and is_piece else load(Place(stack[-1]), size)
                stack[-1] = int.from_bytes(data, "little")
            elif code in _BINARY:
                stack[-2:] = [int(_BINARY[code](stack[-2], stack[-1]))]
            elif code in _UNARY or code == _PLUS_UCONST:
                stack[-1] = _UNARY[code](stack[-1]) if code in _UNARY else stack[-1] + operand
            elif code in (_DUP, _OVER, _PICK):
                stack.append(stack[-1 - {_DUP: 0, _OVER: 1, _PICK: operand}[code]])
            elif code in (_SWAP, _ROT):
                stack.insert(-1 if code == _SWAP else -2, stack.pop())
            elif code in (_DROP, _BRA, _SKIP):
                position = operand if code == _SKIP or (stack.pop() != 0 and code == _BRA) else position
            else:
                stack.append(self._pushed(code, operand, whole))
            stack[-1:] = map(_signed, stack[-1:])
        raise Lost()

    def place(self, program: Optional[Program], whole: Optional[Place] = None) -> Place:
        """`whole` is the object whose type has the expression."""
        if not program:
            raise Lost()
        ends = [position for position, (code, _) in enumerate(program) if code == _PIECE]
        if not ends:
            try:
                return self._piece(program, whole)
            except IndexError as error:
                raise Lost() from error
        pieces: List[Optional[int]] = []
        for before, end in zip([-1, *ends], ends):
            own = [[code, operand - before - 1 if code in (_BRA, _SKIP) else operand]
                   for code, operand in program[before + 1:end]]
            try:
                pieces += load(self.place(own, whole), program[end][1])
            except Lost:
                pieces += [None] * program[end][1]
        return Place(None, pieces)

    def number(self, program: Optional[Program], whole: Optional[Place] = None) -> int:
        result = self.place(program, whole)
        return _signed(int.from_bytes(load(result, 8), "little") if result.address is None else result.address)
