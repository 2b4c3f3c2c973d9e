"""Has the seeker evaluate an expression of C or C++. gdb only finds the variables and reads the memory.

The other side is description/evaluation_dialogue.h. A seeker serves one viewpoint, and ends when it has been idle.
"""
import contextlib
import json
import struct
from typing import Any, Callable, Dict, List, NamedTuple, Optional, Sequence

import gdb  # type: ignore

from stopline_gdb.expressions.shapes import Dimension, Shape, value_at
from stopline_gdb.frames.dwarf import describing_words
from stopline_gdb.frames.viewpoint import Viewpoint
from stopline_gdb.seeker import SEEKER

Reply = Dict[str, Any]
_SECONDS = 60
_MOST_SEEKERS = 4
_UNMAPPED = 1 << 62  # Objects in registers get addresses from here on.
_SPACING = 1 << 32
_INTEGERS = (gdb.TYPE_CODE_INT, gdb.TYPE_CODE_BOOL, gdb.TYPE_CODE_CHAR, gdb.TYPE_CODE_ENUM)


class Argument(NamedTuple):
    """A number that gdb has computed. The text names the first one _stopline_0."""
    kind: str  # s, u or r, and the size
    bits: int


def argument_of(value: Any) -> Optional[Argument]:
    """None if the value is no number."""
    kind = value.type.strip_typedefs()
    if kind.code == gdb.TYPE_CODE_FLT:
        data = struct.pack("<f" if kind.sizeof == 4 else "<d", float(value))
        return Argument(f"r{len(data)}", int.from_bytes(data, "little", signed=True))
    if kind.code in _INTEGERS and kind.sizeof <= 8:
        return Argument(f"{'s' if kind.is_signed else 'u'}{kind.sizeof}", (int(value) + 2 ** 63) % 2 ** 64 - 2 ** 63)
    return None


class _Supply:
    """The variables and the memory of one evaluation."""

    def __init__(self, evaluate: Callable[[str], Any], arguments: Sequence[Argument]) -> None:
        self._evaluate, self._arguments = evaluate, arguments
        self._unplaced: List[Any] = []
        self.failure: Optional[Exception] = None

    def _address(self, value: Any) -> int:
        if value.address is not None:
            return int(value.address)
        if value.type.strip_typedefs().code == gdb.TYPE_CODE_PTR and "<synthetic pointer>" in str(value):
            value = gdb.Value(self._address(value.dereference())).cast(value.type)
        self._unplaced.append(value)
        return _UNMAPPED + (len(self._unplaced) - 1) * _SPACING

    def read(self, address: int, size: int) -> bytes:
        number, offset = divmod(address - _UNMAPPED, _SPACING)
        if not 0 <= number < len(self._unplaced):
            return bytes(gdb.selected_inferior().read_memory(address % 2 ** 64, size))
        value = self._unplaced[number]
        if offset + size > value.type.sizeof:
            raise ValueError("A subscript is outside an object that the compiler keeps in registers.")
        data = value.cast(gdb.lookup_type("unsigned char").array(value.type.sizeof - 1))
        return bytes(int(data[offset + index]) for index in range(size))

    def answer(self, question: Reply) -> Sequence[int]:
        """After a failure the answer is empty, which lets the seeker end the request."""
        try:
            if "read" in question:
                return self.read(*question["read"])
            names = question["variables"][len(self._arguments):]
            return [*(one.bits for one in self._arguments), *(self._address(self._evaluate(name)) for name in names)]
        except (gdb.error, ValueError) as error:
            self.failure = error
            return []

    def value_at(self, address: int, kind: Any) -> Any:
        is_placed = not 0 <= address - _UNMAPPED < len(self._unplaced) * _SPACING
        return value_at(address, kind) if is_placed else gdb.Value(self.read(address, kind.sizeof), kind)


class _Seeker:
    def __init__(self, words: List[str]) -> None:
        import socket  # These two take longer to load than most expressions take to evaluate.
        import subprocess

        self._no_signal = socket.MSG_NOSIGNAL
        self._socket, other = socket.socketpair()
        with other:
            self._process = subprocess.Popen([SEEKER, *words], stdin=other.fileno(), stdout=other.fileno(),
                                             stderr=subprocess.DEVNULL)
        self._socket.settimeout(_SECONDS)
        self._lines = self._socket.makefile("rb")

    def _exchange(self, line: str) -> Any:
        try:
            self._socket.sendall(f"{line}\n".encode(), self._no_signal)
            return json.loads(self._lines.readline().decode(errors="replace") or "null")
        except ConnectionError:
            return None

    def ask(self, request: str, supply: _Supply) -> Optional[Reply]:
        """None if the seeker has ended, or has no scope."""
        reply = self._exchange(request)
        while isinstance(reply, dict) and ("read" in reply or "variables" in reply):
            reply = self._exchange(" ".join(map(str, supply.answer(reply))))
        return reply if isinstance(reply, dict) else None

    def close(self) -> None:
        self._lines.close()
        self._socket.close()
        self._process.kill()
        self._process.wait()


_idle: Dict[Viewpoint, _Seeker] = {}  # The one that was used last comes last.


def _ask_and_keep(view: Viewpoint, seeker: _Seeker, request: str, supply: _Supply) -> Optional[Reply]:
    from socket import timeout

    reply = None
    try:
        reply = seeker.ask(request, supply)
    except timeout as error:
        raise ValueError("stopline-seeker has taken too long to evaluate the expression.") from error
    finally:
        if reply is None or view in _idle:  # an interrupt leaves it in the middle of a request
            seeker.close()
        else:
            _idle[view] = seeker
    if len(_idle) > _MOST_SEEKERS:
        _idle.pop(next(iter(_idle))).close()
    return reply


def _ask(question: str, text: str, arguments: Sequence[Argument], supply: _Supply,
         view: Optional[Viewpoint] = None) -> Reply:
    view = view or Viewpoint.of_frame()
    if view is None:
        return {"unsupported": ""}
    request = "\t".join([question, " ".join(one.kind for one in arguments), " ".join(text.split())])
    reply = _ask_and_keep(view, _idle.pop(view), request, supply) if view in _idle else None
    for words in describing_words(view.key[0]) if reply is None else ():
        with contextlib.suppress(OSError):
            command = [*words, "evaluate", *map(str, view.key[1:])]
            reply = reply or _ask_and_keep(view, _Seeker(command), request, supply)
    if supply.failure is not None:
        raise supply.failure
    return reply or {"unsupported": ""}


def _type_named(name: str) -> Any:
    with contextlib.suppress(gdb.error):
        return gdb.lookup_type(name)
    with contextlib.suppress(gdb.error):  # gdb spells some base types differently
        return gdb.parse_and_eval(f"({name} *) 0").type.target()
    return gdb.lookup_type(f"struct {name}")


def type_of(reply: Reply) -> Any:
    """Raises gdb.error if gdb lacks the type."""
    wanted = reply["type"]
    kind = _type_named(wanted["name"])
    if wanted["bytes"] not in (0, kind.sizeof):
        raise gdb.error(f"Several types are named {wanted['name']}.")
    for _ in range(wanted["pointers"]):
        kind = kind.pointer()
    return kind


def check(text: str, arguments: Sequence[Argument]) -> Reply:
    """Only compiles the text. The reply has its type, or else under "unsupported" a reason that may be empty."""
    return _ask("check", text, arguments, _Supply(str, arguments))


def value_of(text: str, arguments: Sequence[Argument], evaluate: Callable[[str], Any]) -> Any:
    """`evaluate` gives the value of a variable."""
    supply = _Supply(evaluate, arguments)
    reply = _ask("value", text, arguments, supply)
    if "numbers" not in reply:
        why = reply.get("error") or reply["unsupported"] or "the expression cannot be evaluated here"
        raise ValueError(f"{why[0].upper()}{why[1:]}.")
    kind, number = type_of(reply), reply["numbers"][0]
    if reply["form"] == "address":
        return supply.value_at(number, kind)
    return gdb.Value(struct.pack("<q", number)[:kind.sizeof], kind)


def matrix_of(text: str, arguments: Sequence[Argument], evaluate: Callable[[str], Any],
              prefers_brackets: bool) -> Optional[Shape]:
    """The dimensions are in the order of the subscripts. None if the object is no matrix."""
    question = "brackets" if prefers_brackets else "matrix"
    return _shape_in(_ask(question, text, arguments, _Supply(evaluate, arguments)), text)


def matrix_in(view: Viewpoint, value: Any, name: str) -> Optional[Shape]:
    """As matrix_of(), for a value that has no expression. `name` is that of its class, which a library defines."""
    return _shape_in(_ask("class", name, [], _Supply(lambda _: value, []), view), "the matrix")


def _shape_in(reply: Reply, text: str) -> Optional[Shape]:
    if "error" in reply:
        raise ValueError(f"The object is not an array: {reply['error']}.")
    if "numbers" not in reply:
        return None
    address, *bounds = reply["numbers"]
    if address >= _UNMAPPED:
        raise ValueError("The value is not in memory. If it was optimised out, compile with -O0.")
    rows = list(zip(*[iter(bounds)] * 5))
    dimensions = [Dimension(lower, upper if is_known else None, stride) for lower, upper, stride, is_known, _ in rows]
    padded = frozenset(number for number, (*_, is_unpadded) in enumerate(rows) if not is_unpadded)
    return Shape(text, address, type_of(reply), dimensions, padded)


def _forget(_event: Any) -> None:
    while _idle:
        _idle.popitem()[1].close()


gdb.events.clear_objfiles.connect(_forget)
