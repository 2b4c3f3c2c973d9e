"""Conditions and log messages of Python breakpoints. The library runs this inside the rank.

It imports nothing, because a replay would then import other files than the live rank did. An expression is
evaluated in the rank only while it provably just reads. Otherwise the library repeats it in a copy of the rank.
"""
TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any, Callable, Dict, Optional

# From the library, before Python 3.13. It returns a tuple with the value, if the variable is bound.
variable_of: "Optional[Callable[[Any, int], Any]]" = globals()["variable_of"]

_ONLY_AST = 0x400
_IS_FUNCTION = 0x1
_PLAIN = {type(None), bool, int, float, complex, str, bytes, tuple, list, dict, set, frozenset, range, slice}
_READERS = (abs, len, min, max, sum, any, all, round, int, float, bool, str, divmod)
_READING_NODES = ("Constant Name Attribute Subscript Slice Index Call Tuple List Set BoolOp UnaryOp BinOp Compare "
                  "IfExp Expression").split()
_compiled: "Dict[str, Any]" = {}


class _MayChange(Exception):
    pass


def _is_numpy(value: "Any", name: str) -> bool:
    return type(value).__module__ == "numpy" and any(kind.__name__ == name for kind in type(value).__mro__)


def _plain(value: "Any") -> "Any":
    if type(value) not in _PLAIN and not _is_numpy(value, "generic"):
        raise _MayChange
    return value


def _container(value: "Any") -> "Any":
    return value if type(value).__name__ == "ndarray" and _is_numpy(value, "ndarray") else _plain(value)


def _reader(function: "Any") -> "Any":
    if not any(function is reader for reader in _READERS) and (
            type(function) is not type(abs) or function.__module__ != "math"):
        raise _MayChange
    return function


def _attribute(owner: "Any", name: str) -> "Any":
    """Stored attributes only: properties and __getattr__ run code."""
    if type(owner).__name__ == "ndarray" and name in ("shape", "size", "ndim"):
        return getattr(_container(owner), name)
    classes = type(owner).__mro__
    declared = [vars(kind)[name] for kind in classes if name in vars(kind)]
    if declared:
        stored = type(declared[0]).__name__ == "member_descriptor" or type(declared[0]) in _PLAIN
    else:
        stored = not isinstance(owner, type) and name in getattr(owner, "__dict__", ())
    if not stored or any(type(vars(kind).get("__getattribute__")) is type(_plain) for kind in classes):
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
    else:
        for field in node._fields:
            part = getattr(node, field, None)
            inner = {"Subscript.value": "_container", "Call.func": "_reader"}.get(f"{kind}.{field}", "_plain")
            if isinstance(part, list) and field != "ops":
                setattr(node, field, [_guarded(one) for one in part])
            elif hasattr(part, "_fields") and field not in ("op", "ctx"):
                setattr(node, field, _guarded(part, inner))
    return _call("_stopline" + check, node) if check and kind in ("Name", "Attribute", "Subscript", "Call") else node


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
            except ValueError:  # the cell is empty
                pass
    return variables


def _evaluate(frame: "Any", text: str, in_copy: bool) -> "Any":
    if not in_copy and text not in _compiled:
        _compiled[text] = None
        _compiled[text] = compile(_guarded(compile(text, "<condition>", "eval", _ONLY_AST)), "<condition>", "eval")
    if not in_copy and _compiled[text] is None:
        raise _MayChange
    names = {**frame.f_globals, **_variables(frame), "_stopline_plain": _plain, "_stopline_container": _container,
             "_stopline_reader": _reader, "_stopline_attribute": _attribute}
    try:
        return eval(text if in_copy else _compiled[text], names)
    finally:
        names.clear()


def _field(frame: "Any", text: str, in_copy: bool) -> str:
    try:
        return str(_evaluate(frame, text.strip(), in_copy))
    except _MayChange:
        raise
    except Exception as error:
        return f"<{type(error).__name__}: {error}>"


def _formatted(frame: "Any", message: str, in_copy: bool) -> str:
    result = ""
    while message:
        if message[:2] in ("{{", "}}"):
            result, message = result + message[0], message[2:]
        elif message[0] == "{" and "}" in message:
            text, message = message[1:].split("}", 1)
            result += _field(frame, text, in_copy)
        else:
            result, message = result + message[0], message[1:]
    return result


def decide(frame: "Any", condition: str, message: str, in_copy: bool) -> str:
    """"0" for no hit, "1" and the message, "2" and an error, or "?" if it needs a copy of the rank."""
    try:
        if condition and not _evaluate(frame, condition.strip(), in_copy):
            return "0"
        return "1" + _formatted(frame, message, in_copy)
    except _MayChange:
        return "?"
    except Exception as error:
        return f"2{type(error).__name__}: {error}"


def numbers(frame: "Any") -> str:
    """The numbers in all frames, which tell the iterations of a loop apart."""
    found = []
    while frame is not None:
        found.append(sorted((name, repr(value)) for name, value in _variables(frame).items()
                            if type(value) is float or (type(value) is int and abs(value) < 1 << 40)))
        frame = frame.f_back
    return repr(found)
