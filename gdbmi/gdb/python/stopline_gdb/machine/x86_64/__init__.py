"""The port to x86-64."""
