"""Conditions and log messages of Python breakpoints. The library runs this inside the rank.

It imports nothing, because a replay would then import other files than the live rank did. An expression is
evaluated in the rank only while it provably just reads. Otherwise the library repeats it in a copy of the rank.
"""
TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any, Callable, Dict, List, Optional, Tuple

# From the library, before Python 3.13. It returns a tuple with the value, if the variable is bound.
variable_of: "Optional[Callable[[Any, int], Any]]" = globals()["variable_of"]

_ONLY_AST = 0x400
_IS_FUNCTION = 0x1
_MOST_ELEMENTS = 10_000  # that are checked; a copy of the rank is cheaper for more
_SURVEY_VALUE, _SURVEY_TRUTH = "\1", "\2"  # as in python_stops.h
_SCALARS = {type(None), bool, int, float, complex, str, bytes, range}
_CONTAINERS = {tuple, list, dict, set, frozenset}
_READERS = (abs, len, min, max, sum, any, all, round, int, float, bool, str, divmod)
_READING_NODES = ("Constant Name Attribute Subscript Slice Index Call Tuple List Set BoolOp UnaryOp BinOp Compare "
                  "IfExp Expression").split()
_compiled: "Dict[str, Any]" = {}


class _MayChange(Exception):
    pass


def _is_numpy(kind: "Any", name: str) -> bool:
    return kind.__module__ == "numpy" and any(base.__name__ == name for base in kind.__mro__)


def _is_array(value: "Any") -> bool:
    return type(value).__name__ == "ndarray" and _is_numpy(type(value), "ndarray")


def _is_scalar(kind: "Any") -> bool:
    return kind in _SCALARS or (_is_numpy(kind, "generic") and kind.__name__ not in ("void", "record"))


def _check_elements(value: "Any") -> None:
    """Comparing, adding or printing a container calls the methods of its elements."""
    left, waiting = _MOST_ELEMENTS, [value]
    while waiting:
        parts = waiting.pop()
        left -= len(parts) + 1
        if left < 0:
            raise _MayChange
        if type(parts) is dict:
            waiting.append(list(parts.values()))
        kinds = set(map(type, parts)) - _SCALARS
        if not all(map(_is_scalar, kinds - _CONTAINERS)):
            raise _MayChange
        if kinds & _CONTAINERS:
            waiting += [part for part in parts if type(part) in _CONTAINERS]


def _plain(value: "Any") -> "Any":
    if type(value) not in _SCALARS:
        _check_elements((value.start, value.stop, value.step) if type(value) is slice else (value,))
    return value


def _container(value: "Any") -> "Any":
    """For a subscript. It looks at no elements, but a dictionary compares its keys."""
    kind = type(value)
    if kind is dict:
        _check_elements(value.keys())
    return value if kind in _CONTAINERS or _is_array(value) else _plain(value)


def _length(function: "Any", value: "Any") -> int:
    if function is not len:
        raise _MayChange
    return len(value if type(value) is dict else _container(value))


def _reader(function: "Any") -> "Any":
    if not any(function is reader for reader in _READERS) and (
            type(function) is not type(abs) or function.__module__ != "math"):
        raise _MayChange
    return function


def _attribute(owner: "Any", name: str) -> "Any":
    """Stored attributes only: properties and __getattr__ run code."""
    if name in ("shape", "size", "ndim") and _is_array(owner):
        return getattr(owner, name)
    classes = type(owner).__mro__

    def declared(member: str) -> "List[Any]":
        return [vars(kind)[member] for kind in classes if member in vars(kind)][:1]

    # The proxies of weakref and of extensions forward their attributes in C.
    if type(declared("__getattribute__")[0]).__name__ != "wrapper_descriptor" or "Proxy" in type(owner).__name__:
        raise _MayChange
    if declared(name):
        kind = type(declared(name)[0])
        stored = (kind.__name__ == "member_descriptor" and not declared("__getattr__")) or (
            kind in _SCALARS or kind in _CONTAINERS)
    else:
        stored = type not in classes and any(
            type(one).__name__ in ("getset_descriptor", "member_descriptor") and name in one.__get__(owner)
            for one in declared("__dict__"))
    if not stored:
        raise _MayChange
    return getattr(owner, name)


def _call(function: str, *arguments: "Any") -> "Any":
    node: "Any" = compile(function + "()", "<condition>", "eval", _ONLY_AST)
    node.body.args = list(arguments)
    return node.body


def _guarded(node: "Any", check: str = "_plain") -> "Any":
    """Rewrites a syntax tree, so that it raises _MayChange before it would run any of the program's code."""
    kind = type(node).__name__
    if kind not in _READING_NODES or (kind == "Call" and node.keywords):
        raise _MayChange
    if kind == "Attribute":
        name: "Any" = compile(repr(node.attr), "<condition>", "eval", _ONLY_AST)
        node = _call("_stopline_attribute", _guarded(node.value, ""), name.body)
    elif kind == "Call" and getattr(node.func, "id", "") == "len" and len(node.args) == 1:
        node = _call("_stopline_length", node.func, _guarded(node.args[0], ""))
    else:
        for field in node._fields:
            part = getattr(node, field, None)
            inner = {"Subscript.value": "_container", "Call.func": "_reader"}.get(f"{kind}.{field}", "_plain")
            if isinstance(part, list) and field != "ops":
                setattr(node, field, [_guarded(one) for one in part])
            elif hasattr(part, "_fields") and field not in ("op", "ctx"):
                setattr(node, field, _guarded(part, inner))
    return _call("_stopline" + check, node) if check and kind in ("Name", "Attribute", "Subscript", "Call") else node


def _must_pass(error: "Any", in_copy: bool) -> bool:
    """In the rank, only a signal handler runs code of the program here. The library raises its exception later.

    The caller must raise it. In this frame it would form a cycle, which keeps the program's objects alive.
    """
    entry = error.__traceback__
    while entry is not None and not in_copy:
        if not entry.tb_frame.f_code.co_filename.startswith("<"):
            return True
        entry = entry.tb_next
    return type(error) is _MayChange


def _variables(frame: "Any") -> "Any":
    """Before Python 3.13, f_locals of a function would keep its objects alive."""
    code = frame.f_code
    if variable_of is None or not code.co_flags & _IS_FUNCTION:
        return frame.f_locals
    names = list(code.co_varnames)
    names += [name for name in code.co_cellvars if name not in names or not hasattr(code, "co_qualname")]
    variables = {}
    for index, name in enumerate(names + list(code.co_freevars)):
        for value in variable_of(frame, index):
            try:
                variables[name] = value.cell_contents if type(value).__name__ == "cell" else value
            except ValueError as error:  # the cell is empty
                if _must_pass(error, False):
                    raise
    return variables


def _reduction(name: str, builtin: "Any") -> "Any":
    """Reduces all elements of one array. Other arguments keep Python's meaning."""
    def reduce(*arguments: "Any", **keywords: "Any") -> "Any":
        kind = type(arguments[0]) if len(arguments) == 1 and not keywords else None
        if kind is None or (kind.__module__, kind.__name__) != ("numpy", "ndarray"):
            return builtin(*arguments, **keywords)
        numpy, array = __import__("sys").modules["numpy"], arguments[0]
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


def _evaluate(frame: "Any", text: str, in_copy: bool) -> "Any":
    if not in_copy and text not in _compiled:
        _compiled[text] = None
        _compiled[text] = compile(_guarded(compile(text, "<condition>", "eval", _ONLY_AST)), "<condition>", "eval")
    if not in_copy and _compiled[text] is None:
        raise _MayChange
    # An array needs a copy of the rank in any case, so only that has the reductions.
    own = {**_REDUCTIONS, **_ADDED_FUNCTIONS} if in_copy else _ADDED_FUNCTIONS
    names = {**{name: function for name, function in own.items() if name + "(" in text},
             **frame.f_globals, **_variables(frame), "_stopline_plain": _plain, "_stopline_container": _container,
             "_stopline_reader": _reader, "_stopline_attribute": _attribute, "_stopline_length": _length}
    try:
        return eval(text if in_copy else _compiled[text], names)
    finally:
        names.clear()


class _Discarded:
    """The standard output of a copy, which has no descriptors."""

    def write(self, text: str) -> int:
        return len(text)

    def flush(self) -> None:
        """Nothing is buffered."""


def _problem(error: "Any") -> str:
    return f"{type(error).__name__}: {error}"


def _split_field(text: str) -> "Optional[Tuple[str, str, str, str]]":
    """`text` follows a "{". Returns the expression, the conversion, the format and the text after the "}"."""
    depth, quote, colon, escaped = 0, "", -1, False
    for index, character in enumerate(text):
        if quote:
            quote, escaped = "" if character == quote and not escaped else quote, character == "\\" and not escaped
        elif character == "}" and depth == 0:
            head = text[:index if colon < 0 else colon]
            conversion = head[-1] if head[-2:] in ("!r", "!s", "!a") else ""
            return head[:-2] if conversion else head, conversion, text[len(head) + 1:index], text[index + 1:]
        elif colon >= 0:
            depth += (character == "{") - (character == "}")
        elif character in "'\"":
            quote = character
        elif character == ":" and depth == 0:
            colon = index
        else:
            depth = max(0, depth + (character in "([{") - (character in ")]}"))
    return None


def _field(frame: "Any", text: str, conversion: str, layout: str, in_copy: bool) -> str:
    """As in an f-string."""
    label = text if text.rstrip().endswith("=") else ""
    converters: "Dict[str, Any]" = {"r": repr, "s": str, "a": ascii, "": None if layout else repr if label else str}
    convert = converters[conversion]
    try:
        value = _evaluate(frame, (text.rstrip()[:-1] if label else text).strip(), in_copy)
        return label + format(convert(value) if convert else value, _formatted(frame, layout, in_copy))
    except Exception as error:
        if _must_pass(error, in_copy):
            raise
        return f"<{_problem(error)}>"


def _formatted(frame: "Any", message: str, in_copy: bool) -> str:
    result = ""
    while message:
        if message[:2] in ("{{", "}}"):
            result, message = result + message[0], message[2:]
        elif message[0] == "{" and (field := _split_field(message[1:])):
            result, message = result + _field(frame, *field[:3], in_copy), field[3]
        else:
            result, message = result + message[0], message[1:]
    return result


def _survey(frame: "Any", message: str, in_copy: bool) -> str:
    """A value for `values` and `when`, as python_stops.h describes it."""
    try:
        value = _evaluate(frame, message[1:].strip(), in_copy)
        kind = type(value)
        if message[0] == _SURVEY_TRUTH:
            return "i1" if value else "i0"
        if (kind is int or _is_numpy(kind, "integer")) and abs(int(value)) < 1 << 63:
            return f"i{value}"
        if kind is float or _is_numpy(kind, "floating"):
            return ("f" if kind.__name__ == "float32" else "d") + repr(float(value))
        return "t" + " ".join((repr(value) if kind is str else str(value)).split("\n"))
    except Exception as error:
        if _must_pass(error, in_copy):
            raise
        return "m" + _problem(error)


def decide(frame: "Any", condition: str, message: str, in_copy: bool) -> str:
    """"0" for no hit, "1" and the message, "2" and an error, or "?" if it needs a copy of the rank."""
    if in_copy:
        system: "Any" = __import__("sys")
        system.stdout = system.stderr = _Discarded()
    try:
        if condition and not _evaluate(frame, condition.strip(), in_copy):
            return "0"
        if message[:1] in (_SURVEY_VALUE, _SURVEY_TRUTH):
            return "1" + _survey(frame, message, in_copy)
        return "1" + _formatted(frame, message, in_copy)
    except _MayChange:
        return "?"
    except Exception as error:
        if _must_pass(error, in_copy):
            raise
        return "2" + _problem(error)


def numbers(frame: "Any") -> str:
    """The numbers in all frames, which tell the iterations of a loop apart."""
    found = []
    while frame is not None:
        found.append(sorted((name, repr(value)) for name, value in _variables(frame).items()
                            if type(value) is float or (type(value) is int and abs(value) < 1 << 40)))
        frame = frame.f_back
    return repr(found)
