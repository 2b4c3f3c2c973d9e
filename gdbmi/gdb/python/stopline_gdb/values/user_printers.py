"""Loads the pretty printers of the user's gdb init file.

Only the file's Python code runs. Its gdb commands, hooks and event handlers could stop or resume the rank, or change
output that Stopline reads.
"""
import contextlib
import os
import re
import textwrap
import types
from typing import Any, Iterator, Set, Tuple

import gdb  # type: ignore

_BLOCK = re.compile(r"(define|document|if|while|commands|guile)\b")
_PYTHON = re.compile(r"py(?:thon)?(?:\s+(.*))?")
_SOURCE = re.compile(r"source\s+(?:-[sv]\s+)*(.+)")


def python_parts(path: str, seen: Set[str]) -> Iterator[Tuple[str, str]]:
    """The file name and text of each piece of Python in a gdb script, and in the scripts that it sources."""
    if os.path.realpath(path) in seen or not os.path.isfile(path) or not os.access(path, os.R_OK):
        return
    seen.add(os.path.realpath(path))
    with open(path, encoding="utf-8", errors="replace") as file:
        text = file.read()
    if path.endswith(".py"):
        yield path, text
        return
    lines = iter(text.splitlines())
    depth = 0
    for line in map(str.strip, lines):
        python, source = _PYTHON.fullmatch(line), _SOURCE.fullmatch(line)
        if python:
            body = [python[1]] if python[1] else []
            for inner in () if body else lines:
                if inner.strip() == "end":
                    break
                body.append(inner)
            if depth == 0:
                yield path, textwrap.dedent("\n".join(body))
        elif source and depth == 0:
            yield from python_parts(os.path.expanduser(source[1]), seen)
        elif _BLOCK.match(line):
            depth += 1
        elif line == "end":
            depth = max(depth - 1, 0)


@contextlib.contextmanager
def _printers_only() -> Iterator[None]:
    execute, events, prompt_hook = gdb.execute, gdb.events, gdb.prompt_hook
    deaf = types.SimpleNamespace(connect=lambda handler: None, disconnect=lambda handler: None)

    def ask_only(command: str, *arguments: Any, **options: Any) -> Any:
        return execute(command, *arguments, **options) if command.startswith(("show ", "info ")) else ""

    gdb.execute = ask_only
    gdb.events = types.SimpleNamespace(**{name: getattr(events, name) if "objfile" in name else deaf
                                          for name in dir(events) if not name.startswith("_")})
    try:
        yield
    finally:
        gdb.execute, gdb.events, gdb.prompt_hook = execute, events, prompt_hook


class _Report(gdb.Command):  # type: ignore
    """info gdbinit: names the init file whose pretty printers Stopline has loaded, and its errors."""

    def __init__(self, path: str) -> None:
        super().__init__("info gdbinit", gdb.COMMAND_STATUS)
        self.lines = [f"The Python code of {path} has run."]

    def invoke(self, _text: str, _from_tty: bool) -> None:
        gdb.write("\n".join(self.lines) + "\n")


def load(path: str) -> None:
    report = _Report(path)
    scope = {"__name__": "__main__", "gdb": gdb}
    with _printers_only():
        for name, code in python_parts(path, set()):
            scope["__file__"] = name
            try:
                exec(compile(code, name, "exec"), scope)
            except (Exception, SystemExit) as error:
                report.lines.append(f"{name}: {type(error).__name__}: {error}")
