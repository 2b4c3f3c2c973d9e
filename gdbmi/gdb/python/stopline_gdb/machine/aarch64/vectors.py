"""Every gdb restores the registers of this processor after a function call."""
from typing import Any


def forbid_harmful_calls(_event: Any) -> None:
    """None is harmful."""
