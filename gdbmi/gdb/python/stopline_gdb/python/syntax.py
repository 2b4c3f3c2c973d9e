"""Finds lines, functions and statements in Python source.

gdb's Python runs this. The rank's interpreter runs it for a file that is too new for gdb's, so the rules of
python/rank.py hold. A SyntaxError means that this interpreter cannot parse the text.
"""
TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any, Iterator, List, Optional, Set, Tuple

_SYNTAX_TREE = 0x400


def _source(path: str) -> bytes:
    with open(path, "rb") as file:
        return file.read()


def _tree(path: str) -> "Any":
    return compile(_source(path), path, "exec", _SYNTAX_TREE, True)


def _nodes(node: "Any", *kinds: str) -> "Iterator[Any]":
    """The statements at and below this node whose class or base class has one of the names, outermost first."""
    if type(node).__name__ in kinds or type(node).__mro__[1].__name__ in kinds:
        yield node
    for field in ("body", "handlers", "orelse", "finalbody", "cases"):
        for inner in getattr(node, field, ()):
            yield from _nodes(inner, *kinds)


def _functions(node: "Any") -> "Iterator[Any]":
    return _nodes(node, "FunctionDef", "AsyncFunctionDef")


def _lines_with_code(code: "Any") -> "Set[int]":
    if hasattr(code, "co_lines"):
        lines = {line for _, _, line in code.co_lines() if line}
    else:  # before Python 3.10: pairs of a step in the code and a signed step in the lines
        lines, line = set(), code.co_firstlineno
        for width, step in zip(code.co_lnotab[::2], code.co_lnotab[1::2]):
            lines |= {line} if width else set()
            line += step - 256 if step >= 128 else step
        lines.add(line)
    return lines.union(*(_lines_with_code(inner) for inner in code.co_consts if type(inner) is type(code)))


def _body_line(function: "Any") -> int:
    first = function.body[0]
    documented = type(first).__name__ == "Expr" and isinstance(getattr(first.value, "value", None), str)
    statements = [one for one in function.body[documented:] if type(one).__name__ not in ("Global", "Nonlocal")]
    return int(statements[0].lineno if statements else function.lineno)


def line_to_stop(path: str, line: int) -> "Optional[int]":
    """As in C, the line of a function's head means its body. None if no code follows."""
    tree = _tree(path)
    lines = _lines_with_code(compile(tree, path, "exec", 0, True))
    while later := [one for one in lines if one >= line]:
        line = min(later)
        heads = [one for one in _functions(tree) if one.lineno <= line < one.body[0].lineno]
        if not heads or _body_line(heads[0]) <= line:
            return line
        line = _body_line(heads[0])
    return None


def function_lines(path: str, owner: str, name: str) -> "List[int]":
    """The first lines of the bodies of these functions. `owner` is a class, or empty for all scopes."""
    if name.encode() not in _source(path):
        return []
    tree = _tree(path)
    scopes = [one for one in _nodes(tree, "ClassDef") if one.name == owner] if owner else [tree]
    return [_body_line(one) for scope in scopes for one in _functions(scope) if one.name == name]


def scope_lines(path: str, line: int, function: str) -> "List[Tuple[int, str]]":
    """The numbered lines of the function of that name around the line, or else of the whole file."""
    lines = list(enumerate((text.decode(errors="replace") for text in _source(path).splitlines()), 1))
    around = [one for one in _functions(_tree(path))
              if one.name == function.partition(" ")[0] and one.lineno <= line <= one.end_lineno]
    return lines[around[-1].lineno - 1:around[-1].end_lineno] if around else lines


def definition_lines(path: str, line: int, name: str) -> "List[Tuple[int, str]]":
    """The numbered lines of the first function or class of that name from the line on; without a name, all."""
    lines = scope_lines(path, 0, "")
    for one in _nodes(_tree(path), "FunctionDef", "AsyncFunctionDef", "ClassDef"):
        if one.name == name and one.lineno >= line:
            return lines[(line or one.lineno) - 1:one.end_lineno]
    return lines[line - 1:line] if name else lines


def statement(path: str, line: int) -> str:
    """The simple statement that includes the line, or else the line."""
    lines = _source(path).splitlines()
    part = lines[line - 1:line]
    for node in _nodes(_tree(path), "stmt"):
        if not hasattr(node, "body") and not hasattr(node, "cases") and node.lineno <= line <= node.end_lineno:
            part = lines[node.lineno - 1:node.end_lineno]
            part[-1] = part[-1][:node.end_col_offset]
            part[0] = part[0][node.col_offset:]
            break
    return " ".join(b" ".join(part).decode(errors="replace").split())


def _inner(node: "Any") -> "Iterator[Any]":
    for field in node._fields:
        part = getattr(node, field, None)
        yield from (one for one in (part if isinstance(part, list) else [part]) if hasattr(one, "_fields"))


def _calls(node: "Any") -> bool:
    return type(node).__name__ in ("Call", "NamedExpr") or any(map(_calls, _inner(node)))


def _read_paths(node: "Any", is_updated: bool = False) -> "Iterator[List[Any]]":
    """Each name, attribute or element that is read, followed by the objects that hold it."""
    kind = type(node).__name__
    if kind in ("Name", "Attribute", "Subscript") and not _calls(node):
        path = [node]
        while type(path[-1]).__name__ in ("Attribute", "Subscript"):
            path.append(path[-1].value)
        if is_updated or type(node.ctx).__name__ == "Load":
            yield path
        for part in path:
            yield from _read_paths(part.slice) if hasattr(part, "slice") else ()
        return
    own = {name.id for loop in getattr(node, "generators", ()) for name in [loop.target, *_inner(loop.target)]
           if hasattr(name, "id")}
    for inner in _inner(node):
        if type(inner).__mro__[1].__name__ != "stmt" and kind != "Lambda":
            paths = _read_paths(inner, kind == "AugAssign" and inner is node.target)
            yield from (path for path in paths if getattr(path[-1], "id", "") not in own)


def reads(path: str, line: int) -> "List[List[str]]":
    """The paths of the innermost statement at the line, as text."""
    lines = _source(path).splitlines()
    around = [one for one in _nodes(_tree(path), "stmt") if one.lineno <= line <= one.end_lineno]
    return [[lines[one.lineno - 1][one.col_offset:one.end_col_offset].decode(errors="replace")
             for one in found if one.lineno == one.end_lineno]
            for node in around if node is around[-1] or node.lineno == line for found in _read_paths(node)]


def check_expression(text: str) -> None:
    compile(text.strip() or "0", "<condition>", "eval", _SYNTAX_TREE)
