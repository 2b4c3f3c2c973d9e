"""Stopline's own files give way to the program's, and stay within its limits."""
import os
import shutil
import subprocess
import unittest
from pathlib import Path

from live_case import MODES, PROGRAMS, LiveCase


class Tests(LiveCase):
    def setUp(self):
        super().setUp()
        self.build("habits.c")

    def use_small_scratch(self, mebibytes):
        self.mount_small_disk(self.folder / "scratch", mebibytes)
        self.environment["TMPDIR"] = str(self.folder / "scratch")

    def fill_scratch(self, way):
        output = self.expect_line("whole 1 equal 1", "fills-scratch", 40, 52, way, modes=("debugger",))
        self.assertRegex(output, r"could not write its data log in \S+/scratch: No space left on device")

    def test_log_yields_to_a_stream(self):
        self.use_small_scratch(64)
        self.fill_scratch(0)

    def test_log_yields_to_other_writes(self):
        self.use_small_scratch(64)
        for way in (1, 2, 3):
            self.fill_scratch(way)

    def test_log_shrinks_with_the_free_space(self):
        """Another program takes three quarters of the disk while the job is stopped. The recent past stays."""
        self.use_small_scratch(200)
        scratch = self.folder / "scratch"

        def fill():
            with open(scratch / "other", "wb") as other:
                for _ in range(28):
                    self.wait_until(lambda: shutil.disk_usage(scratch).free > 20 << 20)
                    other.write(bytes(5 << 20))
                    other.flush()

        late = next(number for number, text in enumerate((PROGRAMS / "habits.c").read_text().splitlines(), 1)
                    if "fflush(stdout)" in text)
        output = self.script(f"break habits.c:{late}; run; wait; echo MEANWHILE; rollback; "
                             "expect checkpoints 0 contains in the past", "--rewind", "checkpoint",
                             *self.command("plain", "fills-memory", 100, 0), meanwhile=fill)
        self.assertNotIn("could not write", output)

    def test_log_in_memory_yields(self):
        own = dict(line.split(":", 2)[1:] for line in Path("/proc/self/cgroup").read_text().splitlines())
        controller, limit = ("memory", "memory.limit_in_bytes") if "memory" in own else ("", "memory.max")
        group = Path(f"/sys/fs/cgroup/{controller}/{own[controller]}/stopline-test-{os.getpid()}")
        try:
            group.mkdir()
            self.addCleanup(group.rmdir)
            (group / limit).write_text(f"{1200 << 20}\n")
        except OSError:
            self.skipTest("a memory cgroup cannot be created")
        self.use_small_scratch(4000)
        self.prefix = ["sh", "-c", f'echo $$ >{group}/cgroup.procs && exec "$@"', "sh"]
        output = self.expect_line("allocated", "fills-memory", 250, 850, modes=("debugger",),
                                  options=("--log-size", "600M"))
        self.assertRegex(output, r"could not write its data log in \S+/scratch: Cannot allocate memory")

    def test_recording_leaves_room(self):
        """The agents' logs, which the recorder empties, lie on the same disk."""
        self.use_small_scratch(64)
        output = self.launch("data", "fills-scratch", 60, 16, 1,
                             options=("-o", self.folder / "scratch/run.stopline"))
        self.assertIn("whole 1 equal 1\n", output)
        self.assertRegex(output, "its data log is cut short|The data log ends early")
        self.assertLess((self.folder / "scratch/run.stopline").stat().st_size, 34 << 20)

    def test_recording_takes_half_of_its_disk(self):
        self.mount_small_disk(self.folder / "small", 64)
        output = self.launch("data", "fills-memory", 60, 0, options=("-o", self.folder / "small/run.stopline"))
        self.assertIn("It has taken half of the free space. The job goes on, but its data log is cut short.", output)
        self.assertEqual((self.folder / "small/run.stopline").stat().st_size // (8 << 20), 4)

    def test_journal_yields(self):
        self.mount_small_disk(self.work, 20)
        self.expect_line(f"wrote {15 << 20}", "replaces-input", 15, modes=("record", "debugger"), large=12 << 20)

    def limit_file_size(self, mebibytes):
        """The shared memory of Open MPI 5 would exceed the limit."""
        self.prefix = ["env", "OMPI_MCA_btl=self,tcp", "PMIX_MCA_gds=hash", "prlimit", f"--fsize={mebibytes << 20}"]

    def test_file_size_limit(self):
        self.limit_file_size(12)
        output = self.expect_line("updated 3", "writes-little", 1000, large=16 << 20)
        self.assertIn("File too large", output)

    def test_file_size_limit_below_the_log(self):
        self.limit_file_size(5)
        output = self.expect_line("updated 3", "writes-little", 400_000, modes=MODES, large=16 << 20)
        self.assertIn("ulimit -f", output)

    def test_copied_store_publishes_nothing(self):
        step = next(number for number, text in enumerate((PROGRAMS / "habits.c").read_text().splitlines(), 1)
                    if "STEP" in text)
        copy = self.gates / "copy"

        def copy_directory():
            self.wait_until(lambda: len((self.folder / "steps").read_text().split()) == 20)
            subprocess.run(["cp", "-a", self.folder, copy], check=True)

        self.script(f"break habits.c:{step} if step == 5; run; wait; delete all; rollback; "
                    f"break habits.c:{step} if step == 20; continue; wait; echo MEANWHILE; delete all; continue; "
                    "wait exited", "--rewind", "rerun", *self.command("plain", "writes-steps", 50),
                    meanwhile=copy_directory)
        before = {path: path.read_bytes() for path in self.folder.glob("steps*")}
        self.assertEqual(list(before.values()), ["".join(f"{number}\n" for number in range(50)).encode()])
        self.work = copy
        self.launch("record", "writes-steps", 3)
        self.assertEqual({path: path.read_bytes() for path in self.folder.glob("steps*")}, before)
        self.assertEqual((copy / "steps").read_text(), "0\n1\n2\n")

    def test_killed_recorder_leaves_no_store(self):
        with subprocess.Popen(self.command("record", "waits-for-kill"), cwd=self.work, env=self.environment) as process:
            try:
                self.wait_until((self.work / "started").exists)
            finally:
                process.kill()
        self.wait_until(lambda: os.listdir(self.work) == ["started"])


if __name__ == "__main__":
    unittest.main()
