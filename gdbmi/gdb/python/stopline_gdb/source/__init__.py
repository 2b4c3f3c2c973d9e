"""The text of C, C++ and Fortran sources. These modules need no gdb."""
