"""Lists Fortran's modules and their variables."""
import functools
import re
from typing import Dict, List

import gdb  # type: ignore

from stopline_gdb.frames.language import in_fortran

_LIBRARY_MODULE = re.compile(r"(p?mpi(_f08\w*|_constants|_base)?|omp_lib\w*|iso_\w+|ieee_\w+)$")


@functools.lru_cache(maxsize=1)
def _names(_objfile_count: int) -> Dict[str, List[str]]:
    found: Dict[str, List[str]] = {}
    # Without a pattern, gdb would read all units of every library that has debug information, which takes seconds.
    known = "\\|".join(sorted(set(re.findall(r"\t[\w.]*?(\w+)$", gdb.execute("info modules", to_string=True), re.M))))
    listing = gdb.execute(f"info module variables -q \\({known}\\)::", to_string=True) if known else ""
    for module, name in sorted(set(re.findall(r"(\w+)::([A-Za-z]\w*)(?:\(.*\))?;$", listing, re.MULTILINE))):
        if not _LIBRARY_MODULE.match(module) and not name.startswith(("mpi_", "ompi_")):
            found.setdefault(module, []).append(name)
    return found


def modules() -> Dict[str, List[str]]:
    return _names(len(gdb.objfiles())) if in_fortran() else {}
