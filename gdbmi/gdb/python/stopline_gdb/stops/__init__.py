"""Breakpoints and steps."""
