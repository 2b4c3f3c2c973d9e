"""Under GDB/MI, gdb 18 captures whole records for `gdb.execute(..., to_string=True)`, and not only a command's text."""
import os
import re
from typing import Any

import gdb  # type: ignore

_RECORD = re.compile(r'~"((?:[^"\\\n]|\\.)*)"\n|^(?:&"|[=*][a-z-]+,).*\n', re.MULTILINE)
_ESCAPE = re.compile(rb"\\([0-3][0-7]{2}|.)")
_CONTROLS = {b"a": b"\a", b"b": b"\b", b"e": b"\x1b", b"f": b"\f", b"n": b"\n", b"r": b"\r", b"t": b"\t"}
_execute = gdb.execute


def _unescaped(match: Any) -> bytes:
    return bytes([int(match[1], 8)]) if len(match[1]) == 3 else bytes(_CONTROLS.get(match[1], match[1]))


def _text_of(record: Any) -> str:
    if record[1] is None:  # a notification, which the debugger must get
        os.write(1, os.fsencode(record[0]))
        return ""
    return os.fsdecode(_ESCAPE.sub(_unescaped, os.fsencode(record[1])))


def _execute_plainly(*arguments: Any, **options: Any) -> Any:
    captured = _execute(*arguments, **options)
    return captured and _RECORD.sub(_text_of, captured)


def repair() -> None:
    if _execute(r"echo x\n", to_string=True).startswith('~"'):
        gdb.execute = _execute_plainly
