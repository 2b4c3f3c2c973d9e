"""Builds programs/app.c in the test's folder, with a umask that lets everybody read new files."""
import hashlib
import os
import shutil
import stat
import subprocess
import sys
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[1] / "checkpoints"))
from checkpoint_case import BUILD, MEANWHILE, MPI, STOPLINE, Case, job  # noqa: E402

__all__ = ["BUILD", "MEANWHILE", "MPI", "STOPLINE", "TOKEN", "FilesCase", "app", "job", "line"]
SOURCES = Path(__file__).resolve().parent / "programs"
TOKEN = "not-a-real-token"


def line(marker: str) -> str:
    lines = (SOURCES / "app.c").read_text().splitlines()
    return f"app.c:{next(i for i, text in enumerate(lines, 1) if f'/* {marker} */' in text)}"


def app(*actions: str, steps: int = 1, ranks: int = 1) -> tuple[object, ...]:
    return job("./app", steps, *actions, ranks=ranks)


class FilesCase(Case):
    def setUp(self) -> None:
        super().setUp()
        self.addCleanup(os.umask, os.umask(0o022))
        self.environment.update(MY_TOKEN=TOKEN, QT_QPA_PLATFORM="offscreen")
        self.compile("app")

    def compile(self, name: str, *options: str) -> None:
        shutil.copy(SOURCES / f"{name}.c", self.folder)
        subprocess.run([f"mpicc.{MPI}", "-g", *options, f"{name}.c", "-o", name], cwd=self.folder, check=True,
                       timeout=120)

    def link_devices(self) -> None:
        """Use these links for recordings. Run by root, a faulty build would rename one over the device itself."""
        for name in ("null", "stdout"):
            (self.folder / name).symlink_to(f"/dev/{name}")

    def read(self, name: str) -> bytes:
        return (self.folder / name).read_bytes()

    def mode(self, name: str) -> int:
        return stat.S_IMODE((self.folder / name).stat().st_mode)

    def names(self, pattern: str) -> list[str]:
        return sorted(str(path.relative_to(self.folder)) for path in self.folder.glob(pattern))

    def contents(self, pattern: str = "**/*") -> dict[str, str | None]:
        """Digests, because unittest needs many minutes to show a difference of large files."""
        return {name: hashlib.sha256(self.read(name)).hexdigest()
                if stat.S_ISREG((self.folder / name).lstat().st_mode) else None
                for name in self.names(pattern)}
