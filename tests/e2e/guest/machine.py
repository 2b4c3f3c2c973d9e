"""A running QEMU, whose guest has a shell on its standard input and output."""
import os
import re
import select
import shlex
import subprocess
import time
from pathlib import Path

BOOT_SECONDS = 600
END = "end of the guest's command:"


class Machine:
    def __init__(self, command: list, console: Path) -> None:
        self.console = console
        self.console.touch()
        self.qemu = subprocess.Popen(["setpriv", "--pdeathsig", "KILL", *command], stdin=subprocess.PIPE,
                                     stdout=subprocess.PIPE, bufsize=0)

    def await_boot(self) -> None:
        self.read_until("ready\n", BOOT_SECONDS)

    def stop(self) -> None:
        self.qemu.kill()
        self.qemu.communicate()

    def run(self, script: str, seconds: float) -> tuple[int, str]:
        """Runs a shell script as root. Returns its exit code and output."""
        self.qemu.stdin.write(f'sh -ec {shlex.quote(script)} </dev/null 2>&1; echo "{END} $?"\n'.encode())
        end = self.read_until(rf"{END} (\d+)\n", seconds)
        return int(end[1]), end.string[:end.start()]

    def read_until(self, pattern: str, seconds: float) -> re.Match[str]:
        deadline = time.monotonic() + seconds
        received = b""
        while not (found := re.search(pattern, text := received.decode(errors="replace"))):
            ready = select.select([self.qemu.stdout], [], [], max(0, deadline - time.monotonic()))[0]
            more = os.read(self.qemu.stdout.fileno(), 65536) if ready else b""
            if not more:
                cause = "QEMU has ended" if ready else f"The guest has not finished within {seconds} s"
                raise AssertionError(f"{cause}.\n{text}\nConsole:\n{self.console.read_text(errors='replace')}")
            received += more
        return found
