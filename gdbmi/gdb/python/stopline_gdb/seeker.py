"""Runs stopline-seeker for one answer. It needs no gdb."""
import os
from typing import Any, Optional

SEEKER = os.path.abspath(os.path.join(os.path.dirname(__file__), "../stopline-seeker"))
_SECONDS = 15


def run_seeker(*words: Any, data: bytes = b"") -> Optional[str]:
    """`data` is its standard input. None if it fails."""
    import subprocess  # most ranks never need it

    try:
        return os.fsdecode(subprocess.run([SEEKER, *map(str, words)], input=data, stdout=subprocess.PIPE,
                                          stderr=subprocess.DEVNULL, timeout=_SECONDS, check=True).stdout)
    except (OSError, subprocess.SubprocessError):
        return None
