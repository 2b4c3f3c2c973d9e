"""Finds array bounds and calls in the source of a Fortran procedure. It needs no gdb."""
import functools
import re
from typing import List, Optional, Set, Tuple

from stopline_gdb.source.files import SourceFile
from stopline_gdb.source.statements import closing, masked

Bounds = Tuple[str, str]  # the upper one is empty for an assumed shape, and * for an assumed size

_TYPE = re.compile(r"(?:(?:integer|real|complex|logical|character|doubleprecision|doublecomplex)(?:\*\d+|\*?\(_*\))?"
                   r"|(?:type|class)\(_*\)|dimension)")
_ENDS_PROCEDURE = re.compile(r"contains|end(?:(?:subroutine|function|program|procedure)\w*)?")
# The names in these belong to something else.
_OPENS = re.compile(r"(?:abstract)?interface[^=]*|interface\w+\(.*\)|type(?:,.*::|::)?\w+|(?:\w+:)?block")
_CLOSES = re.compile(r"end(?:interface.*|type\w*|block\w*)")


def _split(text: str, separator: str) -> List[str]:
    cuts = [-1, *(found.start() for found in re.finditer(separator, masked(text))), len(text)]
    return [text[before + 1:end] for before, end in zip(cuts, cuts[1:])]


def _shape_in(statement: str, name: str) -> Optional[str]:
    kind = _TYPE.match(masked(statement))
    if kind is None:
        return None
    scope = masked(statement).find("::")
    if scope < 0 and "=" in masked(statement):
        return None
    attributes, entities = statement[kind.end():max(scope, 0)], statement[scope + 2 if scope >= 0 else kind.end():]
    common = next((one[10:-1] for one in _split(attributes, ",") if one.startswith("dimension(")), None)
    for entity in _split(entities, ","):
        found = re.match(r"(\w+)(\(_*\))?", masked(entity))
        if found and found[1] == name:
            return entity[found.end(1) + 1:found.end() - 1] if found[2] else common
    return None


def _allocations(body: List[str], name: str) -> List[str]:
    """The shapes that a local allocatable gets. There are none if it can get one in another way too."""
    shapes = []
    for statement in body:
        start = re.match(r"\d*(?:if\(_*\))?", masked(statement))
        action = statement[start.end():] if start else statement
        if action.startswith(f"{name}=") or ("move_alloc" in action and re.search(rf"\b{name}\b", action)):
            return []
        items = _split(action[9:-1].split("::")[-1], ",") if action.startswith("allocate(") else []
        shapes += [item[len(name) + 1:-1] for item in items if re.fullmatch(rf"{name}(?:\(_*\))?", masked(item))]
    return shapes


def _changes(statement: str, name: str) -> bool:
    outside = masked(statement)
    if re.match(r"\d*(?:if\(_*\))?read\b", outside):
        return bool(re.search(rf"\b{name}\b", statement))
    return bool(re.match(rf"\d*(?:if\(_*\)|(?:\w+:)?do\d*,?)?{name}(?:\(_*\)|%\w+)*=", outside))


class Procedure:
    """The one that starts at a line, without those that it contains."""

    def __init__(self, source: SourceFile, line: int) -> None:
        self._statements: List[Tuple[int, str]] = []
        self._own: List[str] = []  # without interfaces, types and blocks
        depth = 0
        for one in (one for one in source.statements if one.last_line >= line and one.code):
            statement = one.code.replace(" ", "").rstrip(";")
            if depth == 0 and _ENDS_PROCEDURE.fullmatch(statement):
                break
            depth += bool(_OPENS.fullmatch(statement)) - bool(_CLOSES.fullmatch(statement))
            self._statements.append((one.last_line, statement))
            self._own += [statement] * (depth == 0)

    @functools.lru_cache(maxsize=1024)
    def bounds(self, name: str, allocatable: bool) -> List[Optional[Bounds]]:
        """The list is empty unless the array has one declaration or allocation. A dimension is None if the procedure
        assigns to a variable in its bounds."""
        body = [statement for _, statement in self._statements]
        declared = filter(None, (_shape_in(one, name) for one in self._own if name in one))
        shapes = list(set(_allocations(body, name) if allocatable else declared))
        result: List[Optional[Bounds]] = []
        for dimension in _split(shapes[0], ",") if len(shapes) == 1 and shapes[0] else ():
            parts = ["1", *_split(dimension, ":")]
            words = re.findall(r"[a-z]\w*", dimension)
            changed = any(_changes(one, word) for word in words for one in body if word in one)
            result.append(None if changed else (parts[-2] or "1", parts[-1]))
        return result

    def keeps_bounds(self, name: str) -> bool:
        """The array is allocatable or a pointer, so that it has the bounds of the actual argument."""
        return any(re.search(rf"(?:^|,)(?:allocatable|pointer)(?:.*::|(?!.*::))(?:.*,)?{name}\b", masked(one))
                   for one in self._own)

    def dummies(self, name: str) -> List[str]:
        """`name` is the procedure's own."""
        found = re.search(rf"(?:subroutine|function){name}\(([\w,*]*)\)", "".join(self._own[:1]))
        return found[1].split(",") if found else []

    def called(self, prefix: str) -> Set[str]:
        """The subroutines that it calls, if their names have the prefix."""
        return {name for _, statement in self._statements for name in re.findall(rf"call({prefix}\w+)\(", statement)}

    @functools.lru_cache(maxsize=1024)
    def calls(self, name: str) -> List[Tuple[range, List[str]]]:
        """The lines and the actual arguments of each reference to a procedure."""
        found = []
        for (before, _), (last, statement) in zip(self._statements, self._statements[1:]):
            for call in re.finditer(rf"(?:(?<=call)|(?<![\w%])){name}\(", statement):
                arguments = statement[call.end():closing(statement, call.end() - 1)]
                found.append((range(before + 1, last + 1), _split(arguments, ",")))
        return found


def actual_argument(dummies: List[str], arguments: List[str], name: str) -> Optional[str]:
    for position, argument in enumerate(arguments):
        keyword = re.match(r"(\w+)=(?!=)", argument)
        if (keyword[1] if keyword else "".join(dummies[position:position + 1])) == name:
            return argument[keyword.end():] if keyword else argument
    return None
