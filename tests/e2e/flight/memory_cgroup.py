"""A real memory limit for a job."""
import contextlib
import re
import time
from collections.abc import Iterator
from pathlib import Path


class MemoryCgroup:
    def __init__(self, folder: Path) -> None:
        self.folder = folder

    def launcher(self) -> list[str]:
        """A prefix that runs its command in the group."""
        return ["sh", "-c", 'echo $$ > "$0" && exec "$@"', str(self.folder / "cgroup.procs")]

    def oom_kills(self) -> int:
        return int(re.findall(r"oom_kill (\d+)", (self.folder / "memory.oom_control").read_text())[0])

    def peak_bytes(self) -> int:
        return int((self.folder / "memory.max_usage_in_bytes").read_text())


@contextlib.contextmanager
def memory_cgroup(name: str, mebibytes: int) -> Iterator[MemoryCgroup | None]:
    """A group of version 1 below this process's own one. None if it cannot be made."""
    try:
        own = re.findall(r"^\d+:memory:/(.*)", Path("/proc/self/cgroup").read_text(), re.M)[0]
        folder = Path("/sys/fs/cgroup/memory") / own / f"stopline-{name}"
        folder.mkdir()
    except (IndexError, OSError):
        yield None
        return
    try:
        (folder / "memory.limit_in_bytes").write_text(str(mebibytes << 20))
        (folder / "memory.swappiness").write_text("0")
        yield MemoryCgroup(folder)
    finally:
        deadline = time.monotonic() + 60
        while (folder / "cgroup.procs").read_text() and time.monotonic() < deadline:
            time.sleep(0.05)
        folder.rmdir()
