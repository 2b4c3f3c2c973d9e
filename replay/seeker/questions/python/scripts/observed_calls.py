"""Observers of calls. They run after observer_base.py."""
TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any, Dict, Iterator, List, Sequence, Tuple

    from observer_base import (ASSIGNED, CALL, CALLEE, LINE, MISSING, ONLY_AST, RETURN, FRAMES, STALE, Observer, Source,
                               blocks, conditions, expressions, head_of, kind_of, named_text, named_value, record)

_STAR_ARGUMENTS = 0x4 | 0x8


class Stacks(Observer):
    """The user's frames at each MPI call, outermost first, and the last line since the previous call."""

    _line = 0

    def move(self, frame: "Any", depth: int, before: int, line: int) -> None:
        self._line = line or self._line

    def needs(self, code: "Any", path: str, is_users: bool) -> bool:
        return is_users

    def calls_mpi(self, frame: "Any") -> None:
        places = []
        while frame is not None:
            if self.path_of(frame):
                places.append(named_text(self.path_of(frame), frame.f_code.co_name, number=frame.f_lineno))
            frame = frame.f_back
        self.output.append(record(FRAMES, self._line, values=places[::-1]))
        self._line = 0


class Calls(Observer):
    """The calls of NAME or CLASS.NAME."""

    def __init__(self, name: str, only_users: bool) -> None:
        super().__init__()
        self._name, self._only_users = name, only_users

    def needs(self, code: "Any", path: str, is_users: bool) -> bool:
        if self._only_users and not is_users:
            return False
        if hasattr(code, "co_qualname"):
            return f".{code.co_qualname}".endswith(f".{self._name}")
        return bool(code.co_name == self._name.rpartition(".")[2])

    def move(self, frame: "Any", depth: int, before: int, line: int) -> None:
        if not before:
            self.output.append(record(CALL))


def _targets(source: "Source", node: "Any") -> "Iterator[str]":
    """Those that still mean the same place after the statement."""
    roots = [*getattr(node, "targets", ()), getattr(node, "target", None),
             *(one.optional_vars for one in getattr(node, "items", ()))]
    stored = [one for root in roots if root for one in expressions(root)
              if kind_of(getattr(one, "ctx", None)) == "Store" and kind_of(one) in ("Name", "Attribute", "Subscript")]
    texts = [source.text(one) for one in stored]
    for one, text in zip(stored, texts):
        if text and not any(hasattr(part, "ctx") and source.text(part) in texts for part in list(expressions(one))[1:]):
            yield text


class Walk(Calls):
    """The frame at one depth, from one visit until it is left."""

    def __init__(self, name: str, depth: int, first: "Tuple[int, int]") -> None:
        super().__init__(name, False)
        self._depth, self._first = depth, first
        self._has_raised = False
        # By line: the statement's lines, those of which one must follow it, and its targets.
        self._assignments: "Dict[int, Tuple[range, range, str]]" = {}
        self._has_source = False
        self._compiled: "Dict[str, Any]" = {}

    def _add_assignments(self, source: "Source", node: "Any") -> None:
        # The lines do not tell whether a block on the line of its head has run.
        for one in [one for block in blocks(node) if source.starts_line(block[0]) for one in block]:
            self._add_assignments(source, one)
            head, targets = head_of(one), list(_targets(source, one))
            following = range(head.stop, blocks(one)[0][-1].end_lineno + 1) if blocks(one) else range(1 << 31)
            if head.start in self._assignments:
                targets.insert(0, self._assignments[head.start][2])
            if targets:
                self._assignments.update(dict.fromkeys(head, (head, following, "\n".join(targets))))

    def _read_source(self, frame: "Any") -> None:
        self._has_source = True
        try:
            source = Source(self.path_of(frame))
            self._add_assignments(source, source.tree())
            is_current = source.has_made(frame.f_code)
        except (OSError, SyntaxError, ValueError):
            is_current = False
        if not is_current:
            self.output.append(record(STALE, file=self.path_of(frame)))

    def _values(self, frame: "Any", texts: "Sequence[str]") -> "List[bytes]":
        names = {"_stopline" + one: conditions[one]
                 for one in ("_plain", "_container", "_reader", "_attribute", "_length")}
        names.update(conditions["_variables"](frame))
        found = []
        for text in texts:
            try:
                if text not in self._compiled and text not in names:
                    tree: "Any" = compile(text, "<target>", "eval", ONLY_AST)
                    tree.body = conditions["_guarded"](tree.body, "")
                    self._compiled[text] = compile(tree, "<target>", "eval")
                value = names[text] if text in names else eval(self._compiled[text], frame.f_globals, names)
                found.append(named_value(text, value))
            except Exception:
                found.append(named_text(text, "not plain data", MISSING))
        return found

    def _is_followed(self, depth: int) -> bool:
        return depth == self._depth and self.visit >= self._first

    def move(self, frame: "Any", depth: int, before: int, line: int) -> None:
        if not self._is_followed(depth):
            return
        code = frame.f_code
        if not self._has_source:
            self._read_source(frame)
        if not before:
            count = code.co_argcount + code.co_kwonlyargcount + bin(code.co_flags & _STAR_ARGUMENTS).count("1")
            self.output.append(record(CALL, values=self._values(frame, code.co_varnames[:count])))
        elif before in self._assignments and not self._has_raised:
            head, following, targets = self._assignments[before]
            if line not in head and line in following:
                self.output.append(record(ASSIGNED, head.start, values=self._values(frame, targets.split("\n"))))
        self._has_raised = False
        if line:
            self.output.append(record(LINE, line, self.path_of(frame), code.co_name))

    def raised(self, depth: int) -> None:
        self._has_raised = self._has_raised or self._is_followed(depth)

    def leave(self, frame: "Any", depth: int, result: "Sequence[Any]") -> None:
        code = frame.f_code
        if self._is_followed(depth):
            self.output.append(record(RETURN, values=[named_value("", one) for one in result]))
            self.is_urgent = True
        elif self._is_followed(depth - 1) and not code.co_name.startswith("<"):
            self.output.append(record(CALLEE, frame.f_back.f_lineno or 0, function=code.co_name))
