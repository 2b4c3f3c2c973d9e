"""One plain gdb for each rank of a job, driven over GDB/MI. Its times are the survey's floors."""
import json
import os
import subprocess
import time
from pathlib import Path

from jobs import Job

_RESUMING = ("start", "continue", "step", "stepi", "nexti", "next", "until", "finish", "advance")
# gdb opens the rank's two pipes. The program's own input and output stay apart from them.
_WRAPPER = ('exec gdb -nx -q -i=mi -iex "set debuginfod enabled off" --tty=/dev/null --args "$@" '
            '<gdb-in.$OMPI_COMM_WORLD_RANK >gdb-out.$OMPI_COMM_WORLD_RANK')


class PlainGdbs:
    def __init__(self, job: Job, folder: Path) -> None:
        pipes = [(folder / f"gdb-in.{rank}", folder / f"gdb-out.{rank}") for rank in range(job.ranks)]
        for pipe in (one for pair in pipes for one in pair):
            pipe.unlink(missing_ok=True)
            os.mkfifo(pipe)
        self._began = time.monotonic()
        self._launcher = subprocess.Popen(job.command("sh", "-c", _WRAPPER, "sh"), cwd=folder, stdin=subprocess.DEVNULL,
                                          stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
        self._inputs = [open(given, "w", buffering=1) for given, _ in pipes]
        self._outputs = [open(taken, errors="replace") for _, taken in pipes]

    def _perform(self, command: str) -> None:
        for given in self._inputs:
            print(f"-interpreter-exec console {json.dumps(command)}", file=given)
        ends = ("*stopped", "^error") if command.split()[0] in _RESUMING else ("^done", "^error")
        for taken in self._outputs:
            last = next((line for line in taken if line.startswith(ends)), "^error,gdb has ended")
            if last.startswith("^error"):
                raise RuntimeError(f"A plain gdb has failed at `{command}`: {last}")

    def seconds_for(self, commands: str) -> float:
        """The first call also includes the launch."""
        began, self._began = self._began or time.monotonic(), 0
        for command in commands.split("; "):
            self._perform(command)
        return time.monotonic() - began

    def close(self) -> None:
        self._launcher.terminate()
        self._launcher.wait()
        for pipe in (*self._inputs, *self._outputs):
            pipe.close()
