"""Loads the libraries through whose frames the variables of an OpenMP region are found."""
import contextlib
from typing import List

import gdb  # type: ignore

_loaded: List[bool] = []  # It is empty until they have been loaded.


def load_unwinders() -> None:
    """A condition must not load symbols, so each helper does it beforehand."""
    if not _loaded and gdb.selected_thread() is not None and not gdb.selected_thread().is_running():
        _loaded.append(True)
        with contextlib.suppress(gdb.error):
            if "libgomp" in gdb.execute("info sharedlibrary", to_string=True):
                selected = gdb.selected_frame()
                gdb.execute(r"sharedlibrary /lib\(gomp\|c\|m\|pthread\)[-.]", to_string=True)
                selected.select()
