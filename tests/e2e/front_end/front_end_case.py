"""What the tests of this folder share."""
import os
import subprocess
import sys
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[1] / "checkpoints"))
from checkpoint_case import BUILD, STOPLINE, Case  # noqa: E402

PROGRAMS = BUILD / "tests/e2e/front_end"
SOURCES = Path(__file__).resolve().parent / "programs"
PATIENCE = 240  # seconds


class FrontEndCase(Case):
    maxDiff = None

    def start(self, *arguments, prefix=()):
        process = subprocess.Popen([*prefix, STOPLINE, *map(str, arguments)], cwd=self.folder, env=self.environment,
                                   stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.PIPE)
        self.addCleanup(process.kill)
        return process

    def finish(self, process, code=0):
        """Standard output and error, in which bytes that are not UTF-8 are escaped as in Python's file names."""
        out, err = map(os.fsdecode, process.communicate(timeout=PATIENCE))
        if code is not None:
            self.assertEqual(process.returncode, code, ascii(f"{process.args}\n{out}\n{err}"))
        return out, err

    def call(self, *arguments, code=0):
        return self.finish(self.start(*arguments), code)

    def batch(self, verbs, *arguments, code=0):
        (self.gates / "script").write_bytes(os.fsencode(verbs.replace("; ", "\n") + "\n"))
        return self.call("--batch", self.gates / "script", *arguments, code=code)
