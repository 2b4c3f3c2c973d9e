"""Debug information that gdb hides from Python. The seeker reads it; see replay/seeker/questions/description."""
import functools
import json
import os
import re
from typing import Any, Dict, List, Optional, Tuple

import gdb  # type: ignore

from stopline_gdb.seeker import run_seeker

Description = Dict[str, Any]


def objfile_at(address: int) -> Any:
    symtab = gdb.find_pc_line(address).symtab
    return symtab.objfile if symtab is not None else None


@functools.lru_cache(maxsize=None)
def text_address(library: Optional[str]) -> Optional[int]:
    place = f" in {re.escape(library)}" if library else ""
    found = re.search(rf"^\s*(0x\w+) - 0x\w+ is \.text{place}$", gdb.execute("info files", to_string=True), re.M)
    return int(found[1], 16) if found else None


def _loaded_build(path: str) -> str:
    """See gdbmi/gdb/environment/replaced_libraries.h."""
    lines = os.environ.get("STOPLINE_REPLACED_LIBRARIES", "").split("\n")
    real = os.path.realpath(path)
    return next((build for name, build in zip(lines[::2], lines[1::2])
                 if name == real or (name.startswith(f"{real}.") and not os.path.exists(real))), path)


def describing_words(address: int) -> List[List[str]]:
    """The seeker's arguments before a question, for each file that may have the code at an address."""
    objfile, text = objfile_at(address), text_address(gdb.solib_name(address))
    if objfile is None or text is None:
        return []
    build_id = objfile.build_id or ""
    if build_id.startswith(b"content id ".hex()):  # only gdb sees it; see preload/content_id.cpp
        build_id = ""
    # The second path leads to the running build after a rebuild.
    paths = (_loaded_build(objfile.filename), f"/proc/{gdb.selected_inferior().pid}/exe")[:2 if build_id else 1]
    return [["--describe", path, build_id, str(text), str(address)] for path in paths]


@functools.lru_cache(maxsize=256)
def _ask(address: int, *question: str) -> Any:
    for words in describing_words(address):
        reply = run_seeker(*words, *question)
        if reply is None:
            return None
        found = json.loads(reply)
        if found is not None:
            return found
    return None


def _forget(_event: Any) -> None:
    text_address.cache_clear()
    _ask.cache_clear()


gdb.events.clear_objfiles.connect(_forget)


def frame_at(address: int) -> Optional[Description]:
    return _ask(address, "frame")  # type: ignore


def about_line(question: str, line: Tuple[int, str, int, int], *words: str) -> Any:
    """`line` has an address, and then SOURCE, CALL-LINE and LINE of description/questions.h."""
    return _ask(line[0], question, *map(str, line[1:]), *words)


def step_targets(address: int, depth: int, line: int = 0) -> Optional[Description]:
    return _ask(address, "steps", str(depth), str(line))  # type: ignore


def resolved_line(file: str, line: int, known: List[int]) -> Optional[Description]:
    """The stops of a line, or of the next one with code. `known` has gdb's addresses for it."""
    return json.loads(run_seeker("--line", gdb.selected_inferior().pid, file, line, *known) or "null")  # type: ignore


def code_of(frame: Any) -> int:
    """An address inside the frame's current instruction."""
    callee = frame.newer()
    while callee is not None and callee.type() == gdb.INLINE_FRAME:
        callee = callee.newer()
    has_called = callee is not None and callee.type() in (gdb.NORMAL_FRAME, gdb.TAILCALL_FRAME)
    return max(int(frame.pc()) - has_called, 0)
