"""Selects the module of this name for the processor."""
import os
from typing import TYPE_CHECKING

if not TYPE_CHECKING and os.uname().machine == "aarch64":
    from stopline_gdb.machine.aarch64.vectors import *  # noqa: F401,F403
else:
    from stopline_gdb.machine.x86_64.vectors import *  # noqa: F401,F403
