"""Tells from the source whether a statement can assign to a variable. It needs no gdb."""
import re
from typing import List

from stopline_gdb.source.statements import statement_at

_NOISE = re.compile(r'"(?:\\.|[^"\\\n])*"|\'(?:\\.|[^\'\\\n])*\'|//.*|/\*(?s:.*?)\*/|^[ \t]*#.*', re.MULTILINE)
_PARENTHESIS = re.compile(r"(\b(?:if|for|while|switch)\s*\()|[()]")
_END = re.compile(r"[;{}]")


def _with_ended_conditions(text: str) -> str:
    """The same length, without comments and strings, and with a semicolon after each condition."""
    characters = list(_NOISE.sub(lambda match: re.sub(r"[^\n]", " ", match[0]), text))
    opened: List[bool] = []
    for match in _PARENTHESIS.finditer("".join(characters)):
        if match[0] != ")":
            opened.append(bool(match[1]))
        elif opened and opened.pop():
            characters[match.start()] = ";"
    return "".join(characters)


class Source:
    """One character of the text is one byte of the file, as in DWARF's columns."""

    def __init__(self, text: str, fortran: bool, fixed_form: bool = False) -> None:
        self._fortran, self._fixed_form = fortran, fixed_form
        self._text = text if fortran else _with_ended_conditions(text)
        self._starts = [0] + [match.end() for match in re.finditer("\n", text)] + [len(text)]

    def _statement(self, line: int, column: int) -> str:
        if self._fortran:
            return statement_at(self._text, line, True, self._fixed_form)
        if not 1 <= line < len(self._starts):
            return ""
        begin, end = self._starts[line - 1], self._starts[line]
        if column > 0:
            begin = end = min(begin + column - 1, end)
        else:
            end = max(begin, begin + len(self._text[begin:end].rstrip()) - 1)
        begin = max(self._text.rfind(mark, 0, begin) for mark in ";{}") + 1
        after = _END.search(self._text, end)
        return self._text[begin:after.start() if after else len(self._text)]

    def assigns(self, line: int, column: int, name: str, pointer: bool, in_memory: bool) -> bool:
        """A column of 0 means the whole line. A store through a `pointer` does not count. A Fortran procedure can
        change an argument that is `in_memory` unnoticed."""
        statement, word = self._statement(line, column), re.escape(name)
        if self._fortran:
            own = rf"(?<![\w%]){word}\b"
            passed = rf"|\bcall\b.*[(,=]\s*{word}\s*[,)]" if in_memory else ""
            return bool(re.search(rf"(?:^|[;)]|\bdo\b[\s\d,]*|^\d+)\s*{own}(?:\s*%\s*\w+)*\s*=(?!=)|"
                                  rf"\bread\s*[(*].*{own}|\b(?:iostat|stat)\s*=\s*{own}{passed}", statement, re.I))
        own = rf"(?<![\w.])(?<!->)(?<!::){word}\b" + ("" if pointer else r"(?:\s*(?:\.\s*\w+|\[[^\]]*\]))*")
        whole = rf"{own}(?!\s*(?:[\[(.]|->))"
        if pointer:
            statement = re.sub(rf"((?:^|[=(,]|\belse\b)\s*)\*+\s*{word}\b(?!\s*(?:\+\+|--))", r"\1_", statement)
        return bool(re.search(rf"{own}\s*(?:(?:[-+*/%&|^]|<<|>>)?=(?!=)|\+\+|--)|(?:\+\+|--|[(,=]\s*&)\s*{whole}|"
                              rf"\b(?:swap|tie)\s*\((?:[^()]*,)?\s*{whole}", statement))
