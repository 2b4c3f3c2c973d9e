"""Finds the memory in which a variable, an attribute or an entry refers to its object.

This runs after python/rank.py in a copy of the rank, under the same rules. The copy may be changed.
"""
import sys

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any, Callable, List, Optional, Tuple

    from stopline_gdb.python.rank import _CODE, _Refusal, _evaluate, _is_a, _is_numpy, _parse, _stack, _type_text

_WORD = 8
_CELL_CONTENTS = 16
_LIST_ITEMS = _FRAME_OF_OBJECT = 24
_BEFORE_OBJECT = 32  # the pointers to its attributes can lie there
_IS_FUNCTION = 1  # CO_OPTIMIZED
_LONGEST_TEXT = 60


class _Memory:
    def __init__(self) -> None:
        self._file = open("/proc/self/mem", "rb", buffering=0)

    def words(self, address: int, size: int) -> "List[int]":
        try:
            self._file.seek(address)
            data = self._file.read(size)
        except (OSError, OverflowError, ValueError):
            return []
        return list(memoryview(data[:len(data) // _WORD * _WORD]).cast("Q"))

    def word(self, address: int) -> int:
        return sum(self.words(address, _WORD))

    def pointer(self, address: int) -> int:
        return self.word(address) & ~3  # without the flags of Python 3.14


def _local_slot(memory: _Memory, frame: "Any", name: str) -> "Optional[int]":
    code, minor = frame.f_code, sys.version_info[1]
    if minor < 11:
        slots = code.co_varnames + code.co_cellvars + code.co_freevars
        first = id(frame) + (360 if minor == 9 else 352)
    else:
        slots = tuple(dict.fromkeys(code.co_varnames + code.co_cellvars + code.co_freevars))
        first = memory.word(id(frame) + _FRAME_OF_OBJECT) + (72 if minor < 14 else 80)
    slot = {one: first + _WORD * index for index, one in enumerate(slots)}.get(name)
    if slot is not None and name in code.co_cellvars + code.co_freevars:
        return memory.pointer(slot) + _CELL_CONTENTS
    return slot


def _changed_slot(memory: _Memory, owner: "Any", value: "Any", assign: "Callable[[Any], Any]") -> "Optional[int]":
    """The layouts of dictionaries and instances vary, so this assigns a marker and looks which word has changed."""
    near, head, table = 1024, 64, 1 << 14
    table += dict.__sizeof__(owner) if _is_a(owner, dict) else 0
    # The owner points to its values, or to a dictionary that does. That of a class lies far inside it.
    inner = memory.words(id(owner) - _BEFORE_OBJECT, near // 2 if _is_a(owner, type) else 2 * head)
    if not _is_a(owner, dict):
        inner += [word for one in inner if memory.word(one + _WORD) == id(dict) for word in memory.words(one, head)]
    blocks = {id(owner): near, **{one // _WORD * _WORD: table for one in inner if one}}
    slots = {start + _WORD * index for start, size in blocks.items()
             for index, word in enumerate(memory.words(start, size)) if word == id(value)}
    marker = object()
    assign(marker)
    changed = [slot for slot in slots if memory.word(slot) == id(marker)]
    assign(value)
    changed = [slot for slot in changed if memory.word(slot) == id(value)]
    return changed[0] if len(changed) == 1 else None


def _entry_slot(memory: _Memory, owner: "Any", key: "Any", value: "Any") -> "Optional[int]":
    if _is_a(owner, dict) and key in owner:
        return _changed_slot(memory, owner, value, lambda new: dict.__setitem__(owner, key, new))
    if not _is_a(owner, (list, tuple)) or not hasattr(key, "__index__"):
        return None
    first = memory.word(id(owner) + _LIST_ITEMS) if _is_a(owner, list) else id(owner) + tuple.__basicsize__
    return first + _WORD * (int(key) % len(owner))


def _attribute_slot(memory: _Memory, owner: "Any", name: str, value: "Any") -> "Optional[int]":
    if _is_a(owner, type(sys)):
        return _entry_slot(memory, vars(owner), name, value)
    assign: "Any" = type.__setattr__ if _is_a(owner, type) else object.__setattr__
    try:
        return _changed_slot(memory, owner, value, lambda new: assign(owner, name, new))
    except (AttributeError, TypeError, ValueError):  # a property
        return None


def _slot(memory: _Memory, level: int, tree: "Any", value: "Any") -> "Optional[int]":
    node, frame = tree.body, _stack[level][0]
    kind = type(node).__name__
    if kind == "Name":
        local = _local_slot(memory, frame, node.id) if frame.f_code.co_flags & _IS_FUNCTION else None
        scope = frame.f_locals if node.id in frame.f_locals else frame.f_globals
        return local or _entry_slot(memory, scope, node.id, value)
    if kind not in ("Attribute", "Subscript"):
        return None
    owner, again = (_evaluate(level, type(tree)(body=node.value)) for _ in range(2))
    if owner is not again:
        return None
    if kind == "Attribute":
        return _attribute_slot(memory, owner, node.attr, value)
    return _entry_slot(memory, owner, _evaluate(level, type(tree)(body=node.slice)), value)


def _text(value: "Any") -> str:
    """A container shows no contents, because later statements can have changed them."""
    if _is_numpy(value, "generic"):
        return str(value)
    if value is not None and not _is_a(value, (int, str, bytes, complex)):
        return f"<{_type_text(value)}>"
    text = repr(value)
    return text if len(text) <= _LONGEST_TEXT else text[:_LONGEST_TEXT] + "..."


def reference(level: int, text: str) -> "Tuple[int, bytes, str]":
    """Its address, its bytes, and the text of the object. A length stands for the object that has it."""
    memory, tree = _Memory(), _parse(text)
    shown = _text(_evaluate(level, tree))
    call = tree.body
    if type(call).__name__ == "Call" and getattr(call.func, "id", "") == "len" and len(call.args) == 1:
        tree = type(tree)(body=call.args[0])
    value = _evaluate(level, tree)
    slot = None if _is_a(value, _CODE) else _slot(memory, level, tree, value)
    if slot is None or memory.pointer(slot) != id(value):
        raise _Refusal(f"{text} is not stored data. Name a variable, an object's own attribute, or one element.")
    return slot, memory.word(slot).to_bytes(_WORD, "little"), shown
