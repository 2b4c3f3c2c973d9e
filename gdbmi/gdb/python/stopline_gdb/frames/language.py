"""The language of the selected frame."""
import gdb  # type: ignore


def in_fortran() -> bool:
    return "fortran" in gdb.execute("show language", to_string=True)
