"""The observer for `why`. It runs after observer_base.py.

The syntax gives the guards of a target statement: the branches around it, and those that leave before it. The line
that follows a guard's head tells which way it has gone.
"""
TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any, Dict, Iterator, List, Sequence, Tuple

    from observer_base import (AWAY, CALL, LINE, STALE, TARGET, TEST, TOWARDS, Observer, Source, blocks, children,
                               expressions, first_line, head_of, kind_of, named_text, record)

_FUNCTIONS = ("FunctionDef", "AsyncFunctionDef")
_SCOPES = (*_FUNCTIONS, "ClassDef", "Module")
_LOOPS = ("For", "AsyncFor", "While")
_MOST_OPERANDS = 8


def _lines_of(block: "Sequence[Any]") -> range:
    return range(first_line(block[0]), block[-1].end_lineno + 1)


def _operands(source: "Source", node: "Any") -> "Iterator[Tuple[str, bool]]":
    """Each text, and whether only a method of it is called."""
    is_length = kind_of(node) == "Call" and getattr(node.func, "id", "") == "len"
    calls = sum(kind_of(one) in ("Call", "NamedExpr") for one in expressions(node))
    if (is_length or kind_of(node) in ("Name", "Attribute", "Subscript")) and calls == is_length:
        if is_length or kind_of(node.ctx) == "Load":
            yield source.text(node), False
    elif hasattr(node, "generators"):
        yield from _operands(source, node.generators[0].iter)
    elif kind_of(node) != "Lambda":
        for inner in children(node):
            if inner is not getattr(node, "func", None):
                yield from _operands(source, inner)
            elif kind_of(inner) == "Attribute":
                yield from ((text, True) for text, _ in _operands(source, inner.value))


class _Guard:
    def __init__(self, source: "Source", node: "Any", way: range, is_way_there: bool) -> None:
        self.head, self.way, self.is_way_there = head_of(node), way, is_way_there
        self.encloses = False
        tested = [getattr(node, field) for field in ("test", "iter", "subject") if hasattr(node, field)]
        self._operands = dict(one for part in tested for one in _operands(source, part) if one[0])

    def operands(self, frame: "Any") -> "List[bytes]":
        return [named_text(text, "") for text, is_owner in self._operands.items()
                if not is_owner or kind_of(frame.f_globals.get(text.partition(".")[0])) != "module"][:_MOST_OPERANDS]


def _exits(source: "Source", node: "Any", target: int, kinds: "Sequence[str]") -> "Iterator[_Guard]":
    """The branches in an earlier statement that jump past the target, the last one first."""
    for block in reversed(blocks(node)) if kind_of(node) not in _SCOPES else ():
        is_inner_loop = kind_of(node) in _LOOPS and block is node.body
        for inner in reversed(block):
            yield from _exits(source, inner, target, ("Return", "Raise") if is_inner_loop else kinds)
        if kind_of(node) != "If" or kind_of(block[-1]) not in kinds:
            continue
        if block is not node.body or source.starts_line(block[0]):
            yield _Guard(source, node, _lines_of(block), False)
        else:
            first = block[-1].end_lineno + 1 if kind_of(block[-1]) in ("Break", "Continue") else 1
            guard = _Guard(source, node, range(first, target + 1), True)
            guard.head = range(node.lineno, block[-1].end_lineno + 1)
            yield guard


def _enclosing(source: "Source", node: "Any", block: "List[Any]") -> "Iterator[_Guard]":
    is_branch = kind_of(node) in ("If", *_LOOPS)
    is_clause = hasattr(node, "cases") or (hasattr(node, "handlers") and block not in (node.body, node.finalbody))
    if is_clause or (is_branch and not (kind_of(node) == "While" and kind_of(node.test) == "Constant")):
        guard = _Guard(source, node, _lines_of(block), True)
        guard.encloses = True
        if is_clause:
            guard.head = range(node.lineno, guard.way.start)
        yield guard


def _has_code(node: "Any") -> bool:
    if kind_of(node) in ("Expr", "AnnAssign"):
        return node.value is not None and (kind_of(node), kind_of(node.value)) != ("Expr", "Constant")
    return kind_of(node) not in ("Global", "Nonlocal", *_FUNCTIONS)


def _statements(node: "Any", outer: "Tuple[Any, ...]" = ()) -> "Iterator[Tuple[Any, ...]]":
    """Each statement with code, followed by those around it."""
    for inner in [one for block in blocks(node) for one in block]:
        if _has_code(inner):
            yield (inner, node, *outer)
        yield from _statements(inner, (node, *outer))


class _Target:
    def __init__(self, source: "Source", chain: "Sequence[Any]") -> None:
        self.head = head_of(chain[0])
        # Control comes back to the head of a `with` when it leaves.
        self.within = _lines_of(chain[:1]) if hasattr(chain[0], "items") else self.head
        self.guards: "List[_Guard]" = []
        for inner, node in zip(chain, chain[1:]):
            block = next(one for one in blocks(node) if inner in one)
            for earlier in reversed(block[:block.index(inner)]):
                self.guards += _exits(source, earlier, self.head[-1], ("Return", "Raise", "Break", "Continue"))
            if kind_of(node) in _SCOPES:
                self.scope = (node.name, first_line(node)) if hasattr(node, "name") else ("<module>", 0)
                break
            self.guards += _enclosing(source, node, block)

    def is_in(self, code: "Any") -> bool:
        return self.scope in ((code.co_name, code.co_firstlineno), (code.co_name, 0))

    def records(self, frame: "Any", path: str, before: int, line: int) -> "Iterator[bytes]":
        own = self.head.start, 0, False
        if not before:
            yield record(CALL, file=path, guard=own)
        for order, one in enumerate(self.guards):
            guard = self.head.start, order, one.encloses
            if line in one.head and before not in one.head:
                yield record(TEST, line, path, values=one.operands(frame), guard=guard)
            elif before in one.head and line not in one.head:
                leads_there = line != 0 and (line in one.way) == one.is_way_there
                yield record(TOWARDS if leads_there else AWAY, one.head.start, path, guard=guard)
        if line in self.head and before not in self.within:
            yield record(LINE, line, path, guard=own)


class Branches(Observer):
    """The target is the statement at a line. With `callees`, they are the statements that call such a name."""

    def __init__(self, file: str, line: int, callees: "Sequence[str]") -> None:
        super().__init__()
        self._file, self._line, self._callees = file, line, callees
        self._targets: "Dict[str, Tuple[_Target, ...]]" = {}
        self._moves: "Dict[Tuple[str, int, int], Tuple[bytes, ...]]" = {}

    def _calls(self, node: "Any") -> bool:
        return any(kind_of(one) == "Call" and getattr(one.func, "id", getattr(one.func, "attr", "")) in self._callees
                   for one in expressions(node))

    def _find_targets(self, source: "Source") -> "Tuple[_Target, ...]":
        if self._callees and not any(name.encode() in source.data for name in self._callees):
            return ()
        if self._callees:
            chains = [one for one in _statements(source.tree()) if self._calls(one[0])]
        else:
            chains = [one for one in _statements(source.tree()) if head_of(one[0])[-1] >= self._line][:1]
        return tuple(_Target(source, one) for one in chains)

    def needs(self, code: "Any", path: str, is_users: bool) -> bool:
        is_named = path == self._file or path.endswith("/" + self._file)
        if not is_named and not (self._callees and is_users):
            return False
        if path not in self._targets:
            self._targets[path] = self._find_targets(Source(path))
            self.output += [record(TARGET, 0, path, one.scope[0], guard=(one.head.start, 0, False))
                            for one in self._targets[path]]
        is_needed = any(one.is_in(code) for one in self._targets[path])
        if (is_needed or self.output) and not Source(path).has_made(code):
            self.output.append(record(STALE, file=path))
        return is_needed

    def move(self, frame: "Any", depth: int, before: int, line: int) -> None:
        path = self.path_of(frame)
        if (path, before, line) not in self._moves:
            self._moves[path, before, line] = tuple(
                one for target in self._targets[path] if target.is_in(frame.f_code)
                for one in target.records(frame, path, before, line))
        self.output += self._moves[path, before, line]
