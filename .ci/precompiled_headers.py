"""Precompiles the build's header sets for clang-tidy, which otherwise spends a third of its time on Qt's and GCC's."""
import subprocess
import threading
from dataclasses import dataclass
from pathlib import Path


@dataclass(frozen=True)
class HeaderSet:
    text: str
    flags: tuple[str, ...]


class PrecompiledHeaders:
    """Compiles each set at its first use. Several threads may ask at once."""

    def __init__(self, compiler: Path, folder: Path) -> None:
        self._compiler = compiler
        self._folder = folder
        self._compiled: dict[HeaderSet, Path] = {}
        self._lock = threading.Lock()

    def flags_for(self, headers: HeaderSet) -> list[str]:
        with self._lock:
            if headers not in self._compiled:
                self._compiled[headers] = self._compile(headers)
            return ["-include-pch", str(self._compiled[headers])]

    def _compile(self, headers: HeaderSet) -> Path:
        source = self._folder / f"{len(self._compiled)}.h"
        result = source.with_suffix(".pch")
        source.write_text(headers.text)
        subprocess.run([self._compiler, "-x", "c++-header", "-w", "-fPIC", "-fpch-instantiate-templates",
                        *headers.flags, source, "-o", result], check=True)
        return result
