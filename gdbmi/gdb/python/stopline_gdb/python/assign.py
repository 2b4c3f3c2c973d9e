"""Assigns to a variable. The rank's interpreter runs this, first in a copy and then in the rank: see assignment.h.

It must work in Python 3.9 and later. It imports no module, and keeps no object of the program alive.
"""
import sys

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any, List

_ONLY_AST = 0x400
_IS_FUNCTION = 1  # CO_OPTIMIZED


def _bound_names(target: "Any") -> "List[str]":
    kind = type(target).__name__
    if kind in ("Tuple", "List"):
        return [name for part in target.elts for name in _bound_names(part)]
    return _bound_names(target.value) if kind == "Starred" else [target.id] if kind == "Name" else []


def _scope_of(name: str, frame: "Any", local: "Any") -> "Any":
    code = frame.f_code
    if not code.co_flags & _IS_FUNCTION or name in code.co_varnames + code.co_cellvars + code.co_freevars:
        return local
    if name not in frame.f_globals:
        raise NameError(f"{code.co_name} has no variable {name!r}")
    return frame.f_globals


def _assign(frame: "Any", text: str) -> str:
    tree: "Any" = compile(text, "<assignment>", "exec", _ONLY_AST)
    if [type(one).__name__ for one in tree.body] not in (["Assign"], ["AugAssign"]) or "\n" in text:
        raise SyntaxError("one assignment is needed, as in n = 3")
    targets = getattr(tree.body[0], "targets", None) or [tree.body[0].target]
    local = frame.f_locals
    is_snapshot = sys.version_info < (3, 13) and frame.f_code.co_flags & _IS_FUNCTION
    scopes = {name: _scope_of(name, frame, local) for target in targets for name in _bound_names(target)}
    names = {**frame.f_globals, **local}  # a comprehension would not see separate local variables
    exec(compile(tree, "<assignment>", "exec"), names)
    if is_snapshot:
        local = frame.f_locals  # the statement may have called a closure that assigns too
    for name, scope in scopes.items():
        scope[name] = names[name]
    if is_snapshot:
        globals()["store_locals"](frame)
        local.clear()
    source = text.encode()[targets[0].col_offset:targets[0].end_col_offset].decode()
    return f"({source})" if type(targets[0]).__name__ == "Tuple" else source


def assign(level: int, text: str) -> str:
    """Replies with an error or with an expression for the target. The script's own code must call this."""
    if "store_locals" not in globals():  # the library of an older image
        return ascii(("Python variables can be assigned only in the live job.", None))
    try:
        return ascii(("", _assign(sys._getframe(level + 2), text.strip())))
    except BaseException as error:
        reason = error.msg if isinstance(error, SyntaxError) else str(error).partition("\n")[0][:300]
        return ascii((f"{type(error).__name__}: {reason}", None))
