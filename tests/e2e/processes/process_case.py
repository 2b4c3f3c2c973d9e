"""Runs jobs in a scratch directory, and lets a test act on their processes meanwhile."""
import os
import subprocess
import tempfile
import time
import unittest
from pathlib import Path

BUILD = Path(os.environ["STOPLINE_TEST_BUILD"])
STOPLINE = str(BUILD / "bin/stopline")
PROGRAMS = BUILD / "tests/e2e/processes" / os.environ["TEST_MPI"]
LAUNCHER = os.environ["TEST_LAUNCHER"]
SOURCES = Path(__file__).resolve().parent / "programs"
PATIENCE = 120


def job(ranks, program, *arguments):
    return [LAUNCHER, "-n", str(ranks), str(PROGRAMS / program), *map(str, arguments)]


def line_of(source, marker):
    lines = (SOURCES / source).read_text().splitlines()
    return f"{source}:{next(number for number, line in enumerate(lines, 1) if f' {marker}' in line)}"


def text_of(name):
    return Path(name).read_text() if Path(name).exists() else ""


def state_of(pid):
    """The kernel's letter, or "" if there is no such process."""
    try:
        return Path(f"/proc/{pid}/stat").read_text().rpartition(") ")[2][0]
    except OSError:
        return ""


class ProcessCase(unittest.TestCase):
    def setUp(self):
        self.process = None
        self.enter_new_folder()

    def enter_new_folder(self):
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        os.chdir(folder.name)
        os.environ["XDG_CONFIG_HOME"] = folder.name  # the prompt saves breakpoints there

    def start(self, *command):
        """The command leads a process group, as it would in a shell."""
        with open("printed", "w") as printed:
            self.process = subprocess.Popen(command, stdin=subprocess.PIPE, stdout=printed, stderr=printed, text=True,
                                            preexec_fn=os.setpgrp)
        self.addCleanup(self.process.stdin.close)
        self.addCleanup(self.process.wait)
        self.addCleanup(self.process.kill)

    def start_script(self, verbs, *arguments):
        Path("script").write_text(verbs.replace("; ", "\n") + "\n")
        self.start(STOPLINE, "--batch", "script", *arguments)

    def wait_until(self, condition, what):
        deadline = time.monotonic() + PATIENCE
        while not condition():
            self.assertLess(time.monotonic(), deadline, f"{what}:\n{text_of('printed')}")
            time.sleep(0.02)

    def finish(self, code=0):
        self.process.stdin.close()
        self.wait_until(lambda: self.process.poll() is not None, "it does not end")
        printed = text_of("printed")
        if code is not None:
            self.assertEqual(self.process.returncode, code, printed)
        return printed

    def stopline(self, *arguments, code=0):
        self.start(STOPLINE, *arguments)
        return self.finish(code)

    def script(self, verbs, *arguments):
        self.start_script(verbs, *arguments)
        return self.finish()

    def type(self, verbs):
        """Types at the prompt of a session with --cli. Returns what the verbs have printed."""
        begin = len(text_of("printed"))
        self.process.stdin.write(verbs.replace("; ", "\n") + "\necho TYPED\n")
        self.process.stdin.flush()
        self.wait_until(lambda: "\nTYPED\n" in text_of("printed")[begin:], verbs)
        return text_of("printed")[begin:]
