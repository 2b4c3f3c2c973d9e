"""Reads frames and values. The rank's own interpreter runs this, in a copy of the rank that is thrown away.

It must work in Python 3.9 and later. It imports no module, because the program may have its own of that name.
"""
import sys

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any, Callable, Dict, Iterator, List, Tuple

_ONLY_AST = 0x400
_STARRED_ARGUMENTS = 0xC  # CO_VARARGS | CO_VARKEYWORDS
_PRINTED_ELEMENTS = 200
_LISTED_ELEMENTS = 12
_MOST_CHARACTERS = 8000
_NUMBER_OFFSET = 16  # of the value in a float object
_BRACKETS: "Dict[Any, str]" = {list: "[]", tuple: "()", set: "{}", frozenset: "{}", dict: "{}"}
_CODE = (type(sys), type, type(lambda: 0), type(len))

_MOST_CAUSES = 8

# The directory in which the process started, and the exception if the rank has stopped where one was raised.
_start_directory, _raised = globals().get("from_library", (b"", None))
# The selected thread's frames with their lines, innermost first. Those of an uncaught exception's causes follow.
_stack: "List[Tuple[Any, int]]" = []
_labels: "Dict[int, str]" = {}  # of the frames of causes, by index


class _Refusal(Exception):
    pass


def answer(function: "Callable[..., Any]", thread: int, uncaught: int, *arguments: "Any") -> str:
    sys.dont_write_bytecode = True
    sys.settrace(None)
    sys.setrecursionlimit(sys.getrecursionlimit() + 100)
    frame = sys._current_frames().get(thread)
    while frame is not None:
        if frame.f_globals is not globals():
            _stack.append((frame, frame.f_lineno or frame.f_code.co_firstlineno))
        frame = frame.f_back
    try:
        if uncaught and not _stack:
            _stack.extend(_traced_frames(sys.last_traceback))
            for relation, cause in _causes(sys.last_value):
                for traced in _traced_frames(cause.__traceback__):
                    _labels[len(_stack)] = f" [{relation} {type(cause).__name__}]"
                    _stack.append(traced)
        return ascii(("", function(*arguments)))
    except _Refusal as refusal:
        return ascii((str(refusal), None))
    except BaseException as error:
        return ascii((_error_text(error), None))


def _error_text(error: "Any") -> str:
    text = error.msg if isinstance(error, SyntaxError) else str(error).partition("\n")[0][:300]
    return type(error).__name__ + (f": {text}" if text else "")


def _traced_frames(entry: "Any") -> "List[Tuple[Any, int]]":
    frames = []
    while entry is not None:
        frames.append((entry.tb_frame, entry.tb_lineno))
        entry = entry.tb_next
    return frames[::-1]


def _causes(error: "Any") -> "List[Tuple[str, Any]]":
    """The exceptions that a traceback would show with this one, latest first."""
    found = [("", error)]
    while len(found) <= _MOST_CAUSES:
        relation = "from" if error.__cause__ is not None else "while handling"
        error = error.__cause__ if relation == "from" or error.__suppress_context__ else error.__context__
        if error is None or any(error is known for _, known in found):
            break
        found.append((relation, error))
    return found[1:]


def _exception_text(error: "Any") -> str:
    return " ".join([_Printer(1).text(error)] + [f"{relation} {_Printer(1).text(cause)}"
                                                 for relation, cause in _causes(error)])


def stack(uncaught: int) -> "Any":
    """The frames, and why the rank has stopped if that is an exception."""
    frames = [(frame.f_code.co_name + _labels.get(index, ""), frame.f_code.co_filename, line,
               frame.f_code.co_firstlineno) for index, (frame, line) in enumerate(_stack)]
    return frames, ("uncaught " + _exception_text(sys.last_value) if uncaught else
                    "raised " + _exception_text(_raised) if _raised is not None else "")


def handled_exception() -> "Any":
    """The exception for which an `except`, `finally` or `__exit__` runs, and the frames of its traceback."""
    error = sys.exc_info()[1]
    if error is None:
        return "", []
    return _exception_text(error), [(frame.f_code.co_name, frame.f_code.co_filename, line)
                                    for frame, line in _traced_frames(error.__traceback__)]


def start_directory() -> bytes:
    return bytes(_start_directory)


def source_files() -> "Any":
    # Any attribute of a lazy module would load it.
    files = [object.__getattribute__(module, "__dict__").get("__file__") for module in list(sys.modules.values())
             if _is_a(module, type(sys))]
    files = [frame.f_code.co_filename for frame, _ in _stack] + files
    return [file for file in files if isinstance(file, str)], [folder for folder in sys.path if isinstance(folder, str)]


def _is_a(value: "Any", kinds: "Any") -> bool:
    """isinstance() would ask a proxy for its class, which can fail."""
    return issubclass(type(value), kinds)


def _is_numpy(value: "Any", name: str) -> bool:
    return _is_a(value, getattr(sys.modules.get("numpy"), name, ()))


def _is_array(value: "Any") -> bool:
    return _is_numpy(value, "ndarray") and value.ndim > 0


def _type_text(value: "Any") -> str:
    return f"{value.dtype}{list(value.shape)}" if _is_array(value) else type(value).__name__


class _Printer:
    """Writes a value on one line, with a limit on its elements. Numbers keep all their digits."""

    def __init__(self, elements: int, calls_program: bool = True) -> None:
        self.left, self.calls_program = elements, calls_program

    def text(self, value: "Any", depth: int = 0) -> str:
        left = self.left
        text = self._nested(value, depth) if depth <= 8 else "..."
        self.left = min(self.left, left - 1)  # an empty container counts as an element
        return text

    def _nested(self, value: "Any", depth: int) -> str:
        if _is_array(value) and type(value).__name__ != "matrix":
            return "[" + self._join(value, lambda part: self.text(part, depth + 1)) + "]"
        if type(value) is dict:
            return "{" + self._join(value.items(), lambda item: f"{_Printer(4).text(item[0], depth + 1)}: "
                                    + self.text(item[1], depth + 1)) + "}"
        if type(value) in _BRACKETS and value:
            opening, closing = _BRACKETS[type(value)][0], _BRACKETS[type(value)][1]
            comma = "," if type(value) is tuple and len(value) == 1 else ""
            return opening + self._join(value, lambda part: self.text(part, depth + 1)) + comma + closing
        return self._single(value)

    def _join(self, parts: "Any", text_of: "Callable[[Any], str]") -> str:
        texts = []
        for part in parts:
            if self.left <= 0:
                texts.append("...")
                break
            texts.append(text_of(part))
        return ", ".join(texts)

    def _single(self, value: "Any") -> str:
        kind: "Any" = type(value)
        if _is_numpy(value, "generic") or _is_numpy(value, "ndarray"):
            return " ".join(str(value).split())
        if kind.__repr__ is object.__repr__ or not (self.calls_program or kind.__module__ == "builtins"):
            return f"<{kind.__name__}>"
        try:
            text = repr(value[:_MOST_CHARACTERS] if kind in (str, bytes, bytearray) else value)
        except BaseException as error:
            return f"<{kind.__name__}: its repr raises {_error_text(error)}>"
        limit = 40 * max(self.left - 1, _LISTED_ELEMENTS)
        text = " ".join(line.strip() for line in text.splitlines())
        return text if len(text) <= limit else text[:limit] + "..."


def _attributes(value: "Any") -> "List[Tuple[str, Any]]":
    if _is_a(value, _CODE):
        return []
    try:
        found = dict(getattr(value, "__dict__", None) or {})
    except Exception:  # a dead proxy, or the program's __getattr__
        return []
    for kind in type(value).__mro__:
        for name, member in vars(kind).items() if "__slots__" in vars(kind) else ():
            if type(member).__name__ in ("member_descriptor", "_tuplegetter") and hasattr(value, name):
                found[name] = getattr(value, name)
    return [(name, part) for name, part in found.items() if isinstance(name, str) and not name.startswith("__")]


def _is_sequence(value: "Any") -> bool:
    return _is_array(value) or _is_a(value, (list, tuple)) or type(value).__name__ in ("deque", "array")


def _count(value: "Any") -> int:
    return len(value) if _is_sequence(value) or _is_a(value, dict) else len(_attributes(value))


def _key_text(key: "Any") -> str:
    try:
        return repr(key)
    except Exception:
        return f"<{type(key).__name__}>"


def _parts(value: "Any", first: int, end: int) -> "List[Tuple[str, Any]]":
    """The name of an element is its index, and that of an entry has brackets."""
    if _is_sequence(value):
        return [(str(index), value[index]) for index in range(first, min(end, len(value)))]
    if _is_a(value, dict):
        return [(f"[{_key_text(key)}]", part) for key, part in list(value.items())[first:end]]
    return _attributes(value)[first:end]


def _row(name: str, value: "Any", calls_program: bool = True) -> "Tuple[str, str, str, int]":
    try:
        return name, _type_text(value), _Printer(_LISTED_ELEMENTS, calls_program).text(value), _count(value)
    except BaseException as error:  # one value must not hide the others
        return name, type(value).__name__, f"<{type(value).__name__}: reading it raises {_error_text(error)}>", 0


def _named(scope: "Any", is_module: bool) -> "List[Tuple[str, Any]]":
    return [(name, value) for name, value in dict(scope).items() if type(name) is str and name.isidentifier()
            and not (is_module and (name.startswith("__") or _is_a(value, _CODE)))]


def variables(level: int, calls_program: bool) -> "Any":
    frame = _stack[level][0]
    code = frame.f_code
    starred = bin(code.co_flags & _STARRED_ARGUMENTS).count("1")
    arguments = code.co_varnames[:code.co_argcount + code.co_kwonlyargcount + starred]
    return [_row(name, value, calls_program) + (name in arguments,)
            for name, value in _named(frame.f_locals, code.co_name == "<module>")]


def global_variables(level: int, calls_program: bool) -> "Any":
    """Without those that a local variable hides, because their names would lead to that variable."""
    frame = _stack[level][0]
    hidden = () if frame.f_locals is frame.f_globals else frame.f_locals
    return [_row(name, value, calls_program) + (False,) for name, value in _named(frame.f_globals, True)
            if name not in hidden]


class _Output:
    """Takes what an expression prints, because the copy has no descriptors."""

    def __init__(self) -> None:
        self.text = ""

    def write(self, text: str) -> int:
        self.text = (self.text + text)[:_MOST_CHARACTERS + 1]
        return len(text)

    def flush(self) -> None:
        """Nothing is buffered."""

    def take(self) -> str:
        text, self.text = self.text, ""
        return text.rstrip("\n") if len(text) <= _MOST_CHARACTERS else text[:-1] + "..."


_output: "Any" = _Output()


def _binds_a_name(node: "Any") -> bool:
    parts = node if isinstance(node, list) else [getattr(node, field, None) for field in getattr(node, "_fields", ())]
    return type(node).__name__ == "NamedExpr" or any(map(_binds_a_name, parts))


def _reduction(name: str, builtin: "Any") -> "Any":
    """Reduces all elements of one array. Other arguments keep Python's meaning."""
    def reduce(*arguments: "Any", **keywords: "Any") -> "Any":
        kind = type(arguments[0]) if len(arguments) == 1 and not keywords else None
        if kind is None or (kind.__module__, kind.__name__) != ("numpy", "ndarray"):
            return builtin(*arguments, **keywords)
        numpy, array = sys.modules["numpy"], arguments[0]
        if name == "sum":
            return array.sum(dtype="float64" if array.dtype.kind == "f" else None)
        return (numpy.fmin if name == "min" else numpy.fmax).reduce(array, axis=None)  # they pass over NaNs

    return reduce


def _count_true(values: "Any") -> int:
    return int((values != 0).sum()) if hasattr(values, "dtype") else sum(1 for value in values if value)


def _is_nan(value: "Any") -> "Any":
    return [one != one for one in value] if isinstance(value, (list, tuple)) else value != value


_REDUCTIONS = {"sum": _reduction("sum", sum), "min": _reduction("min", min), "max": _reduction("max", max)}
_ADDED_FUNCTIONS = {"count": _count_true, "isnan": _is_nan}


def _part_of_rank(reduce: "Any") -> "Any":
    """For allsum and its like, which also take one number of each rank."""
    def part(value: "Any") -> "Any":
        result = reduce(value if _is_sequence(value) else [value])
        return float(result) if _is_a(result, float) or _is_numpy(result, "floating") else int(result)

    return part


def _own_functions(expression: "Any") -> "Dict[str, Any]":
    """Only those that the expression calls, so that a mistyped variable stays an error."""
    known = {**_REDUCTIONS, **_ADDED_FUNCTIONS}
    known.update({f"stopline_{name}": _part_of_rank(known[name]) for name in ("sum", "min", "max", "count")})
    return {name: known[name] for name in _called_names(expression) if name in known}


def _called_names(node: "Any") -> "List[str]":
    parts = node if isinstance(node, list) else [getattr(node, field, None) for field in getattr(node, "_fields", ())]
    own = [getattr(node.func, "id", "")] if type(node).__name__ == "Call" else []
    return own + [name for part in parts for name in _called_names(part)]


def _evaluate(level: int, expression: "Any") -> "Any":
    if _binds_a_name(expression):
        raise _Refusal("An expression with := would change the program. To assign, use `set var`.")
    frame = _stack[level][0]
    # A comprehension would not see separate local variables.
    names = {**_own_functions(expression), **frame.f_globals, **frame.f_locals}
    error = _raised if _raised is not None else getattr(sys, "last_value", None)
    if error is not None:
        names["_exception"] = error
    sys.stdout = sys.stderr = _output
    return eval(compile(expression, "<expression>", "eval"), names)


def _parse(text: str) -> "Any":
    try:
        return compile(text.strip(), "<expression>", "eval", _ONLY_AST)
    except SyntaxError:
        compile(text.strip(), "<expression>", "exec", _ONLY_AST)
        raise _Refusal("This needs an expression, not a statement. `set var` assigns a variable.") from None


def evaluate(level: int, text: str) -> str:
    """What the expression prints comes first. It stands for a value of None."""
    value = _evaluate(level, _parse(text))
    printed: str = _output.take()
    if printed and value is None:
        return printed
    return (printed and printed + "\n") + _Printer(_PRINTED_ELEMENTS).text(value)


def _in_format(value: "Any", letter: str) -> "Any":
    if _is_array(value) or _is_a(value, (list, tuple, bytes, bytearray)):
        parts = [_in_format(part, letter) for part in value[:_PRINTED_ELEMENTS]]
        return "[" + ", ".join(parts + ["..."] * (len(value) > _PRINTED_ELEMENTS)) + "]"
    if not hasattr(type(value), "__index__"):
        raise _Refusal(f"/{letter} needs integers, not {type(value).__name__}. Use format(VALUE, SPECIFICATION).")
    return format(int(value), {"x": "#x", "o": "#o", "t": "b", "d": "d"}[letter])


def console(level: int, letter: str, text: str) -> "Any":
    """The value in gdb's format of this letter, or without one the type. None if the text is not Python."""
    try:
        tree = compile(text.strip(), "<expression>", "eval", _ONLY_AST)
    except SyntaxError:
        return None
    value = _evaluate(level, tree)
    return _in_format(value, letter) if letter else "type = " + _type_text(value)


def definition(level: int, text: str) -> "Tuple[str, int, str]":
    """The file, the earliest line and the name of a function or a class. A module has no name."""
    value = _evaluate(level, _parse(text))
    code = getattr(getattr(value, "__wrapped__", value), "__code__", None)
    if code is not None:
        return code.co_filename, code.co_firstlineno, code.co_name
    is_class = isinstance(value, type)
    path = getattr(sys.modules.get(value.__module__) if is_class else value, "__file__", None) or ""
    if not path.endswith(".py"):
        raise _Refusal(f"{text} is not a function, class or module with Python source.")
    return path, 0, value.__name__ if is_class else ""


def printf(level: int, text: str) -> str:
    form, *values = _evaluate(level, _parse(f"({text},)"))
    return str(form % tuple(values))[:_MOST_CHARACTERS]


def _follow(level: int, text: str, path: "List[int]") -> "Any":
    value = _evaluate(level, _parse(text))
    for index in path:
        value = _parts(value, index, index + 1)[0][1]
    return value


def _state(name: str, value: "Any") -> "Any":
    """A row, and a number that changes with the names of the parts."""
    names = () if _is_sequence(value) else tuple(name for name, _ in _parts(value, 0, 1000))
    return _row(name, value), hash(names)


def whole(level: int, text: str) -> "Any":
    value = _follow(level, text, [])
    printed = _output.take()
    return ((text, "NoneType", printed, 0), 0) if printed and value is None else _state(text, value)


def parts(level: int, text: str, path: "List[int]", first: int, end: int) -> "Any":
    return [_state(name, part) for name, part in _parts(_follow(level, text, path), first, end)]


def states(places: "List[Any]") -> "Any":
    """None for a value that no longer exists."""
    found = []
    for place in places:
        try:
            found.append(_state("", _follow(*place)))
        except Exception:
            found.append(None)
    return found


def _address(array: "Any") -> int:
    return int(array.__array_interface__["data"][0])


def _stored(make: "Callable[[], Any]", text: str) -> "Any":
    """An array whose memory the rank has too: a second evaluation finds the same address."""
    array, again = make(), make()
    if _address(array) != _address(again):
        raise _Refusal(f"{text} is computed, so it is not in the rank's memory. Name an array or a slice of one.")
    return array


def _element_kind(dtype: "Any") -> str:
    kind = {"f": "real", "c": "complex", "i": "signed", "u": "unsigned", "b": "unsigned"}.get(dtype.kind)
    size = dtype.itemsize // (2 if kind == "complex" else 1)
    if kind is None or not dtype.isnative or size > 8 or (dtype.kind in "fc" and size < 4):
        hint = " Select a field, as in p['x']." if dtype.names else ""
        raise _Refusal(f"Elements of type {dtype} cannot be shown.{hint}")
    return kind


def array(level: int, text: str) -> "Any":
    tree = _parse(text)
    if not _is_array(_evaluate(level, tree)):
        raise _Refusal(f"{text} is not a NumPy array.")
    found = _stored(lambda: _evaluate(level, tree), text).view(sys.modules["numpy"].ndarray)
    kind = _element_kind(found.dtype)
    first = found[(slice(0, 1),) * found.ndim].tobytes()
    return _address(found), found.shape, found.strides, kind, found.itemsize, str(found.dtype), first


def element(level: int, text: str) -> "Any":
    """The address, bytes and kind of a number, and whether it is in an array. None for other objects."""
    tree = _parse(text)
    value = _evaluate(level, tree)
    node = tree.body
    if type(node).__name__ == "Subscript" and _is_numpy(value, "generic"):
        whole_of, index_of = (type(tree)(body=part) for part in (node.value, node.slice))
        if _is_array(_evaluate(level, whole_of)):
            index = _evaluate(level, index_of)
            index = (index if isinstance(index, tuple) else (index,)) + (...,)
            cell = _stored(lambda: _evaluate(level, whole_of)[index], text)
            return _address(cell), cell.tobytes(), _element_kind(cell.dtype), True
    if _is_numpy(value, "ndarray") and value.size == 1:
        cell = _stored(lambda: _evaluate(level, tree), text)
        return _address(cell), cell.tobytes(), _element_kind(cell.dtype), True
    if not _is_a(value, float):
        return None
    if _evaluate(level, tree) is not value:
        raise _Refusal(f"{text} is neither an element of a NumPy array nor a stored float.")
    bits = memoryview(bytearray(8)).cast("d")  # as text, a NaN would lose its sign and payload
    bits[0] = value
    return id(value) + _NUMBER_OFFSET, bits.tobytes(), "real", False


def _reachable() -> "Iterator[Tuple[str, Any]]":
    """Values with their expressions, nearest first."""
    level: "List[Tuple[str, Any]]" = []
    for frame, _ in _stack[:1]:
        level += list(dict(frame.f_locals).items()) + list(frame.f_globals.items())
    for _ in range(4):
        yield from level
        level = [(f"{name}[{part}]" if part.isdigit() else name + part if part[0] == "[" else f"{name}.{part}", inner)
                 for name, value in level[:2000] if not _is_array(value) and not name.startswith("__")
                 for part, inner in _parts(value, 0, 100)]


def index_at(offset: int, shape: "Any", strides: "Any", size: int) -> "Any":
    """The subscripts of the element that has the byte at this distance from the first element, or None."""
    offset -= sum(stride * (length - 1) for stride, length in zip(strides, shape) if stride < 0)
    index = [0] * len(shape)
    for axis in sorted(range(len(shape)), key=lambda one: -abs(int(strides[one]))):
        stride = strides[axis]
        steps = min(offset // abs(stride), shape[axis] - 1) if stride and offset > 0 else 0
        index[axis] = steps if stride >= 0 else shape[axis] - 1 - steps
        offset -= steps * abs(stride)
    return index if all(shape) and 0 <= offset < size else None


def names(addresses: "List[int]") -> "Dict[int, Tuple[str, str]]":
    """Expressions and kinds for the numbers at these addresses."""
    found: "Dict[int, Tuple[str, str]]" = {}
    constants = [("a constant", value) for frame, _ in _stack[:1] for value in frame.f_code.co_consts]
    for name, value in [*_reachable(), *constants]:
        for address in set(addresses) - set(found):
            if _is_a(value, float) and address == id(value) + _NUMBER_OFFSET:
                found[address] = name, "real"
            elif _is_array(value):
                index = index_at(address - _address(value), value.shape, value.strides, value.itemsize)
                if index is not None:
                    found[address] = f"{name}{index}", value.dtype.kind
    return found
