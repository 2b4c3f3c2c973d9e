"""Runs a job plainly and in each of Stopline's modes, always in the same fresh directory."""
import os
import re
import shutil
import subprocess
import sys
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parent.parent / "checkpoints"))
from checkpoint_case import MPI, STOPLINE, Case, job  # noqa: E402

PROGRAMS = Path(__file__).resolve().parent / "programs"
MODES = ("record", "data", "check", "debugger")


class LiveCase(Case):
    def setUp(self):
        super().setUp()
        self.work = self.folder / "work"
        self.work.mkdir()
        self.prefix = []

    def build(self, source):
        self.program = self.folder / "program"
        subprocess.run([f"mpicc.{MPI}", "-g", "-w", "-pthread", "-Wl,-z,now", PROGRAMS / source, "-o", self.program],
                       check=True, timeout=120)

    def prepare(self, large=1 << 20):
        """Gives the working directory the files that the programs expect."""
        for entry in self.work.iterdir():
            shutil.rmtree(entry) if entry.is_dir() and not entry.is_symlink() else entry.unlink()
        for number in range(5):
            (self.work / f"old{number}").write_text(f"the old contents of file {number}\n" * 50)
        (self.work / "large").write_bytes(b"large   " * (large // 8))

    def command(self, mode, *arguments, options=()):
        recording = ("-o", self.folder / "run.stopline")
        script = self.folder / "script"
        script.write_text("run\nwait exited\noutput\n")
        start = {"plain": (), "record": (STOPLINE, "record", *recording), "check": (STOPLINE, "check", *recording),
                 "data": (STOPLINE, "record", "--data=all", *recording), "debugger": (STOPLINE, "--batch", script)}
        return [*map(str, (*self.prefix, *start[mode], *options, *job(self.program, *arguments)))]

    def launch(self, mode, *arguments, options=()):
        """Returns the output, without the debugger's rank labels."""
        with subprocess.Popen(self.command(mode, *arguments, options=options), cwd=self.work, env=self.environment,
                              text=True, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE,
                              stderr=subprocess.STDOUT) as process:
            try:
                output = process.communicate(timeout=240)[0]
            finally:
                process.kill()
        self.assertEqual(process.returncode, 0, f"{mode}\n{output}")
        return re.sub(r"^\[\d+\] ", "", output, flags=re.M)

    def expect_line(self, line, *arguments, modes=MODES, options=(), large=1 << 20):
        """Returns the output of the last mode."""
        for mode in ("plain", *modes):
            self.prepare(large)
            output = self.launch(mode, *arguments, options=options if mode == "debugger" else ())
            self.assertIn(line, output.splitlines(), f"{mode}\n{output}")
        return output

    def mount_small_disk(self, folder, mebibytes):
        folder.mkdir(exist_ok=True)
        if subprocess.run(["mount", "-t", "tmpfs", "-o", f"size={mebibytes}m", "tmpfs", folder]).returncode != 0:
            self.skipTest("mounting is not allowed")
        self.addCleanup(subprocess.run, ["umount", "--lazy", folder])

    def tree(self):
        def contents(path):
            return os.readlink(path) if path.is_symlink() else path.is_dir() or path.read_bytes()
        return {str(path): (path.lstat().st_mode, contents(path)) for path in self.work.rglob("*")}
