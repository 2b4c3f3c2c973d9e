"""Makes the built helpers of gdb importable, and scans texts with the seeker beside them."""
import os
import sys
import tempfile

sys.path.append(os.environ["STOPLINE_BIN"])
from stopline_gdb.source.files import SourceFile, source_file  # noqa: E402


def scanned(text: str, suffix: str) -> SourceFile:
    with tempfile.NamedTemporaryFile("w", suffix=suffix, encoding="utf-8") as file:
        file.write(text)
        file.flush()
        return source_file(file.name, suffix != ".c")
