"""Lets the gdbs of all ranks and sessions share the index of a large file's debug information.

gdb's own cache has no bound, and every gdb that misses it builds the index. So it is on only while one large file is
read, and points to an entry: a directory for that version of the file. The first gdb fills the entry under a lock.
A file without a build id gets a hash of its contents in that place, from preload/content_id.cpp.
"""
import contextlib
import fcntl
import os
import re
import time
from typing import Iterator, List, Optional, Tuple

import gdb  # type: ignore

_MOST_BYTES = 512 << 20
_MOST_ENTRIES = 200
_LONGEST_WAIT = 100  # seconds; below the debugger's deadline for reading symbols
_ENTRY = re.compile(r"index-\d+-\d+-gdb-[\w.]+")


def _private_directory() -> Optional[str]:
    home = os.environ.get("XDG_CACHE_HOME") or os.path.expanduser("~/.cache")
    directory = os.environ.get("STOPLINE_INDEX_CACHE", os.path.join(home, "stopline/gdb-index"))
    if not os.path.isabs(directory):
        return None
    os.makedirs(directory, mode=0o700, exist_ok=True)
    status = os.stat(directory)
    return directory if status.st_uid == os.geteuid() and not status.st_mode & 0o022 else None


def _entry_of(path: str) -> Optional[str]:
    """gdb names the index by the build id, which stays the same if a tool such as dwz rewrites the file."""
    try:
        directory = _private_directory()
        if directory is None:
            return None
        status = os.stat(path)
        version = re.sub(r"[^\w.]", "_", gdb.VERSION)
        entry = os.path.join(directory, f"index-{status.st_size}-{abs(status.st_mtime_ns)}-gdb-{version}")
        os.makedirs(entry, mode=0o700, exist_ok=True)
        os.utime(entry)
        return entry
    except OSError:
        return None


def _evict(directory: str) -> None:
    """Keeps the most recently used entries that fit."""
    import shutil

    entries: List[Tuple[float, int, str]] = []
    for entry in os.scandir(directory):
        with contextlib.suppress(OSError):  # another gdb has removed it
            if _ENTRY.fullmatch(entry.name):
                size = sum(file.stat().st_size for file in os.scandir(entry))
                entries.append((entry.stat().st_mtime, size, entry.path))
    total = 0
    for number, (_, size, path) in enumerate(sorted(entries, reverse=True)):
        total += size
        if number > 0 and (total > _MOST_BYTES or number >= _MOST_ENTRIES):
            shutil.rmtree(path, ignore_errors=True)


def _lock(file: int) -> None:
    """Without the lock this gdb only builds the index too, and gdb replaces that file atomically."""
    deadline = time.monotonic() + _LONGEST_WAIT
    while time.monotonic() < deadline:
        try:
            fcntl.flock(file, fcntl.LOCK_EX | fcntl.LOCK_NB)
            return
        except BlockingIOError:
            time.sleep(0.02)


@contextlib.contextmanager
def _turn(entry: str) -> Iterator[None]:
    """Waits while another gdb fills the entry. A file without debug information leaves only the mark."""
    mark = os.path.join(entry, "complete")
    with contextlib.ExitStack() as held:
        if not os.path.exists(mark):
            with contextlib.suppress(OSError):
                _lock(held.enter_context(open(os.path.join(entry, "lock"), "ab")).fileno())
        if os.path.exists(mark):
            held.close()
            yield
            return
        yield
        if int(gdb.VERSION.split(".")[0]) >= 14:  # it writes in the background
            gdb.execute("maintenance wait-for-index-cache")
        with contextlib.suppress(OSError):
            open(mark, "wb").close()
            _evict(os.path.dirname(entry))


def read(path: str, command: str) -> None:
    """Runs a command that reads the symbols of the file."""
    entry = _entry_of(path)
    if entry is None:
        gdb.execute(command)
        return
    with _turn(entry):
        gdb.execute(f"set index-cache directory {entry}")
        gdb.execute(f"with index-cache enabled on -- {command}")


def read_program(process: int) -> None:
    """Attaching finds a program that has been replaced, or lies in a container."""
    link = f"/proc/{process}/exe"
    path = os.readlink(link)
    if gdb.current_progspace().filename is None and os.path.exists(path) and os.path.samefile(path, link) \
            and path.isprintable():
        read(path, "file " + re.sub(r"""([\s"'\\])""", r"\\\1", path))
