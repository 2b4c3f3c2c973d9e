"""Spells each name so that gdb takes the variable that the language means. The seeker's `names` has the rules."""
import functools
import re
from typing import Any, Dict, Iterator, List, NamedTuple, Optional, Tuple

import gdb  # type: ignore

from stopline_gdb.frames import dwarf
from stopline_gdb.frames.viewpoint import Viewpoint, function_block, is_optimised

# Strings and dotted operators, or a name that is neither a component nor qualified.
FORTRAN_NAME = re.compile(r"""'[^']*'|"[^"]*"|\.[A-Za-z]+\.|%\s*\w+|\b\d+\.[dDeE][-+]?\d+|\w+::[A-Za-z]\w*|"""
                          r"(?<![\w$])([A-Za-z]\w*)")
_C_NAME = re.compile(r"""'(?:\\.|[^'\\])*'(?:::\w+)*|"(?:\\.|[^"\\])*"|"""
                     r"(?:\.|->|>::|\b(?:struct|union|enum|class)\s)\s*\w+(?:::\w+)*|"
                     r"(?<![\w$])((?:::)?[A-Za-z_]\w*(?:::\w+)*)")
_C_WORDS = {"char", "const", "double", "float", "int", "long", "operator", "short", "sizeof", "this", "unsigned"}
# gdb's parser takes these for its own words, even where a Fortran program has a variable of that name.
RESERVED = {"abs", "allocated", "associated", "ceiling", "cmplx", "double", "floor", "kind", "lbound", "loc", "mod",
            "modulo", "precision", "rank", "shape", "single", "size", "sizeof", "ubound"}


class Meaning(NamedTuple):
    """See names::Meaning."""
    kind: str = "unknown"
    spellings: List[str] = []
    in_scope: bool = False
    line: int = 0
    linkage: str = ""
    code: int = 0  # in a function that describes the variable
    displaced: bool = False  # it belongs to an inlined function, but gdb sees only the caller
    address: int = 0  # of a static variable that is described wrongly


_meanings: Dict[Tuple[Viewpoint, str], Meaning] = {}


def is_plain_local(view: Viewpoint, name: str) -> bool:
    """Nothing can hide it, so most expressions of C and C++ need no further process."""
    if view.fortran or view.may_be_optimised or not view.function_line or "::" in name:
        return False
    symbol = gdb.lookup_symbol(name, view.block)[0]
    return symbol is not None and symbol.needs_frame and view.function_line <= symbol.line <= view.line


def meanings(view: Viewpoint, names: List[str]) -> List[Meaning]:
    new = sorted({name for name in names if (view, name) not in _meanings})
    if new:
        files = [one.filename for one in gdb.objfiles()] if view.fortran else []
        for name, found in zip(new, dwarf.about_line("names", view.key, " ".join(new), *files) or [{}] * len(new)):
            _meanings[view, name] = Meaning(**found)
    return [_meanings[view, name] for name in names]


def _enclosing_symbols(block: Any, name: str) -> Iterator[Tuple[Any, Any]]:
    """Each with its block."""
    while block is not None and not block.is_static:
        yield from ((one, block) for one in block if one.name == name)
        block = block.superblock


def _in_function(view: Viewpoint, name: str, meaning: Meaning) -> Tuple[Any, Any]:
    """The symbol and its block, or None twice."""
    starts = [gdb.block_for_pc(meaning.code)] * bool(meaning.code) + [view.block]
    return next(((one, block) for start in starts for one, block in _enclosing_symbols(start, name)
                 if one.line == meaning.line), (None, None))


def _symbol_of(view: Viewpoint, name: str, meaning: Meaning) -> Any:
    """gdb's symbol for a local or global variable, or None."""
    if meaning.kind == "local":
        return _in_function(view, name, meaning)[0]
    if meaning.code and view.fortran:  # a common block
        return _in_function(view, meaning.spellings[0].split("::")[-1], meaning)[0]
    for spelling in (meaning.spellings[0], meaning.linkage)[:1 + view.fortran]:
        own = (one for one in gdb.lookup_static_symbols(spelling)
               if one.symtab.static_block().start == view.block.static_block.start)
        symbol = next(own, None) or gdb.lookup_global_symbol(spelling) or gdb.lookup_static_symbol(spelling)
        if symbol is not None:
            return symbol
    return None


def _is_same(one: Any, other: Any) -> bool:
    return one is not None and other is not None and (
        (one.name, one.line, one.addr_class) == (other.name, other.line, other.addr_class))


def _spelling(view: Viewpoint, name: str, is_called: bool) -> Optional[str]:
    """None if gdb needs no help. Raises ValueError where gdb would take another variable."""
    meaning, = meanings(view, [name])
    if is_called and not meaning.in_scope and (name in RESERVED or not view.fortran):
        return None
    if meaning.kind == "ambiguous":
        raise ValueError(f"{name} is ambiguous. Write {' or '.join(meaning.spellings)}.")
    if meaning.kind == "unknown" and name.startswith("MPI_"):
        from stopline_gdb.expressions import mpi_names

        return mpi_names.spelling(name)
    if meaning.kind == "unknown" and view.fortran and name.startswith("mpi_"):
        from stopline_gdb.expressions import fortran_handles

        return fortran_handles.spelling(name)
    if meaning.kind in ("unknown", "other"):
        return None
    if view.fortran and meaning.kind == "local" and meaning.linkage.startswith("__result"):
        return meaning.linkage
    taken, is_member = gdb.lookup_symbol(name, view.block)
    if meaning.kind == "member" and meaning.displaced:
        return f'$_stopline_named("this", $pc)->{name}'
    if meaning.kind == "member":
        return None if is_member else f"this->{name}"  # gdb does not look into the `this` of a lambda
    meant = _symbol_of(view, name, meaning) if meaning.kind != "dropped" else None
    if meant is None:
        if (is_called and (taken is None or taken.is_function)) or (
                meaning.kind == "global" and not view.fortran and (taken is None or taken.line == meaning.line)):
            return None
        raise ValueError(f"{name} is optimised out: gdb finds no debug information for it here.")
    if view.fortran and meaning.kind == "global" and "::" in meant.name:
        is_intrinsic = is_called and name in RESERVED and meant.type.code != gdb.TYPE_CODE_ARRAY
        if re.fullmatch(r"[\w:]+", meant.name):
            return None if is_intrinsic else str(meant.name)
    elif _is_same(taken, meant) and not is_member and not name.startswith("::") and not meaning.address:
        return None
    elif not view.fortran and meaning.kind == "global" and re.fullmatch(r"[\w:]+", meant.name):
        return f"::{meant.name}" if "::" in meant.name else f"'{meant.symtab.filename}'::{meant.name}"
    return f"$_stopline_named('{name}', $pc)" if view.fortran else f'$_stopline_named("{name}", $pc)'


def names_in(view: Viewpoint, text: str) -> Iterator[Tuple[str, Any]]:
    """Each with its match."""
    for match in (FORTRAN_NAME if view.fortran else _C_NAME).finditer(text):
        if match[1] and (view.fortran or not (match[1] in _C_WORDS or match[1].startswith("std::"))):
            yield match[1].lower() if view.fortran else match[1], match


@functools.lru_cache(maxsize=1024)
def resolve_together(view: Optional[Viewpoint], text: str) -> None:
    """Saves a process for each name."""
    if view is not None:
        meanings(view, [name for name, _ in names_in(view, text) if not is_plain_local(view, name)])


def has_default_real(view: Viewpoint, text: str) -> bool:
    """One of its variables is a real(4) or a complex(4) of Fortran, or an array of those."""
    names = [name for name, _ in names_in(view, text)]
    symbols = (_symbol_of(view, name, meaning) for name, meaning in zip(names, meanings(view, names))
               if meaning.kind in ("local", "global"))
    return any(one is not None and re.search(r"(?:real|complex)(?:\(kind=4|\*4|$| )", str(one.type)) for one in symbols)


@functools.lru_cache(maxsize=1024)
def respelled(view: Optional[Viewpoint], text: str) -> str:
    """gdb's language must be that of the viewpoint."""
    if view is None:
        return text
    found = [(name, match) for name, match in names_in(view, text) if not is_plain_local(view, name)]
    meanings(view, [name for name, _ in found])
    for name, match in reversed(found):
        before, after = text[:match.start()], text[match.end():]
        spelling = _spelling(view, name, after.lstrip().startswith("("))
        if spelling is not None:  # in Fortran, gdb takes a colon for a part of the name
            text = before + spelling + " " * after.startswith(":") + after
    return text


def named(name: Any, _frame: Any) -> Any:
    """$_stopline_named(NAME, $pc): a variable for which gdb has no spelling."""
    view, text = Viewpoint.of_frame(), str(name).strip("'\"")
    meaning = meanings(view, [text])[0] if view is not None else Meaning()
    symbol = _symbol_of(view, text, meaning) if view is not None and meaning.kind in ("local", "global") else None
    # gdb can abort at bounds that are optimised out.
    if view is None or symbol is None or (symbol.needs_frame and symbol.type.dynamic and is_optimised(symbol.symtab)):
        raise ValueError(f"{text} is optimised out here.")
    frame = gdb.selected_frame()
    if meaning.address:
        return gdb.Value(meaning.address).cast(symbol.type.pointer()).dereference()
    if meaning.kind == "global" or not symbol.needs_frame:
        return symbol.value(frame)
    from stopline_gdb.frames.activations import Activation

    # Only by a name and a block does gdb find the frame of a host. But it can merge blocks that repeat the name.
    block = _in_function(view, text, meaning)[1]
    if meaning.displaced or _is_same(function_block(block).function, view.function) or (
            frame.type() == gdb.INLINE_FRAME and Activation(frame).variable(symbol) is not None):
        value = Activation(frame).read(symbol)
    elif _is_same(gdb.lookup_symbol(text, block)[0], symbol):
        value = frame.read_var(text, block)
    else:
        raise ValueError(f"{text} is optimised out here.")
    if value.type.strip_typedefs().code in (gdb.TYPE_CODE_REF, gdb.TYPE_CODE_RVALUE_REF):
        value = value.referenced_value()
    if value.address is None:
        value.fetch_lazy()
    return value


def with_fetched_pieces(view: Optional[Viewpoint], text: str) -> str:
    """gdb 13 aborts at an operator on a part of an object that is in registers, unless it has read the object."""
    if view is None or not view.may_be_optimised or not re.search(r"[+*/%<!&|^=]|-(?!>)|(?<!-)>", text):
        return text
    for name, match in reversed(list(names_in(view, text))):
        frame = dwarf.frame_at(view.key[0]) if re.match(r"\s*[.\[]", text[match.end():]) else None
        if frame and any(one["name"] == name and len(one["location"]["pieces"]) > 1 for one in frame["variables"]):
            if meanings(view, [name])[0].kind == "local" and "sizeof" not in text:
                text = f'{text[:match.start()]}$_stopline_named("{name}", $pc){text[match.end():]}'
    return text


def undeclared() -> List[str]:
    """The selected frame's variables whose names still mean another variable at its line."""
    view, found = Viewpoint.of_frame(), []
    block = view.block if view is not None else None
    while view is not None and block is not None and not block.is_static:
        later = [one for one in block if one.is_variable and one.line > view.line]
        found += [one.name for one in later if any(gdb.lookup_symbol(one.name, block.superblock))
                  or gdb.lookup_symbol("this", block)[0] is not None]
        block = None if block.function else block.superblock
    return [name for name, meaning in zip(found, meanings(view, found))
            if meaning.kind in ("member", "global") or (meaning.kind == "local" and meaning.line <= view.line)
            ] if view is not None else []


def _forget(_event: Any) -> None:
    _meanings.clear()
    resolve_together.cache_clear()
    respelled.cache_clear()


gdb.events.new_objfile.connect(_forget)
gdb.events.clear_objfiles.connect(_forget)
