"""What the tests of harmless pauses share."""
import contextlib
import os
import signal
import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path

sys.path += [str(Path(__file__).resolve().parents[1] / name) for name in ("checkpoints", "flight", "history")]
from checkpoint_case import BUILD, MPI, STOPLINE, job  # noqa: E402, F401
from history_case import EXACT, HistoryCase  # noqa: E402, F401
from memory_cgroup import MemoryCgroup, memory_cgroup  # noqa: E402

PROGRAMS = BUILD / "tests/e2e/no_harm_pause" / MPI
SOURCES = Path(__file__).resolve().parent / "programs"
HISTORY = ("--history", "8G", "--checkpoint-interval", "500ms")


def line(marker: str, source: str) -> str:
    lines = (SOURCES / source).read_text().splitlines()
    return f"{source}:{next(i for i, text in enumerate(lines, 1) if f'/* {marker} */' in text)}"


class PauseCase(HistoryCase):
    @contextlib.contextmanager
    def running(self, *arguments: object, prefix: tuple[object, ...] = ()) -> Iterator[None]:
        """Records a job that ends with the block, and must end well. Its output is in printed()."""
        with open(self.gates / "printed", "w") as printed, subprocess.Popen(
                list(map(str, [*prefix, STOPLINE, "record", *arguments])), cwd=self.folder, env=self.environment,
                stdin=subprocess.DEVNULL, stdout=printed, stderr=printed, start_new_session=True) as self.recorder:
            try:
                self.await_file("running")
                yield
                (self.folder / "gate").touch()
                self.assertEqual(self.recorder.wait(120), 0, self.printed())
                self.assertIn("done after", self.printed())
            except BaseException:
                self.end_processes()
                raise
        self.wait_until(lambda: not self.processes())

    def wait_until(self, condition) -> None:
        """The end of a job that should still run fails the wait at once."""
        def holds() -> bool:
            has_ended = hasattr(self, "recorder") and self.recorder.poll() is not None
            result = condition()
            self.assertFalse(has_ended and not result and not (self.folder / "gate").exists(), self.printed())
            return result

        try:
            super().wait_until(holds if hasattr(self, "recorder") else condition)
        except AssertionError as error:
            if hasattr(self, "recorder"):
                error.args = (f"{error.args[0][:100]}\n{self.printed()}",)
            raise

    def await_file(self, name: str) -> None:
        self.wait_until((self.folder / name).exists)

    def rank_pid(self, rank: int = 0) -> int:
        return int((self.folder / f"pid.{rank}").read_text())

    def stall_a_set(self) -> None:
        """A stopped writer stands for a slow disk."""
        self.await_text("Set 1 is complete")
        self.await_process("stopline-image")

    def warn(self, rank: int = 0) -> None:
        os.kill(self.rank_pid(rank), signal.SIGUSR1)

    @contextlib.contextmanager
    def memory_limit(self, mebibytes: int) -> Iterator[MemoryCgroup]:
        """The kernel must kill no process of the group."""
        with memory_cgroup(self.folder.name, mebibytes) as group:
            if group is None:
                self.skipTest("no memory cgroup can be made")
            yield group
            self.assertEqual(group.oom_kills(), 0, self.printed())
