"""Finds GCC's printers and methods for the standard containers where gdb does not load them by itself.

gdb only looks beside libstdc++ and in its own data directory. That fails when gdb and libstdc++ come from different
installations, as with conda or environment modules, and when libstdc++ is linked statically.
"""
import functools
import os
import sys
import types
from typing import Any, Callable, Iterator, List

import gdb  # type: ignore


def _stopline_prefixes() -> Iterator[str]:
    """Installation prefixes, best match first."""
    for objfile in gdb.objfiles():
        if os.path.basename(objfile.filename).startswith("libstdc++"):
            yield os.path.dirname(os.path.dirname(objfile.filename))
    yield from (os.path.dirname(path) for path in os.get_exec_path() if os.path.isabs(path))
    yield sys.prefix
    yield "/usr"


@functools.lru_cache(maxsize=None)
def _stopline_stl_printers() -> List[Callable[[Any], Any]]:
    import glob  # not at start-up, which every rank pays for
    for prefix in _stopline_prefixes():
        for package in sorted(glob.glob(glob.escape(prefix) + "/share/gcc*/python/libstdcxx"), reverse=True):
            sys.path.append(os.path.dirname(package))
            from libstdcxx.v6 import printers  # type: ignore
            return [printers.libstdcxx_printer]
    return []


def _stopline_stl_printer(value: Any) -> Any:
    kind = value.type.strip_typedefs()
    if kind.code in (gdb.TYPE_CODE_REF, gdb.TYPE_CODE_RVALUE_REF):
        kind = kind.target().strip_typedefs()
    if not (kind.tag or "").startswith(("std::", "__gnu_cxx::")):
        return None
    return next((printer(value) for printer in _stopline_stl_printers()), None)


@functools.lru_cache(maxsize=None)
def _stopline_stl_matchers() -> List[Any]:
    found = types.SimpleNamespace(xmethods=[], filename="")
    if _stopline_stl_printers():
        from libstdcxx.v6 import xmethods
        xmethods.register_libstdcxx_xmethods(found)
    return list(found.xmethods)


class _StoplineStlMethods:
    """Lets expressions use operator[] and size() of containers without calling the program."""
    name, enabled, methods = "stopline-stl", True, None

    def match(self, kind: Any, method: str) -> Any:
        if not (kind.tag or "").startswith("std::") or any(objfile.xmethods for objfile in gdb.objfiles()):
            return None
        return next(filter(None, (matcher.match(kind, method) for matcher in _stopline_stl_matchers())), None)


gdb.xmethods.append(_StoplineStlMethods())
# gdb asks the global list last, so printers that it has loaded itself take precedence.
gdb.pretty_printers.append(_stopline_stl_printer)
