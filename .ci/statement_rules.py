"""Finds C++ statements that GCC miscompiles, or that hide a branch. It reads tokens, and needs no build."""
import re
from collections.abc import Iterator
from dataclasses import dataclass, field

TOKEN = re.compile(r"""
    (?P<skipped>^[ \t]*\#(?:\\\n|[^\n])*|[ \t]+|\n|//[^\n]*|/\*[\s\S]*?\*/)
  | (?:u8|[uUL])?R"(?P<end>[^(\s]*)\([\s\S]*?\)(?P=end)"\w*
  | (?:u8|[uUL])?(?:"(?:\\[\s\S]|[^"\\])*"|'(?:\\.|[^'\\])+')\w*
  | \d[\w.']*|\w+|&&|\|\||::|->|<=>|<<=|>>=|[-+*/%&|^!=<>]=|\S
""", re.VERBOSE | re.MULTILINE)
CONDITIONAL_STATEMENT = "a conditional expression as a statement; use if and else"
CLOSERS = {"(": ")", "[": "]", "{": "}"}
CONDITIONS = {"if", "while", "for", "switch"}
BEFORE_BLOCK = {"else", "do", "try", "const", "noexcept", "override", "final", "mutable", ":"}
DECLARATIONS = {"class", "struct", "namespace", "union", "enum", "extern"}
USES_VALUE = {"return", "co_return", "co_yield", "throw", "case", "using", "=", "+=", "-=", "*=", "/=", "%=", "&=",
              "|=", "^=", "<<=", ">>="}


@dataclass
class Node:
    """A token, or a bracket with the nodes inside it."""
    text: str
    line: int
    inner: list["Node"] = field(default_factory=list)
    is_block: bool = False  # it holds statements

    def walk(self) -> Iterator["Node"]:
        """Itself and all nodes inside, without those of blocks."""
        yield self
        for node in [] if self.is_block else self.inner:
            yield from node.walk()


def is_name(node: Node) -> bool:
    return bool(re.fullmatch(r"[A-Za-z_]\w*", node.text))


def is_capture(nodes: list[Node], at: int) -> bool:
    """The node opens a lambda, and is no subscript or attribute."""
    if nodes[at].text != "[" or at + 1 == len(nodes) or nodes[at + 1].text not in ("(", "{"):
        return False
    before = nodes[at - 1] if at else Node("", 0)
    return before.text in ("return", "co_return", "co_await") or not (is_name(before) or before.text in ("(", "["))


def opens_block(before: list[Node], inner: list[Node]) -> bool:
    if any(node.text == ";" or node.text in CONDITIONS for node in inner):
        return True
    statement = [node.text for node in last_statement(before)]
    if not statement:
        return bool(before) and not any(node.text == "," for node in inner)
    return (statement[-1] in BEFORE_BLOCK or statement[-1] in ("(", "[") or statement[0] in DECLARATIONS or
            (statement[0] == "template" and "=" not in statement))


def last_statement(nodes: list[Node]) -> list[Node]:
    first = len(nodes)
    while first > 0 and nodes[first - 1].text != ";" and not nodes[first - 1].is_block:
        first -= 1
    return nodes[first:]


def parse(source: str) -> list[Node]:
    stack = [Node("", 0)]
    line = 1
    for match in TOKEN.finditer(source):
        text = match[0]
        if match["skipped"] is None:
            if len(stack) > 1 and text == CLOSERS[stack[-1].text]:
                closed = stack.pop()
                closed.is_block = text == "}" and opens_block(stack[-1].inner[:-1], closed.inner)
            else:
                stack[-1].inner.append(Node(text, line))
                if text in CLOSERS:
                    stack.append(stack[-1].inner[-1])
        line += text.count("\n")
    return stack[0].inner


def statements(nodes: list[Node]) -> Iterator[list[Node]]:
    """Those of a block and of all blocks inside. The head of an `if` or a loop is a statement of its own."""
    current: list[Node] = []
    for node in nodes:
        current.append(node)
        is_head = node.text == "(" and any(one.text in CONDITIONS for one in current[-3:-1])
        ends_block = node.is_block and not any(is_capture(current, at) for at in range(len(current)))
        if node.text == ";" or is_head or ends_block:
            yield current
            current = []
        for block in node.walk() if node.inner else ():
            if block.is_block:
                yield from statements(block.inner)


def sequences(statement: list[Node]) -> Iterator[list[Node]]:
    yield statement
    for top in statement:
        yield from (node.inner for node in top.walk() if node.inner and not node.is_block)


def is_conditional_statement(statement: list[Node]) -> bool:
    texts = [node.text for node in statement]
    if "?" not in texts or texts[-1] != ";":
        return False
    before = texts[:texts.index("?")]
    if before[:1] == ["case"] and ":" in before:
        before = before[before.index(":") + 1:]
    return not USES_VALUE.intersection(before)


def called_names(nodes: list[Node]) -> Iterator[str]:
    """Without those of other objects and classes, whose short names say too little."""
    for part in sequences(nodes):
        for at, name in enumerate(part[:-1]):
            if part[at + 1].text == "(" and (at == 0 or part[at - 1].text not in (".", "->", "::")):
                yield name.text


def has_throw_after_nested_braces(statement: list[Node], throwing: set[str]) -> bool:
    """As in `A{{x}, mayThrow()}`, where GCC destroys the inner object twice."""
    for braces in (node for top in statement for node in top.walk() if node.text == "{" and not node.is_block):
        for at, node in enumerate(braces.inner):
            is_untyped = node.text == "{" and (at == 0 or braces.inner[at - 1].text in (",", "="))
            if is_untyped and node.inner and throwing.intersection(called_names(braces.inner[at + 1:])):
                return True
    return False


def throwing_functions(tree: list[Node]) -> set[str]:
    """The functions of this file that have a `throw`, or that call such a function."""
    def names_in(node: Node) -> set[str]:
        calls = {name.text for name, after in zip(node.inner, node.inner[1:]) if after.text == "("}
        return calls.union({"throw"} & {node.text}, *map(names_in, node.inner))

    bodies: dict[str, set[str]] = {}
    for statement in statements(tree):
        names = [name.text for name, after in zip(statement, statement[1:]) if after.text == "(" and is_name(name)]
        if statement[-1].is_block and names and names[0] != "catch":
            bodies.setdefault(names[0], set()).update(names_in(statement[-1]))
    throwing = {"throw"}
    while more := {name for name, used in bodies.items() if name not in throwing and used & throwing}:
        throwing |= more
    return throwing


def faults(source: str) -> list[tuple[int, str]]:
    """Each with its line."""
    tree = parse(source)
    throwing = throwing_functions(tree) if "throw" in source else set()
    found = []
    for statement in statements(tree):
        line = statement[0].line
        if is_conditional_statement(statement):
            found.append((line, CONDITIONAL_STATEMENT))
        if has_throw_after_nested_braces(statement, throwing):
            found.append((line, "nested braces before a call that can throw; GCC needs the inner type's name"))
    return sorted(found)
