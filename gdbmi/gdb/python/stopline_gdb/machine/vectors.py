"""Selects the module of this name for the processor."""
from stopline_gdb.machine.x86_64.vectors import *  # noqa: F401,F403
