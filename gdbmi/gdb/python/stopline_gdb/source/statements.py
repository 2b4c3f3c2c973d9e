"""Takes an expression of C, C++ or Fortran apart. It needs no gdb."""
import re
from typing import Iterator, List, NamedTuple

# The first `print` would wait for each compiled pattern, so these stay text until they are used.
_C_NOISE = r'(?m)"(?:\\.|[^"\\\n])*"|\'(?:\\.|[^\'\\\n])*\'|//.*|/\*(?s:.*?)\*/|^[ \t]*#.*'
_FORTRAN_NOISE = r"""'[^'\n]*'|"[^"\n]*"|!.*"""
# As in replay/debugger/session/language. Only the group is an assignment; the other alternatives skip tokens.
_C_ASSIGNS = (r"[=!<>]=|\boperator\s*[-+*/%&|^<>=!]+(?![-+*/%&|^<>=!]|\s*\()|(?<=\w)<\w[\w\s:,*<]*>+|"
              r"(\+\+|--|<<=|>>=|=)")
_FORTRAN_ASSIGNS = r"[=/<>]=|=>|\b(?i:real|integer|logical|complex|character)\s*\(\s*(?i:kind)\s*=|(=)"
_NAME = r"(?<![\w.$])[A-Za-z_]\w*(?:::\w+)*"
_C_TOKEN = (r""""(?:\\.|[^"\\])*"|'(?:\\.|[^'\\])*'|\.?\d(?:[eEpP][-+]|[\w.])*|"""
            r"(?:::\s*)?[A-Za-z_$][\w$]*(?:\s*::\s*\w+)*|"
            r"->\*?|\+\+|--|&&|\|\||<<=?|>>=?|[-+*/%&|^<>=!]=|::|\S")


class Reference(NamedTuple):
    """A name with its subscripts, arguments and members."""
    text: str
    prefixes: List[str]  # `a` and `a->b` of `a->b[i]`
    inner: List[str]  # the contents of its brackets


def masked(text: str) -> str:
    """The text with the contents of its round and square brackets blanked out."""
    depth, result = 0, []
    for character in text:
        depth = max(0, depth - (character in ")]"))
        result.append("_" if depth else character)
        depth += character in "(["
    return "".join(result)


def without_literals(text: str, fortran: bool) -> str:
    """The text with the contents of its strings and characters blanked out. Its length stays the same."""
    literal = r"""'[^']*'|"[^"]*\"""" if fortran else r"""'(?:\\.|[^'\\])*'|"(?:\\.|[^"\\])*\""""
    return re.sub(literal, lambda match: match[0][0] + " " * (len(match[0]) - 2) + match[0][-1], text)


def tokens(text: str) -> List[str]:
    """Of C or C++. A name includes its scopes."""
    return [token if token[0] in "'\"" else "".join(token.split()) for token in re.findall(_C_TOKEN, text)]


def closing_token(words: List[str], opening: int) -> int:
    """Raises IndexError if the bracket is not closed."""
    depth, position = 1, opening
    while depth:
        position += 1
        depth += (words[position] in ("(", "[")) - (words[position] in (")", "]"))
    return position


def closing(text: str, opening: int) -> int:
    match = re.search(r"[)\]]", masked(text[opening:]))
    return opening + match.start() if match else len(text)


def references(expression: str, fortran: bool) -> Iterator[Reference]:
    """The outermost references, from left to right."""
    text = re.sub(r"\.[A-Za-z]+\.", "+", expression) if fortran else expression
    suffix = re.compile(r"\s*(?:(\()|%\s*\w+)" if fortran else r"\s*(?:([(\[])|(?:\.|->)\s*\w+)")
    names = re.compile(_NAME)
    name = names.search(text)
    while name:
        end, prefixes, inner = name.end(), [], []
        more = suffix.match(text, end)
        while more:
            prefixes.append(text[name.start():end])
            end = more.end()
            if more[1]:
                end = closing(text, end - 1) + 1
                inner.append(text[more.end():end - 1])
            more = suffix.match(text, end)
        whole = text[name.start():end]
        if not fortran and re.search(r"(?:^|[^\w\s)\]])\s*\*\s*$", text[:name.start()]):
            prefixes.append(whole)
            whole = "*" + whole + (text[end:end + 2] if text[end:end + 2] in ("++", "--") else "")
        yield Reference(whole, prefixes, inner)
        name = names.search(text, end)


def assigns(expression: str, fortran: bool) -> bool:
    noise, tokens = (_FORTRAN_NOISE, _FORTRAN_ASSIGNS) if fortran else (_C_NOISE, _C_ASSIGNS)
    return any(re.findall(tokens, re.sub(noise, " ", expression)))
