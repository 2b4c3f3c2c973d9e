"""The common part of the scripts that observe a probe. python_observation.h describes their interface.

They import nothing, run no code of the program, and keep none of its objects alive.
"""
TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any, Dict, Iterator, List, Optional, Sequence, Tuple

conditions: "Dict[str, Any]" = globals()["conditions"]  # the names of the library's conditions.py
ONLY_AST = 0x400
# As trace::PythonEvent, seek::PythonRecord::Kind and seek::VisitValue::Kind.
_LINE, _LEAVE, _RAISE, _MPI_CALL = range(4)
FAILURE, STALE, TARGET, CALL, LINE, TEST, TOWARDS, AWAY, ASSIGNED, CALLEE, RETURN, FRAMES = range(12)
MISSING, _SIGNED, _UNSIGNED, _FLOAT, _DOUBLE, _TEXT = range(6)
_LONGEST_TEXT = 60
_SHOWN_ELEMENTS = 4


def _word(number: int) -> bytes:
    return number.to_bytes(8, "little", signed=True)


def _string(text: str) -> bytes:
    encoded = text.encode("utf-8", "surrogateescape")
    return _word(len(encoded)) + encoded


def _listed(first: "Sequence[Any]", count: int) -> str:
    return ", ".join([_summary(one, False) for one in first] + ["..."] * (count > len(first)))


def _summary(value: "Any", opens: bool = True) -> str:
    kind = type(value)
    if kind in (str, bytes):
        return repr(value[:_LONGEST_TEXT]) + "..." * (len(value) > _LONGEST_TEXT)
    if conditions["_is_scalar"](kind) and (kind is not int or value.bit_length() < 200):
        return str(value)
    if opens and kind in (list, tuple):
        listed = _listed(value[:_SHOWN_ELEMENTS], len(value))
        return f"[{listed}]" if kind is list else f"({listed}{',' * (len(value) == 1)})"
    if opens and conditions["_is_array"](value):
        first = [value.item(index) for index in range(min(value.size, _SHOWN_ELEMENTS))]
        return f"array {' x '.join(map(str, value.shape))} [{_listed(first, value.size)}]"
    return f"<{kind.__name__} of {len(value)}>" if kind in (list, tuple, dict, set) else f"<{kind.__name__}>"


def named_text(name: str, text: str, kind: int = _TEXT, number: int = 0) -> bytes:
    return _string(name) + _word(kind) + _word(number) + _string(text)


def named_value(name: str, value: "Any") -> bytes:
    kind = type(value)
    if kind is int and value.bit_length() < 64:
        return _string(name) + _word(_SIGNED) + _word(value) + _word(0)
    if kind is float or conditions["_is_numpy"](kind, "floating"):
        bits: "Any" = memoryview(bytearray(8)).cast("d")
        bits[0] = float(value)
        return _string(name) + _word(_FLOAT if kind.__name__ == "float32" else _DOUBLE) + bytes(bits) + _word(0)
    return named_text(name, _summary(value))


def record(kind: int, line: int = 0, file: str = "", function: str = "", values: "Sequence[bytes]" = (),
           guard: "Tuple[int, int, bool]" = (0, 0, False)) -> bytes:
    """A seek::PythonRecord without its moment."""
    return b"".join([*map(_word, (kind, line, *guard)), _string(file), _string(function), _word(len(values)), *values])


def kind_of(node: "Any") -> str:
    return type(node).__name__


def children(node: "Any") -> "Iterator[Any]":
    for field in node._fields:
        part = getattr(node, field, None)
        yield from (one for one in (part if isinstance(part, list) else [part]) if hasattr(one, "_fields"))


def expressions(node: "Any") -> "Iterator[Any]":
    """The node and its parts, without inner statements."""
    yield node
    for inner in children(node):
        if type(inner).__mro__[1].__name__ != "stmt":
            yield from expressions(inner)


def blocks(node: "Any") -> "List[List[Any]]":
    clauses = [one.body for field in ("handlers", "cases") for one in getattr(node, field, ())]
    found = [getattr(node, "body", []), *clauses, getattr(node, "orelse", []), getattr(node, "finalbody", [])]
    return [one for one in found if one]


def first_line(node: "Any") -> int:
    return int(min(one.lineno for one in (node, *getattr(node, "decorator_list", ()))))


def head_of(node: "Any") -> range:
    """The lines of a statement before its first block."""
    if not blocks(node):
        return range(node.lineno, node.end_lineno + 1)
    return range(first_line(node), max(first_line(blocks(node)[0][0]), node.lineno + 1))


def _codes(code: "Any") -> "Iterator[Any]":
    yield code
    for inner in code.co_consts:
        if type(inner) is type(code):
            yield from _codes(inner)


class Source:
    def __init__(self, path: str) -> None:
        with open(path, "rb", buffering=0) as file:
            self.path, self.data = path, file.read()
        self._lines = self.data.splitlines()

    def _compiled(self, flags: int) -> "Any":
        """Showing a warning of the compiler would run and import other code."""
        filters = getattr(__import__("sys").modules.get("warnings") or __import__("_warnings"), "filters")
        filters.insert(0, ("ignore", None, Warning, None, 0))
        try:
            return compile(self.data, self.path, "exec", flags, True)
        finally:
            del filters[0]

    def tree(self) -> "Any":
        return self._compiled(ONLY_AST)

    def has_made(self, code: "Any") -> bool:
        return any(one == code for one in _codes(self._compiled(0)))

    def text(self, node: "Any") -> str:
        """Empty if it has several lines."""
        part: bytes = self._lines[node.lineno - 1][node.col_offset:node.end_col_offset]
        return part.decode("utf-8", "replace") if node.lineno == node.end_lineno else ""

    def starts_line(self, node: "Any") -> bool:
        return not self._lines[node.lineno - 1][:node.col_offset].strip()


class Observer:
    """A frame is known by its depth. Each resumption of a generator is a call."""

    def __init__(self) -> None:
        self.output: "List[bytes]" = []
        self.is_urgent = False
        self.visit = (0, 0)
        self.paths: "Dict[Tuple[str, str, int], str]" = {}  # of the wanted code

    def needs(self, code: "Any", path: str, is_users: bool) -> bool:
        raise NotImplementedError

    def move(self, frame: "Any", depth: int, before: int, line: int) -> None:
        """A wanted frame goes from one line to the next. Line 0 is outside of it."""

    def leave(self, frame: "Any", depth: int, result: "Sequence[Any]") -> None:
        """Also for the callees of wanted frames."""

    def raised(self, depth: int) -> None:
        """The frame's statement ends with an exception."""

    def calls_mpi(self, frame: "Any") -> None:
        """`frame` is the innermost one."""

    def path_of(self, frame: "Any") -> str:
        code = frame.f_code
        return self.paths.get((code.co_filename, code.co_name, code.co_firstlineno), "")

    def wants(self, code: "Any", name: bytes, is_users: int) -> bool:
        path = name.decode("utf-8", "surrogateescape")
        key = code.co_filename, code.co_name, code.co_firstlineno
        try:
            if key in self.paths or self.needs(code, path, bool(is_users)):
                self.paths[key] = path
        except (OSError, SyntaxError, ValueError) as error:
            self.output.append(record(FAILURE, file=path, function=str(error)))
            self.is_urgent = True
        return key in self.paths or bool(self.output)

    def observe(self, event: int, frame: "Any", depth: int, before: int, calls: int, number: int, events: int,
                result: "Sequence[Any]") -> "Optional[bytes]":
        self.visit = calls, number
        if event == _LINE and self.path_of(frame):
            self.move(frame, depth, before, frame.f_lineno)
        elif event == _LEAVE:
            if before and self.path_of(frame):
                self.move(frame, depth, before, 0)
            self.leave(frame, depth, result)
        elif event == _RAISE:
            self.raised(depth)
        elif event == _MPI_CALL:
            self.calls_mpi(frame)
        if not self.output:
            return None
        moment = _word(calls) + _word(number) + _word(events) + _word(depth)
        reply = moment.join([bytes([self.is_urgent]), *self.output])
        self.output.clear()
        return reply
