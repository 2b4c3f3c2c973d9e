"""Stopline's four interfaces. Each performs some lines, and returns the seconds and the error of each."""
import os
import pty
import re
import select
import subprocess
import sys
import time
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import NamedTuple

from jobs import Job

sys.path.append(str(Path(__file__).resolve().parents[2] / "e2e/dap"))
from dap_client import Client, Refused  # noqa: E402

PATIENCE = 600
_OPTIONS = ("--yes", "--wait", str(PATIENCE))
_RETURNING_EARLY = ("step", "stepi", "nexti", "until", "advance", "runto")  # This holds in the debug console.
_PROGRESS = re.compile(r"[^\r\n]*\r(?!\n)")  # The next text overwrites such a line.
_PROMPT = re.compile(rb"\(stopline[^()\n]*\) $")


class Outcome(NamedTuple):
    seconds: float
    error: str


def _timed(lines: list[str], began: float, perform: Callable[[str], str]) -> Iterator[Outcome]:
    """The first line includes the start of Stopline."""
    for line in lines:
        error = perform(line)
        yield Outcome(time.monotonic() - began, error)
        began = time.monotonic()


def _error_in(text: str, line: str) -> str:
    """A script names the whole line in an error, and the prompt only its verb."""
    found = re.search(rf"^(?:line \d+: {re.escape(line)}|{re.escape(line.split()[0])}): (.*)", text, re.MULTILINE)
    return found[1].strip() if found else ""


def prompt(stopline: Path, job: Job, lines: list[str]) -> Iterator[Outcome]:
    terminal, other = pty.openpty()

    def answer() -> str:
        text = b""
        while not _PROMPT.search(text[-200:]):
            if not select.select([terminal], [], [], PATIENCE)[0]:
                raise TimeoutError(f"The prompt has not returned after:\n{text.decode(errors='replace')}")
            text += os.read(terminal, 1 << 16)
        return text.decode(errors="replace")

    def perform(line: str) -> str:
        os.write(terminal, f"{line}\n".encode())
        return _error_in(_PROGRESS.sub("", answer()), line)

    began = time.monotonic()
    with subprocess.Popen([stopline, "--cli", *_OPTIONS, *job.command()], stdin=other, stdout=other, stderr=other,
                          start_new_session=True, env={**os.environ, "TERM": "dumb"}) as process:
        os.close(other)
        try:
            answer()
            yield from _timed(lines, began, perform)
        finally:
            process.terminate()
    os.close(terminal)


def window(stopline: Path, job: Job, lines: list[str]) -> Iterator[Outcome]:
    """A line ends when the script prints the next one. Without DISPLAY, the window is drawn off screen."""
    script = [*lines, "echo end"]
    Path("tour.txt").write_text("".join(f"-{line}\n" for line in script))
    environment = {**({} if "DISPLAY" in os.environ else {"QT_QPA_PLATFORM": "offscreen"}), **os.environ}
    began, text, begun = time.monotonic(), "", 0
    with subprocess.Popen([stopline, "--session-script", "tour.txt", *_OPTIONS, *job.command()], text=True,
                          stdout=subprocess.PIPE, stderr=subprocess.STDOUT, env=environment) as process:
        for line in process.stdout or ():
            if begun < len(script) and line == f"> {script[begun]}\n":
                if begun > 0:
                    yield Outcome(time.monotonic() - began, _error_in(text, script[begun - 1]))
                    began, text = time.monotonic(), ""
                begun += 1
            text += line


def adapter(stopline: Path, job: Job, lines: list[str]) -> Iterator[Outcome]:
    """The launch stands for `start`. The other lines go to the debug console."""
    began, client = time.monotonic(), Client(stopline, os.environ["XDG_CONFIG_HOME"])

    def launch() -> None:
        client.request("initialize", adapterID="stopline")
        client.until(lambda: client.events("initialized"))
        number = client.send("launch", command=job.command(), cwd=os.getcwd(), stopOnEntry=True)
        client.request("configurationDone")
        client.result(number)
        client.wait_stopped(*range(job.ranks))

    def perform(line: str) -> str:
        if line == "start":
            launch()
            return ""
        since = len(client.messages)
        response = client.response(client.send("evaluate", expression=f"/{line}", context="repl"), since)
        if response["success"] and line.split()[0] in _RETURNING_EARLY:
            return perform("wait")
        return "" if response["success"] else str(response["message"])

    try:
        yield from _timed(lines, began, perform)
    except Refused as error:
        raise RuntimeError(f"The adapter has refused the launch: {error}") from error
    finally:
        client.process.stdin.close()
        client.process.wait(PATIENCE)


def served(stopline: Path, job: Job, lines: list[str]) -> Iterator[Outcome]:
    """Each line is one `stopline do`."""
    def perform(line: str) -> str:
        done = subprocess.run([stopline, "do", *_OPTIONS, line], capture_output=True, text=True)
        return "" if done.returncode == 0 else done.stderr.strip() or "It has failed."

    began = time.monotonic()
    subprocess.run([stopline, "serve", *job.command()], check=True, stdout=subprocess.DEVNULL)
    try:
        yield from _timed(lines, began, perform)
    finally:
        perform("quit")


FRONT_ENDS = {"prompt": prompt, "window": window, "adapter": adapter, "serve": served}
