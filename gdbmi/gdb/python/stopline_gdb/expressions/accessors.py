"""Hands the operands with accessors, such as grid(i, j) or domain.e(3), to the seeker's evaluator.

Each becomes a call of $_stopline_part(). Its subscripts stay outside, so that they can be anything that gdb evaluates.
"""
import contextlib
import functools
import json
import re
from typing import Any, Callable, Iterator, List, NamedTuple, Optional

import gdb  # type: ignore

from stopline_gdb.expressions import dialogue, maps
from stopline_gdb.expressions.pointers import has_variable_rows
from stopline_gdb.expressions.shapes import Shape
from stopline_gdb.frames.viewpoint import Viewpoint
from stopline_gdb.source.statements import closing_token, references, tokens

Evaluate = Callable[[str], Any]
_CLASSES = (gdb.TYPE_CODE_STRUCT, gdb.TYPE_CODE_UNION)
_SEQUENCES = (gdb.TYPE_CODE_PTR, gdb.TYPE_CODE_ARRAY)
_OPERATORS = {"sizeof", "alignof", "_Alignof", "typeof", "__typeof", "__typeof__", "decltype"}
_NAME = re.compile(r"(?:::)?[A-Za-z_$][\w:$]*")
_in_copy: List[bool] = []  # It is empty in the gdb of a rank.


class _Pattern(NamedTuple):
    """An operand whose numeric subscripts have been replaced by names."""
    text: str
    subscripts: List[str]
    arguments: List[dialogue.Argument]


class _Expanded(NamedTuple):
    text: str
    refusals: List[str]
    called_objects: List[str]


def _plain(kind: Any) -> Any:
    kind = kind.strip_typedefs()
    return _plain(kind.target()) if kind.code in (gdb.TYPE_CODE_REF, gdb.TYPE_CODE_RVALUE_REF) else kind.unqualified()


def _lineage(kind: Any) -> Iterator[Any]:
    yield kind
    for field in kind.fields():
        if field.is_base_class:
            yield from _lineage(_plain(field.type))


def _field(kind: Any, name: str) -> Any:
    for field in kind.fields():
        inner = _field(_plain(field.type), name) if not field.name and _plain(field.type).code in _CLASSES else None
        if inner is not None or (field.name == name and not field.is_base_class):
            return field if inner is None else inner
    return None


def _arguments(words: List[str]) -> Iterator[List[str]]:
    start = position = 0
    while position < len(words):
        if words[position] == ",":
            yield words[start:position]
            start = position + 1
        position = (closing_token(words, position) if words[position] in ("(", "[") else position) + 1
    if words:
        yield words[start:]


def _suffix_ends(words: List[str], start: int) -> List[int]:
    """The ends of the name or parentheses at `start`, and of each subscript, call and member after it."""
    ends = [closing_token(words, start) + 1 if words[start] == "(" else start + 1]
    while ends[-1] < len(words):
        if words[ends[-1]] in ("(", "["):
            ends.append(closing_token(words, ends[-1]) + 1)
        elif words[ends[-1]] in (".", "->") and _NAME.fullmatch("".join(words[ends[-1] + 1:ends[-1] + 2])):
            ends.append(ends[-1] + 2)
        else:
            break
    return ends


def _argument(text: str, evaluate: Evaluate) -> Optional[dialogue.Argument]:
    with contextlib.suppress(gdb.error, ValueError), gdb.with_parameter("may-call-functions", False):
        return dialogue.argument_of(evaluate(text))
    return dialogue.Argument("s4", 0)  # Its true type is known when it has a value.


def _type_of(text: str, evaluate: Evaluate) -> Any:
    """None if it is unknown."""
    with contextlib.suppress(gdb.error, ValueError), gdb.with_parameter("may-call-functions", False):
        return evaluate(text).type
    with contextlib.suppress(gdb.error):  # it has no value at present
        return gdb.parse_and_eval(f"(__typeof__(&({text}))) 0").type.target()
    return None


def _owner_of_at(callee: str) -> str:
    """The object of which the text names the method at(). Otherwise it is empty."""
    match = re.fullmatch(r"(.+)(\.|->)at", callee)
    return "" if match is None else match[1] if match[2] == "." else f"(*{match[1]})"


def _pattern(words: List[str], evaluate: Evaluate) -> _Pattern:
    ends = _suffix_ends(words, 0)
    text, subscripts = " ".join(words[:ends[0]]), []
    arguments: List[dialogue.Argument] = []
    for start, end in zip(ends, ends[1:]):
        parts = []
        for one in map(" ".join, _arguments(words[start + 1:end - 1])):
            argument = None if '"' == one[:1] else _argument(one, evaluate)
            parts.append(one if argument is None else f"_stopline_{len(arguments)}")
            if argument is not None:
                subscripts.append(one)
                arguments.append(argument)
        text += words[start] + ", ".join(parts) + words[end - 1]
    return _Pattern(" ".join([text, *words[ends[-1]:]]), subscripts, arguments)


def _needs_seeker(view: Viewpoint, words: List[str]) -> bool:
    """gdb itself subscripts arrays, and calls the functions that have code of their own."""
    if words[0].startswith("$") or not ("(" in words[1:] or "[" in words):
        return False
    if words[0] != "(" and words[1] == "(" and gdb.lookup_symbol("this", view.block)[0] is None:
        with contextlib.suppress(gdb.error):
            return bool(gdb.parse_and_eval(words[0]).type.code != gdb.TYPE_CODE_FUNC)
    return "(" in words or not _is_builtin(view.block, " ".join(words))


class _Expansion:
    def __init__(self, view: Viewpoint, evaluate: Evaluate, function: str) -> None:
        self._view, self._evaluate, self._function = view, evaluate, function
        self.refusals: List[str] = []
        self.called_objects: List[str] = []  # Their operator() is left to a call of the program.

    def _handed_over(self, words: List[str], is_typed: bool) -> Optional[str]:
        if not _needs_seeker(self._view, words):
            return None
        pattern = _pattern(words, self._evaluate)
        reply = dialogue.check(pattern.text, pattern.arguments)
        self.refusals += [f"{reply['unsupported']}."] if reply.get("unsupported") else []
        with contextlib.suppress(gdb.error, KeyError):
            kind = dialogue.type_of(reply)
            subscripts = "".join(f", {self.expand(tokens(one))}" for one in pattern.subscripts)
            call = f"{self._function}({json.dumps(pattern.text)}, $pc{subscripts})"
            # Where gdb only needs the type, it takes the result of a helper for an int.
            return f"(*({kind} *) 0)" if is_typed else call
        return None

    def _entry(self, owner: str, key: str) -> Optional[str]:
        """None unless `owner` is a map."""
        found = _type_of(owner, self._evaluate)
        kind = maps.value_type(found) if found is not None else None
        with contextlib.suppress(gdb.error):  # the cast gives gdb the type without a call
            if kind is not None and gdb.parse_and_eval(f"({kind} *) 0") is not None:
                return f"(*({kind} *) $_stopline_entry({owner}, {key}))"
        return None if kind is None else f"(*$_stopline_entry({owner}, {key}))"

    def _is_object(self, text: str) -> bool:
        kind = _type_of(text, self._evaluate) if not text.endswith("operator") else None
        return kind is not None and _plain(kind).code in _CLASSES

    def _operand(self, words: List[str], is_typed: bool) -> str:
        """The seeker gets the longest start that it can evaluate."""
        ends = _suffix_ends(words, 0)
        text, done = "", 0
        may_have_map = words[0].startswith("$") or _needs_seeker(self._view, words)
        for end in reversed(ends[1:]):
            call = self._handed_over(words[:end], is_typed) if words[end:end + 1] != ["("] else None
            if call is not None:
                text, done = call, end
                break
        for start, end in zip([0, *ends], ends):
            if end > done:
                is_group = words[start] in ("(", "[")
                inner = self.expand(words[start + 1:end - 1], is_typed) if is_group else ""
                owner = text if words[start] == "[" else _owner_of_at(text)
                entry = self._entry(owner, inner) if is_group and owner and may_have_map else None
                if words[start] == "(" and text and entry is None and self._is_object(text):
                    self.called_objects.append("".join(words[:start]))
                text = entry or text + words[start] + inner + words[end - 1] * (end - start > 1)
        return text

    def expand(self, words: List[str], is_typed: bool = False) -> str:
        done: List[str] = []
        position = 0
        while position < len(words):
            word, end = words[position], position + 1
            if word not in _OPERATORS and (word == "(" or _NAME.fullmatch(word)):
                end = _suffix_ends(words, position)[-1]
                word = self._operand(words[position:end], is_typed or bool(set(done[-1:]) & _OPERATORS))
            done.append(word)
            position = end
        return " ".join(done)


@functools.lru_cache(maxsize=256)
def _expansion(view: Viewpoint, text: str, evaluate: Evaluate, function: str) -> _Expanded:
    expansion = _Expansion(view, evaluate, function)
    try:
        result = expansion.expand(tokens(text))
    except (IndexError, RecursionError, RuntimeError):  # gdb reports bad syntax itself
        return _Expanded(text, [], [])
    is_same = "".join(result.split()) == "".join(text.split())
    return _Expanded(text if is_same else result, expansion.refusals, expansion.called_objects)


def _expanded(text: str, evaluate: Evaluate, function: str) -> _Expanded:
    view = Viewpoint.of_frame() if re.search(r"[\w)\]]\s*[(\[]", text) and gdb.selected_thread() else None
    if view is None or view.fortran:
        return _Expanded(text, [], [])
    return _expansion(view, text, evaluate, function)


def expand(text: str, evaluate: Evaluate, function: str = "$_stopline_part") -> str:
    found = _expanded(text, evaluate, function)
    if found.called_objects and not _in_copy:
        raise ValueError(f"The operator() of {found.called_objects[0]} has to be called, which only `print`, `origin` "
                         f"and `writes` do. {''.join(found.refusals[:1])}".rstrip())
    return found.text


def allow_call_operators() -> None:
    """This gdb's process is a copy of the rank, so a call cannot change the job."""
    _in_copy.append(True)


def refusal(text: str, evaluate: Evaluate) -> str:
    """Why the seeker has left a call in the expression to gdb."""
    return "".join(_expanded(text, evaluate, "$_stopline_part").refusals[:1])


def part(pattern: str, subscripts: List[Any], evaluate: Evaluate) -> Any:
    """The value of an operand that expand() has replaced."""
    arguments = [one for one in map(dialogue.argument_of, subscripts) if one is not None]
    if len(arguments) != len(subscripts):
        raise ValueError("A subscript is no number.")
    return dialogue.value_of(pattern, arguments, evaluate)


def matrix(text: str, evaluate: Evaluate, prefers_brackets: bool) -> Optional[Shape]:
    """The elements of the object that the text names. None unless it has a matrix class."""
    words = tokens(text)
    pattern = _pattern(words, evaluate) if words[0] != "*" else _Pattern(text, [], [])
    arguments = [one for one in (dialogue.argument_of(evaluate(one)) for one in pattern.subscripts) if one is not None]
    return dialogue.matrix_of(pattern.text, arguments, evaluate, prefers_brackets)


def _is_builtin(block: Any, text: str) -> bool:
    """The name, with its members and subscripts, calls no method of the program."""
    words = tokens(text.lstrip("*"))
    symbol, is_member = gdb.lookup_symbol(words[0], block)
    if symbol is None and not is_member:
        return True
    if is_member:
        symbol, words = gdb.lookup_symbol("this", block)[0], ["this", "->", *words]
    kind, position = _plain(symbol.type), 1
    while position < len(words) and words[position] != "(":
        if words[position] == "[" and (kind.code not in _SEQUENCES or has_variable_rows(kind)):
            return False
        kind = _plain(kind.target()) if kind.code in _SEQUENCES else kind
        if words[position] == "[":
            position = closing_token(words, position) + 1
            continue
        owners = _lineage(kind) if kind.code in _CLASSES else ()
        fields = (_field(owner, words[position + 1]) for owner in owners)
        field = next((one for one in fields if one is not None), None)
        if field is None:
            return "(" not in words[position:] and "[" not in words[position:]
        kind, position = _plain(field.type), position + 2
    return position >= len(words) or kind.code not in _CLASSES


def may_expand(address: int, text: str) -> bool:
    """A breakpoint's condition may call an accessor."""
    block = gdb.block_for_pc(address)
    return block is not None and any(
        one.inner and (not _is_builtin(block, one.text) or any(may_expand(address, inner) for inner in one.inner))
        for one in references(text, False))


gdb.events.clear_objfiles.connect(lambda _event: _expansion.cache_clear())
