"""Stopline's helpers in gdb. See resources/docs/internals/processes.md."""
