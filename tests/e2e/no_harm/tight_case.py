"""Runs a job on a small disk of its own, and collects all that it leaves behind."""
import contextlib
import dataclasses
import hashlib
import os
import re
import subprocess
import sys
from collections.abc import Callable, Iterator
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[1] / "history"))
from history_case import BUILD, EXACT, MPI, STOPLINE, HistoryCase, job  # noqa: E402, F401

MIX = BUILD / "tests/e2e/no_harm" / MPI / "mix"
MIB = 1 << 20
# The lines that the program prints. `check` adds its findings.
PROGRAM_LINE = re.compile(rb"^([a-z]{127}|finished with \d+)$", re.M)


@dataclasses.dataclass
class Outcome:
    code: int
    output: str
    files: dict[str, str]
    log: str = dataclasses.field(compare=False)


@dataclasses.dataclass
class Disk:
    """A file system in a mount namespace, which `holder` keeps alive."""
    holder: int
    folder: Path

    def prefix(self) -> list[str]:
        return ["nsenter", "--mount", f"--target={self.holder}", "env", f"--chdir={self.folder}"]

    def view(self) -> Path:
        return Path(f"/proc/{self.holder}/root{self.folder}")

    def used(self) -> tuple[int, int]:
        """Bytes and inodes."""
        status = os.statvfs(self.view())
        return (status.f_blocks - status.f_bfree) * status.f_bsize, status.f_files - status.f_ffree


def digest(data: bytes) -> str:
    return f"{len(data)} bytes, {hashlib.sha256(data).hexdigest()[:16]}"


def mix(*options: str, ranks: int = 2) -> tuple[object, ...]:
    return job(MIX, *options, ranks=ranks)


def record(*options: object) -> tuple[object, ...]:
    return (STOPLINE, "record", *options)


class TightCase(HistoryCase):
    @contextlib.contextmanager
    def disk(self, size: int, inodes: int = 100000) -> Iterator[Disk]:
        if subprocess.run(["unshare", "-m", "true"], stderr=subprocess.DEVNULL).returncode != 0:
            self.skipTest("no mount namespace can be made")
        folder = self.folder / "disk"
        folder.mkdir(exist_ok=True)
        self.environment["TMPDIR"] = str(self.gates)  # A recording can move there.
        mount = f'mount -t tmpfs -o size={size},nr_inodes={inodes} none "$0" && echo mounted && exec cat'
        with subprocess.Popen(["unshare", "-m", "sh", "-c", mount, folder], stdin=subprocess.PIPE,
                              stdout=subprocess.PIPE, text=True) as holder:
            self.assertEqual(holder.stdout.readline(), "mounted\n")
            yield Disk(holder.pid, folder)

    def run_on(self, disk: Disk, *command: object, after: str = "",
               meanwhile: Callable[[], None] = lambda: None) -> Outcome:
        """The output goes to the disk too. With `after`, the job must have gate=1, and
        it writes its results once its log matches this pattern and `meanwhile` has returned."""
        (self.folder / "gate").unlink(missing_ok=True)
        output = disk.view() / "job.out"
        with open(output, "wb") as out, open(self.gates / "printed", "w") as log, subprocess.Popen(
                [*disk.prefix(), *map(str, command)], env=self.environment, stdin=subprocess.DEVNULL, stdout=out,
                stderr=log, start_new_session=True) as process:
            try:
                self.wait_until(lambda: process.poll() is not None or re.search(after, self.printed()) is not None)
                meanwhile()
                (self.folder / "gate").touch()
                process.wait(400)
            except (AssertionError, subprocess.TimeoutExpired) as error:
                self.fail(f"{command}: {error}\n{self.printed()}\n{self.end_processes()}")
            finally:
                if process.poll() is None:
                    self.end_processes()
        self.wait_until(lambda: not self.processes())
        files = {path.name: digest(path.read_bytes()) if path.is_file() else "folder"
                 for path in disk.view().iterdir() if not path.name.startswith(("run.stopline", "job.out"))}
        printed = output.read_bytes()
        return Outcome(process.returncode, digest(b"\n".join(PROGRAM_LINE.findall(printed))), files,
                       self.printed() + PROGRAM_LINE.sub(b"", printed).strip()[-2000:].decode(errors="replace"))

    def expect_same(self, outcome: Outcome, plain: Outcome) -> None:
        self.assertEqual((outcome.code, outcome.output), (plain.code, plain.output), outcome.log)
        self.assertEqual(outcome.files, plain.files, outcome.log)
