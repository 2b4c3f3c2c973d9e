"""Runs stopline in a temporary folder, and checks that no process is left."""
import contextlib
import itertools
import os
import re
import shutil
import signal
import subprocess
import sys
import tempfile
import threading
import time
import unittest
from collections.abc import Callable
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[1] / "install"))
from toolchains import toolchain  # noqa: E402

SOURCES = Path(__file__).resolve().parent / "programs"
BUILD = Path(os.environ["STOPLINE_TEST_BUILD"])
MPI = os.environ.get("TEST_MPI", "openmpi")
STOPLINE = BUILD / "bin/stopline"
RING = BUILD / "tests/e2e/checkpoints" / MPI / "ring"
PYTHON_RING = SOURCES / "ring.py"
NO_RERUN = ("--rewind", "checkpoint")
PATIENCE = 480  # seconds for one command; ctest would end the test without its output after 600


def line(marker: str, source: str = "ring.c") -> str:
    lines = (SOURCES / source).read_text().splitlines()
    return f"{source}:{next(i for i, text in enumerate(lines, 1) if re.search(rf'[*!] {marker}', text))}"


def job(*command: object, ranks: int = 2) -> tuple[object, ...]:
    return (os.environ.get("TEST_LAUNCHER", "mpirun"), "-n", ranks, *command)


def before_send(step: int, rank: int = 0) -> str:
    """The verb that picks a point of the ring programs."""
    return f"point {rank} {5 + 6 * step} before"


def go_to(step: int) -> str:
    return f"{before_send(step)}; stopline past; go; expect print step rank 0 = {step}"


def values(output: str, expression: str) -> list[str]:
    return re.findall(rf"^\[0\] {re.escape(expression)} = (.*)", output, re.M)


TO_END = f"break {line('LATE')}; run; wait"
# The script waits here until the test's `meanwhile` has returned.
MEANWHILE = "echo MEANWHILE"
FINISH = "focus all; delete all; continue; wait exited; expect state 0 exited; output"


class Case(unittest.TestCase):
    def setUp(self) -> None:
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.folder = Path(folder.name)
        gates = tempfile.TemporaryDirectory()  # Stopline warns of foreign changes in the job's own folder
        self.addCleanup(gates.cleanup)
        self.gates = Path(gates.name)
        self.environment = dict(os.environ, CHECKPOINT_TEST=folder.name, OMP_NUM_THREADS="1", STOPLINE_REWIND="auto")

    def tearDown(self) -> None:
        deadline = time.monotonic() + 15
        while self.processes() and time.monotonic() < deadline:
            time.sleep(0.05)
        self.assertEqual(self.processes(), {})

    def processes(self) -> dict[int, str]:
        """The names of the processes that this test has started."""
        found = {}
        for entry in Path("/proc").glob("[0-9]*"):
            with contextlib.suppress(OSError):
                if f"CHECKPOINT_TEST={self.folder}\0".encode() in (entry / "environ").read_bytes():
                    found[int(entry.name)] = (entry / "comm").read_text().strip()
        return found

    def wait_until(self, condition: Callable[[], bool]) -> None:
        deadline = time.monotonic() + 60
        while not condition():
            self.assertLess(time.monotonic(), deadline, "the condition did not hold within 60 s")
            time.sleep(0.05)

    def let_rank_0_compute(self) -> None:
        """Waits until rank 0 has used two more clock ticks of CPU time."""
        def ticks() -> int:
            total = 0
            for pid, name in self.processes().items():
                with contextlib.suppress(OSError):
                    if (not name.startswith(("stopline", "gdb")) and os.sched_getscheduler(pid) == os.SCHED_OTHER and
                            re.search(rb"\0PMIX?_RANK=0\0", b"\0" + Path(f"/proc/{pid}/environ").read_bytes())):
                        total += sum(map(int, Path(f"/proc/{pid}/stat").read_text().rsplit(")", 1)[1].split()[11:13]))
            return total

        goal = ticks() + 2
        self.wait_until(lambda: ticks() >= goal)

    def python(self) -> Path:
        """An interpreter with mpi4py. Debian builds that for Open MPI only."""
        if MPI == "openmpi":
            return Path("/usr/bin/python3")
        if not shutil.which("micromamba"):
            self.skipTest("micromamba is needed to install mpi4py for MPICH")
        return toolchain("python_mpich") / "bin/python"

    def end_processes(self) -> str:
        """Kills what this test has started, and tells where each thread was waiting."""
        report = []
        started = self.processes()
        for pid in started:
            for task in Path(f"/proc/{pid}/task").glob("*"):
                with contextlib.suppress(OSError):
                    status = re.findall(r"^(?:Name|State|PPid|TracerPid):.*", (task / "status").read_text(), re.M)
                    report.append(" ".join([f"{pid}/{task.name}", *status, (task / "wchan").read_text()]))
        for pid in started:
            with contextlib.suppress(ProcessLookupError):
                os.kill(pid, signal.SIGKILL)
        return "\n".join(report).replace("\t", " ")

    def stopline(self, *arguments: object, code: int | None = 0, meanwhile: Callable[[], None] | None = None) -> str:
        """Calls `meanwhile` when a script reaches MEANWHILE."""
        output = ""
        hung: list[str] = []
        watchdog = threading.Timer(PATIENCE, lambda: hung.append(self.end_processes()))
        gates = (self.gates / f"gate{number}.txt" for number in itertools.count())
        with subprocess.Popen([STOPLINE, *map(str, arguments)], cwd=self.folder, env=self.environment, text=True,
                              stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT) as process:
            watchdog.start()
            try:
                for text in process.stdout or ():
                    output += text
                    if meanwhile and text == "MEANWHILE\n":
                        meanwhile()
                        next(gates).write_text("open\n")
                process.wait()
            finally:
                watchdog.cancel()
                watchdog.join()
        if hung:
            self.fail(f"{arguments} did not end within {PATIENCE} s\n{output}\n{hung[0]}")
        if code is not None:
            self.assertEqual(process.returncode, code, f"{arguments}\n{output}")
        return output

    def script(self, verbs: str, *arguments: object, code: int = 0, meanwhile: Callable[[], None] | None = None) -> str:
        verbs, *rest = verbs.split(MEANWHILE)
        for number, part in enumerate(rest):
            (self.gates / f"gate{number}.txt").write_text("closed\n")
            verbs += f"{MEANWHILE}; expect list {self.gates}/gate{number}.txt contains open within 120{part}"
        (self.folder / "script").write_text(verbs.replace("; ", "\n") + "\n")
        return self.stopline("--batch", "script", *arguments, code=code, meanwhile=meanwhile)

    def expect_true_past(self, output: str, live: str) -> None:
        """The past's `sum` is what the live job had stored in the expression `live`."""
        self.assertEqual(values(output, "sum")[0], values(output, live)[0], output)

    def expect_steps_written_once(self, steps: int) -> None:
        self.assertEqual((self.folder / "steps.txt").read_text().split(), [str(i) for i in range(steps)])
