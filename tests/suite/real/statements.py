"""Reads the statements of C, C++, Fortran and Python files well enough to choose questions."""
import functools
import re
from pathlib import Path
from typing import List, NamedTuple

DESIGNATOR = r"(?<![\w.%>&:])[A-Za-z_]\w*(?:(?:\.|->|%)\w+|{})*(?![\w(\[:])"
BRACKETS = DESIGNATOR.format(r"\[(?:[\w *,.()]|\[\w+\]|[+-](?![+-]))+\]")
PARENTHESES = DESIGNATOR.format(r"\([\w ,+*%-]+\)")
ASSIGNMENT = re.compile(r"(?!(?:for|do|if|elif|else|while|call|def|return|case|where|forall)\b)"
                        r"([^=;]*?)(?<![<>!])([-+*/]?)=([^=;]+);?$", re.I)
TEST = re.compile(r"(?:}? ?else ?|el)?if\b([^;]*)|return\b([^;]+);?$", re.I)
# The operands after these need not have been set.
SHORT_CIRCUIT = re.compile(r"\?|&&|\|\||\.and\.|\.or\.|\b(?:and|or|if|then)\b", re.I)
INTRINSIC = re.compile(r"(abs|mod|modulo|size|[lu]bound|floor|ceiling|kind|real|int|dble|sizeof)\b", re.I)
NO_ACTION = re.compile(r"([\s{};]|else)*$|(end|contains|continue$|subroutine|function|program|template|case\b|"
                       r"default\b|def |class |import |from |@|#)", re.I)
BRANCHING = re.compile(r"\b(if|elif|elseif|for|while|do|switch|select|case|where|except|match|try|assert)\b|\?|&&|\|\|",
                       re.I)
NEAR_LOOPS = 4


class Statement(NamedTuple):
    lines: range
    text: str
    target: str
    operands: List[str]

    @property
    def acts(self):
        return not NO_ACTION.match(self.text)


def _is_open(text):
    return sum(map(text.count, "([")) > sum(map(text.count, ")]"))


def _without_strings(text):
    return re.sub(r"""\"(\\.|[^"\n])*"|'(\\.|[^'\n])*'""", "0", text)


def _blank(found):
    return "\n" * found[0].count("\n")


def _split(path):
    """The code of each line, and a test whether a line continues the text before it."""
    text, suffix = Path(path).read_text(errors="replace"), Path(path).suffix.lower()
    if suffix == ".py":
        lines = re.sub("#.*", "", _without_strings(re.sub(r'(?s)""".*?"""', _blank, text))).split("\n")
        return lines, lambda before, _: _is_open(before) or before.endswith("\\")
    if suffix == ".f":
        lines = re.sub(r"(?m)^[cC*].*|!.*", "", _without_strings(text)).split("\n")
        return [re.sub(r"^ {5}[^ 0]", "&", re.sub(r"^ *\d+ +(?=[a-zA-Z])", "", one, count=one[:5].strip() != "")
                       if one[:5].strip() else one) for one in lines], lambda _, line: line.startswith("&")
    if suffix.startswith(".f"):
        return re.sub("!.*", "", _without_strings(text)).split("\n"), lambda before, _: before.endswith("&")
    lines = re.sub(r"(?m)^\s*?#.*", _blank, _without_strings(re.sub(r"(?s)/\*.*?\*/|//[^\n]*", _blank, text)))
    is_head = re.compile(r"(}? ?else ?)?((if|for|while) ?\(.*\))?$")
    return lines.split("\n"), lambda before, _: _is_open(before) and not before.endswith("{") and "{" not in before or (
        not before.endswith(tuple(";{}:")) and not is_head.match(before))


def _parsed(lines, text, is_fortran):
    designator = PARENTHESES if is_fortran else BRACKETS
    text = re.sub(r"^&| ?& ?& ?|& | &", " ", text) if is_fortran else text
    target, read = "", ""
    if (assignment := ASSIGNMENT.match(text)) and not _is_open(assignment[1]):
        left = assignment[1].strip()
        target = next((one for one in re.findall(designator, left) if left.endswith(one)
                       and re.fullmatch(r"([\w:<>]+ )*", left[:-len(one)])), "")
        read = f"{target if assignment[2] else ''} {assignment[3]}"
    elif test := TEST.match(text):
        read = re.sub(r"(?s)(\)\s*[\w{]|:).*", "", test[1]) if test[1] else test[2]
    certain = re.sub(r"\.(gt|ge|lt|le|eq|ne|not)\.", " ", SHORT_CIRCUIT.split(read)[0], flags=re.I)
    found = re.findall(designator, certain)
    return Statement(lines, text, target, sorted({one for one in found if not INTRINSIC.match(one)}))


@functools.cache
def _statements(path):
    lines, continues = _split(path)
    groups = []
    for number, line in enumerate(lines, 1):
        line = " ".join(line.split())
        if line and groups and continues(groups[-1][2], line):
            groups[-1][1:] = number, f"{groups[-1][2]} {line}"
        elif line:
            groups.append([number, number, line])
    is_fortran = Path(path).suffix.lower().startswith(".f")
    parsed = [_parsed(range(first, last + 1), text, is_fortran) for first, last, text in groups]
    return {number: one for one in parsed for number in one.lines}


def statement_at(path, line):
    nothing = Statement(range(line, line + 1), "", "", [])
    return _statements(path).get(line, nothing) if Path(path).is_file() else nothing


@functools.cache
def is_directive(path, line):
    """gcov counts the code that OpenMP generates."""
    return Path(path).read_text(errors="replace").split("\n")[line - 1].lstrip().startswith(("#", "!$"))


def loops_ending_at(path, line):
    """The lines of the Fortran DO statements around a line whose bodies it may end. An inner loop ends one too."""
    def is_closer(text):
        return re.match(r"(\d+ )?(end ?(do|if|select)|continue$)", text, re.I)

    def is_loop(text):
        return re.match(r"(\w+ ?: ?)?do\b", text, re.I)

    if not Path(path).suffix.lower().startswith(".f"):
        return []
    statements = _statements(path)
    following = next((one.text for number, one in statements.items() if one.lines[0] > line), "")
    if not is_closer(following) and not is_loop(statement_at(path, line).text):
        return []
    return [number for number, one in statements.items() if one.lines[-1] < line and is_loop(one.text)][-NEAR_LOOPS:]
