"""Tells from the source whether a statement can assign to a variable. It needs no gdb."""
import re

from stopline_gdb.source.files import SourceFile


def may_assign(source: SourceFile, line: int, column: int, name: str, pointer: bool, in_memory: bool) -> bool:
    """A column of 0 means the whole line. A store through a `pointer` does not count. A Fortran procedure can
    change an argument that is `in_memory` unnoticed."""
    statement = " ".join(one.code for one in source.at(line, 0 if source.fortran else column))
    word = re.escape(name)
    if source.fortran:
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


def is_assigned_once(source: SourceFile, line: int, name: str, pointer: bool) -> bool:
    """For the variable of C or C++ that is declared at a line: nothing else in its function may assign to it."""
    depth, is_declared = 0, False
    for one in (one for one in source.statements if one.last_line >= line):
        depth += one.code.count("{") - one.code.count("}")
        declares = re.search(rf"(?:\w\s|[*&>,])\s*{re.escape(name)}\s*(?:[=({{]|[,)].*{{\s*$)", one.code)
        if one.first_line <= line and declares and not is_declared:
            is_declared = True
        elif may_assign(source, one.last_line, one.last_column, name, pointer, False):
            return False
        if depth < 0 or (depth == 0 and one.code.strip() == "}" and one.last_column == 1):
            break
    return is_declared
