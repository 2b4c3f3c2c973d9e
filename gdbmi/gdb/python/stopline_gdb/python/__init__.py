"""Programs that are written in Python."""
