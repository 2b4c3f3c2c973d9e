"""Replaces calls of small C and C++ functions by the expressions that they return: domain.e(3) becomes domain.m_e[3].

The debug information chooses the function and places it in its source. A call stays unless its meaning is certain.
"""
import contextlib
import functools
import os
import re
from typing import Any, Dict, Iterator, List, NamedTuple, Optional, Set, Tuple

import gdb  # type: ignore

from stopline_gdb.expressions.pointers import has_variable_rows
from stopline_gdb.frames.dwarf import Description, code_of, functions_named, objfile_at
from stopline_gdb.source.statements import assigns, closing_token, masked, references, tokens

_NUMBERS = (gdb.TYPE_CODE_INT, gdb.TYPE_CODE_FLT, gdb.TYPE_CODE_BOOL, gdb.TYPE_CODE_CHAR)
_CLASSES = (gdb.TYPE_CODE_STRUCT, gdb.TYPE_CODE_UNION)
_SEQUENCES = (gdb.TYPE_CODE_PTR, gdb.TYPE_CODE_ARRAY)
_KEYWORDS = {"bool", "char", "short", "int", "long", "signed", "unsigned", "float", "double", "const", "static_cast",
             "sizeof", "true", "false", "nullptr"}
_NAME = re.compile(r"(?:::)?[A-Za-z_$][\w:$]*")
_DEEPEST = 8


class _Unproven(Exception):
    """The text completes "NAME cannot be evaluated: "."""


class _Object(NamedTuple):
    text: str
    arrow: str  # between it and a member
    kind: Any


def _plain(kind: Any) -> Any:
    kind = kind.strip_typedefs()
    return _plain(kind.target()) if kind.code in (gdb.TYPE_CODE_REF, gdb.TYPE_CODE_RVALUE_REF) else kind.unqualified()


def _type_of(text: str) -> Any:
    """It neither calls nor assigns. None if gdb does not know."""
    with contextlib.suppress(gdb.error):
        return _plain(gdb.parse_and_eval(f"(__typeof__(&({text})))0").type.target())
    with contextlib.suppress(gdb.error):
        return _plain(gdb.parse_and_eval(f"(__typeof__({text}))0").type)
    with contextlib.suppress(gdb.error):
        if not assigns(text, False) and not re.search(r"[\w\]]\s*\(", text):  # an object in registers
            return _plain(gdb.parse_and_eval(text).type)
    return None


def _enclosed(text: str) -> str:
    return text if re.fullmatch(r"(?:[\w.:]|->|\(_*\)$|\[_*\])+", masked(text)) else f"({text})"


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


def _stem(name: Optional[str]) -> str:
    """Without template arguments and scopes."""
    name, count = name or "", 1
    while count:
        name, count = re.subn(r"<[^<>]*>", "", name)
    return name.split("::")[-1]


def _is_named(kind: Any, owner: str) -> bool:
    if owner == kind.name or _stem(owner) != _stem(kind.name):
        return bool(owner == kind.name)
    with contextlib.suppress(gdb.error):  # gdb spells some template arguments differently
        return bool(_plain(gdb.lookup_type(owner)).name == kind.name)
    return False


def _is_same_number(kind: Any, name: str) -> bool:
    wanted = _type_of(f"({name})0")
    return wanted is not None and kind.code in _NUMBERS and (kind.code, kind.sizeof, kind.is_signed) == (
        wanted.code, wanted.sizeof, wanted.is_signed)


def _converted(text: str, declared: str) -> str:
    """`declared` is a number's type, * for a pointer, or = and the name of another type."""
    kind = _type_of(text)
    if kind is not None and declared[:1].isidentifier() and kind.code in (*_NUMBERS, gdb.TYPE_CODE_ENUM):
        return text if _is_same_number(kind, declared) else f"({declared}){_enclosed(text)}"
    if kind is None or not (kind.code in _SEQUENCES if declared == "*"
                            else declared[0] == "=" and _stem(declared[1:]) == _stem(kind.name)):
        raise _Unproven(f"the type of {text} is unknown or needs a conversion")
    return text


def _outer_scopes(scope: str) -> Iterator[str]:
    parts = re.findall(r"(?:<.*>|[^:])+", scope)
    for count in range(len(parts), -1, -1):
        yield "".join(f"{part}::" for part in parts[:count] if "anonymous" not in part)


class _Scope:
    """The user's expression, whose names gdb looks up."""

    def __init__(self, code: int) -> None:
        self.code = code
        self.depth = 0
        self.refusals: List[str] = []
        self.unresolved: Set[str] = set()

    def name(self, word: str, _is_called: bool) -> str:
        return word

    def this(self) -> Optional[_Object]:
        kind = _type_of("*this")
        return _Object("this", "->", kind) if kind is not None else None

    def scope(self) -> str:
        return re.sub(r"(?:^|::)[^:(]*(?:\(.*)?$", "", gdb.selected_frame().name() or "")

    def refuse(self, name: str, why: Exception) -> None:
        self.refusals.append(f"{name} cannot be evaluated from its source: {why}.")

    def _choose(self, candidates: List[Description], arguments: List[str]) -> List[Description]:
        """The overloads that the arguments can mean."""
        candidates = [one for one in candidates if len(one["types"]) == len(arguments)]
        # Arguments of other types would make another instance of a template.
        converting = [one for one in candidates if not one["template"]]
        if len(candidates) == len(converting) == 1:
            return candidates
        kinds = [_type_of(argument) for argument in arguments]
        exact = [one for one in candidates if all(kind is not None and (
            _is_same_number(kind, name) if name[:1].isidentifier() else kind.code not in _NUMBERS and one in converting)
            for kind, name in zip(kinds, one["types"]))]
        if not exact and converting != candidates:
            raise _Unproven("the program has no instance of its template for these types")
        return [one for one in exact if one in converting] or exact or candidates

    def _inline(self, overloads: List[Description], target: Optional[_Object], owner: Any, arguments: List[str]) -> str:
        if self.depth == _DEEPEST or any(assigns(one, False) for one in [*arguments, target.text if target else ""]):
            raise _Unproven("it is recursive, or an argument has side effects")
        results = set()
        for one in self._choose(overloads, arguments):
            if one["virtual"]:
                raise _Unproven("it is virtual")
            if not os.path.isfile(one["file"]):
                raise _Unproven(f"{one['file']} is missing")
            if os.path.getmtime(one["file"]) > os.path.getmtime(objfile_at(self.code).filename):
                raise _Unproven(f"{one['file']} is newer than the program")
            code = " ".join(one["returned"])
            if len(one["parameters"]) != len(arguments) or assigns(code, False) or not re.fullmatch("[^\"'{]+", code):
                raise _Unproven("it does more than return an expression")
            known = [(name, kind, str(value)) for name, kind, value in one["constants"] if kind[:1].isidentifier()]
            known += zip(one["parameters"], one["types"], arguments)
            values = {name: _enclosed(_converted(text, kind)) for name, kind, text in known}
            body = _Body(self, one["owner"], values, target, owner)
            results.add(_converted(body.expand(tokens(re.sub(r"\bthis -> (?=\w)", "$", code))), one["result"]))
        if len(results) != 1:
            raise _Unproven("several overloads fit" if results else "no overload has so many parameters")
        return _enclosed(results.pop())

    def _method(self, target: _Object, name: str, arguments: List[str]) -> Optional[str]:
        """None if the class has no such method."""
        functions = functions_named(self.code, name, target.kind.name or "")
        for kind in _lineage(target.kind):
            own = [one for one in functions if one["member"] and _is_named(kind, one["owner"])]
            if own:
                return self._inline(own, target, kind, arguments)
        return None

    def _function(self, name: str, arguments: List[str]) -> Optional[str]:
        this, own = self.this(), name.split("::")[-1]
        result = self._method(this, name, arguments) if this is not None and name == own else None
        if result is None:
            visible = {scope + name for scope in _outer_scopes(self.scope())}
            functions = [one for one in functions_named(self.code, own, "")
                         if not one["member"] and next(_outer_scopes(one["owner"])) + own in visible]
            result = self._inline(functions, None, None, arguments) if functions else None
        return result

    def _call(self, callee: List[str], bracket: str, arguments: List[str]) -> Optional[str]:
        """`callee` is an expression, and perhaps an arrow and a member's name."""
        # In a function's code, a name that is still there has no meaning yet.
        kind = None if callee[0] in self.unresolved else _type_of("".join(callee))
        if kind is not None and kind.code in _CLASSES:
            return self._method(_Object("".join(callee), ".", kind), "operator" + bracket, arguments)
        if bracket == "[]" or (kind is not None and kind.code not in (gdb.TYPE_CODE_FUNC, gdb.TYPE_CODE_METHOD)):
            return None
        if len(callee) == 1:
            is_callable = kind is not None and kind.code == gdb.TYPE_CODE_FUNC and self.this() is None
            return self._function(callee[0], arguments) if _NAME.fullmatch(callee[0]) and not is_callable else None
        text, arrow, kind = callee[0], callee[1], _type_of(callee[0])
        if kind is not None and (kind.code in _SEQUENCES or arrow == "->"):
            text, arrow = (text, "->") if kind.code in _SEQUENCES else (f"(*{text})", ".")
            kind = _type_of(f"*{callee[0]}")
        if kind is None or kind.code not in _CLASSES:
            return None
        return self._method(_Object(text, arrow, kind), callee[2], arguments)

    def _applied(self, callee: List[str], bracket: str, inner: List[str]) -> str:
        arguments = [self.expand(argument) for argument in _arguments(inner)]
        name = callee[-1]
        try:
            result = None if name in _KEYWORDS else self._call(callee, bracket, arguments)
            if result is not None:
                return result
            if self.depth and bracket == "()" and name not in _KEYWORDS:
                if name.startswith("(") and _type_of(f"{name}0") is not None and len(arguments) == 1:  # a type
                    return _enclosed(name + _enclosed(arguments[0]))
                raise _Unproven(f"it calls {name}")
        except _Unproven as why:
            if self.depth and bracket == "()":
                raise
            self.refuse(name, why)
        return "".join(callee) + bracket[0] + ", ".join(arguments) + bracket[1]

    def expand(self, words: List[str]) -> str:
        done: List[str] = []
        chain: List[str] = []  # the operand that is being read, as for _call()
        position = 0
        while position < len(words):
            word = words[position]
            if word in ("(", "["):
                end = closing_token(words, position)
                bracket, inner = word + words[end], words[position + 1:end]
                chain = [self._applied(chain, bracket, inner) if chain else word + self.expand(inner) + words[end]]
                position = end
            elif chain and word in (".", "->") and _NAME.fullmatch("".join(words[position + 1:position + 2])):
                position += 1
                chain = ["".join(chain), word, words[position]]
            else:
                done += ["".join(chain)] if chain else []
                chain = [self.name(word, words[position + 1:position + 2] == ["("])] if _NAME.fullmatch(word) else []
                done += [] if chain else [word]
            position += 1
        return " ".join([*done, "".join(chain)]).strip()


class _Body(_Scope):
    """The expression that a function returns. Its names must not find the user's variables."""

    def __init__(self, caller: _Scope, scope: str, values: Dict[str, str], target: Optional[_Object],
                 owner: Any) -> None:
        super().__init__(caller.code)
        self.depth = caller.depth + 1
        self._scope, self._values, self._target, self._owner = scope, values, target, owner

    def this(self) -> Optional[_Object]:
        return self._target

    def scope(self) -> str:
        return self._scope

    def _member(self, word: str) -> Optional[str]:
        owners = [kind.name for kind in _lineage(self._owner) if _field(kind, word) is not None] if self._target else []
        if not owners or self._target is None:
            return None
        if [kind.name for kind in _lineage(self._target.kind) if _field(kind, word) is not None] != owners:
            raise _Unproven(f"another class has a member {word} too")
        return self._target.text + self._target.arrow + word

    def name(self, word: str, is_called: bool) -> str:
        if word in _KEYWORDS or word in self._values:
            return self._values.get(word, word)
        if word == "this" and self._target is not None:
            return self._target.text if self._target.arrow == "->" else f"(&{self._target.text})"
        word = word.lstrip("$")  # it stands for this->
        member = self._member(word)
        if member is not None:
            return member
        statics = gdb.block_for_pc(self.code).static_block
        for scope in _outer_scopes(self._scope):
            symbol = gdb.lookup_symbol(scope + word, statics)[0]
            kind = _plain(symbol.type) if symbol is not None else None
            if symbol is None or kind is None or symbol.is_function:
                continue
            if symbol.addr_class == gdb.SYMBOL_LOC_TYPEDEF and kind.code in _NUMBERS:
                return f"({kind})" if is_called else str(kind)
            if kind.code in (gdb.TYPE_CODE_INT, gdb.TYPE_CODE_ENUM) and symbol.is_constant:
                return _enclosed(str(int(symbol.value())))
            if symbol.is_variable and not symbol.needs_frame and symbol.value().address is not None:
                return _enclosed(scope + word if scope else f"*({kind}*){int(symbol.value().address):#x}"
                                 if kind.code in _NUMBERS else f"::{word}")
        if not is_called:
            raise _Unproven(f"it uses {word}, which may be a macro")
        self.unresolved.add(word)
        return word


def _arguments(words: List[str]) -> Iterator[List[str]]:
    start = position = 0
    while position < len(words):
        if words[position] == ",":
            yield words[start:position]
            start = position + 1
        position = (closing_token(words, position) if words[position] in ("(", "[") else position) + 1
    if words:
        yield words[start:]


@functools.lru_cache(maxsize=256)
def _expansion(code: int, _function: str, text: str) -> Tuple[str, List[str]]:
    scope, words = _Scope(code), tokens(text)
    try:
        result = scope.expand(words)
    except (IndexError, RecursionError, RuntimeError, OSError):  # gdb reports bad syntax itself
        return text, []
    return text if "".join(result.split()) == "".join(text.split()) else result, scope.refusals


def _expanded(text: str) -> Tuple[str, List[str]]:
    if not re.search(r"[\w)\]]\s*[(\[]", text) or not gdb.selected_thread():
        return text, []
    frame = gdb.selected_frame()
    return _expansion(code_of(frame), frame.name() or "", text) if frame.function() is not None else (text, [])


def expand(text: str) -> str:
    return _expanded(text)[0]


def refusal(text: str) -> str:
    """Why a call in the expression was not replaced."""
    return "".join(_expanded(text)[1][:1])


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
