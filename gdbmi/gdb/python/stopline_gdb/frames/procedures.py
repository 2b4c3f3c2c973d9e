"""The source of the Fortran procedures on the stack, for what the compiler has dropped from its debug information."""
import contextlib
import functools
import os
from typing import Any, Iterator, Optional

import gdb  # type: ignore

from stopline_gdb.frames.activations import Activation
from stopline_gdb.frames.terms import Lost
from stopline_gdb.frames.viewpoint import function_block
from stopline_gdb.source.declarations import Procedure, actual_argument
from stopline_gdb.source.files import is_kept, source_file


def block_of(frame: Any) -> Any:
    with contextlib.suppress(RuntimeError):  # there is no debug information
        return frame.block()
    return None


@functools.lru_cache(maxsize=64)
def _read(path: str, program: str, line: int) -> Optional[Procedure]:
    try:
        if not is_kept(path) and os.path.getmtime(path) > os.path.getmtime(program):
            return None
    except OSError:
        return None
    source = source_file(path, True)
    return Procedure(source, line) if source else None


def _symbol_of(frame: Any) -> Any:
    """An OpenMP region belongs to the procedure around it."""
    block = function_block(block_of(frame))
    while block is not None and "._omp_fn." in block.function.name:
        block = function_block(block.superblock)
    if block is None:
        raise Lost()
    return block.function


def procedure_of(frame: Any) -> Procedure:
    return source_of(_symbol_of(frame))


def source_of(symbol: Any) -> Procedure:
    found = _read(symbol.symtab.fullname(), symbol.symtab.objfile.filename, symbol.line) if symbol.line else None
    if found is None:
        raise Lost()
    return found


def may_see_caller(call: Activation) -> bool:
    """The compiler may have optimised the procedure together with its caller."""
    with call.visited() as frame, contextlib.suppress(gdb.error, Lost):
        own, other = _symbol_of(frame).symtab, _symbol_of(frame.older()).symtab if frame.older() else None
        return other is not None and (own.filename == other.filename or "GIMPLE" in (own.producer or ""))
    return False


@contextlib.contextmanager
def argument_in_caller(call: Activation, dummy: str, is_checked: bool) -> Iterator[str]:
    """Selects the caller's frame, and gives the actual argument. Errors meanwhile become Lost.

    The compiler can merge two calls, and then the line is wrong for one of them. So among several calls, one is chosen
    only if it is inlined, or if the result will be checked."""
    with call.visited() as frame:
        try:
            caller, name = frame.older(), _symbol_of(frame).name.split("::")[-1].lower()
            if caller is None or caller.type() not in (gdb.NORMAL_FRAME, gdb.INLINE_FRAME):
                raise Lost()
            calls = procedure_of(caller).calls(name)
            if len(calls) > 1 and (is_checked or frame.type() == gdb.INLINE_FRAME):
                calls = [one for one in calls if caller.find_sal().line in one[0]]
            dummies = procedure_of(frame).dummies(name)
            argument = actual_argument(dummies, calls[0][1], dummy) if len(calls) == 1 else None
            if not argument:
                raise Lost()
            caller.select()
            yield argument
        except (gdb.error, ValueError) as error:
            raise Lost() from error
