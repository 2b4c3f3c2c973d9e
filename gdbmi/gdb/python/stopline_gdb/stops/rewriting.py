"""Makes gdb read a breakpoint's condition as `print` does. If no spelling achieves that, Python evaluates it."""
import contextlib
import re
from typing import Any, List, Optional, Set, Tuple

import gdb  # type: ignore

from stopline_gdb.expressions.accessors import may_expand
from stopline_gdb.expressions.effects import checked_at
from stopline_gdb.expressions.evaluation import evaluate
from stopline_gdb.expressions.fortran_handles import names_handle
from stopline_gdb.expressions.literals import compared_literals
from stopline_gdb.expressions.locals import may_be_misread, may_recover
from stopline_gdb.expressions.optionals import asks_presence
from stopline_gdb.expressions.reductions import with_reductions
from stopline_gdb.expressions.remainders import with_safe_remainders
from stopline_gdb.expressions.scopes import (RESERVED, has_default_real, is_plain_local, meanings, names_in,
                                             respelled, with_fetched_pieces)
from stopline_gdb.expressions.string_operations import names_string
from stopline_gdb.frames.unwinders import load_unwinders
from stopline_gdb.frames.viewpoint import Viewpoint, function_block, in_shown_frame

_conditions: List[str] = []
_prepared: Set[Tuple[int, str]] = set()  # addresses with the conditions that suit them


def _check_names(view: Viewpoint, condition: str) -> None:
    """gdb would compare the address of a library's function, such as step or time, and so never stop."""
    for name, match in names_in(view, condition):
        after = condition[match.end():].lstrip()
        is_number = not after.startswith("(") if view.fortran else re.match(r"(?:[<>]=?|[=!]=|[%*/])\s*[-.\d]", after)
        if is_number and not is_plain_local(view, name) and meanings(view, [name])[0].kind in ("unknown", "other"):
            symbol, is_member = gdb.lookup_symbol(name, view.block)
            with contextlib.suppress(gdb.error):
                if not is_member and (symbol or gdb.parse_and_eval(name)).type.code == gdb.TYPE_CODE_FUNC:
                    raise ValueError(f'No symbol "{name}" is a variable at this line. Only a function has that name.')


def _checked(address: int, condition: str) -> str:
    view = Viewpoint.of_address(address)
    return checked_at(address, condition, view is not None and view.fortran)


def _for_gdb(address: int, condition: str) -> Optional[str]:
    """None if gdb cannot evaluate it there."""
    view = Viewpoint.of_address(address)
    if view is None:
        return condition
    text = respelled(view, with_reductions(view, condition) if view.fortran else condition)
    _check_names(view, text)
    names = [name for name, _ in names_in(view, text)]
    if view.fortran:
        # gdb compares strings wrongly, and crashes at an array without subscripts.
        needs_python = ("$_stopline_" in with_safe_remainders(text) or re.search(r"[%'\"]|\(\s*\)", text)
                        or RESERVED & set(names) - {"abs", "mod"} or names_handle(condition)
                        or asks_presence(condition) or names_string(view.block, text))
        rounds = any(has_default_real(view, other) for *_, other in compared_literals(condition))
        return None if needs_python or rounds or may_recover(address, names) else text
    text = with_fetched_pieces(view, text)
    in_region = view.function is not None and "._omp_fn." in view.function.name
    is_plain = text == condition and not may_expand(address, text) and not (in_region and may_recover(address, names))
    return text if is_plain and not may_be_misread(address, names) else None


def _in_python(condition: str) -> str:
    _conditions.append(condition)
    return f"$_stopline_condition({len(_conditions) - 1})"


def _adapted(addresses: List[int], condition: str) -> str:
    """gdb's own evaluation is several times faster."""
    text, *others = {_for_gdb(address, _checked(address, condition)) for address in addresses} or {condition}
    if text is None or others:
        text = _in_python(condition)
    _prepared.update((address, text) for address in addresses)
    return text


def _begins_with_inlined_call(place: Any) -> bool:
    """gdb would look the names up in the called function, although it stops in the caller."""
    block = function_block(gdb.block_for_pc(place.pc))
    while block is not None and function_block(block.superblock) is not None:
        begins = block.start == place.pc and gdb.find_pc_line(place.pc).line != place.line
        if begins or block.function.line == place.line:
            return True
        block = function_block(block.superblock)
    # gdb can lose the OpenMP region around the call.
    return block is not None and "._omp_fn." not in block.function.name and (
        "._omp_fn." in gdb.execute(f"info symbol {place.pc}", to_string=True))


def prepare(location: str, condition: str) -> str:
    """The condition for a new breakpoint. gdb itself reports a wrong location."""
    with contextlib.suppress(IndexError, RuntimeError):
        places = [one for one in gdb.decode_line(location)[1] or () if one.pc and one.symtab]
        if any(_begins_with_inlined_call(one) for one in places):
            return _in_python(_checked(places[0].pc, condition))
        view = Viewpoint.of_address(places[0].pc)
        is_c = bool(re.match(r"GNU C\d", places[0].symtab.producer or ""))
        with gdb.with_parameter("language", "fortran" if view and view.fortran else "c" if is_c else "c++"):
            return _adapted([one.pc for one in places], condition)
    return condition


def rewrite(point: Any) -> None:
    """For locations that prepare() has not seen, as in a library that is loaded later."""
    addresses, condition = [location.address for location in point.locations], point.condition
    if any((address, condition) not in _prepared for address in addresses):
        with contextlib.suppress(IndexError, RuntimeError):
            try:
                text = _adapted(addresses, condition)
            except ValueError:  # the first hit reports it
                text = _in_python(condition)
            if text != condition:
                point.condition = text
                gdb.post_event(load_unwinders)  # not while gdb is changing its breakpoints


def original(condition: str) -> str:
    rewritten = re.fullmatch(r"\$_stopline_condition\((\d+)\)", condition)
    return _conditions[int(rewritten[1])] if rewritten else condition


def holds(number: Any) -> int:
    with in_shown_frame():
        return int(bool(evaluate(_conditions[int(number)])))
