"""A history gives way to each kind of output, on a disk that the plain job nearly fills."""
import re
import unittest
from pathlib import Path

from tight_case import MIB, TightCase, mix, record

HISTORY = ("--history", "2G", "--checkpoint-interval", "200ms")


class Tests(TightCase):
    def compare(self, *options: str, after: str = "Set 2 is complete", inodes: int = 100000) -> str:
        """Returns the log of the recorded job."""
        with self.disk(100 * MIB, inodes) as disk:
            plain = self.run_on(disk, *mix(*options))
        self.assertEqual(plain.code, 0, plain.log)
        with self.disk(100 * MIB, inodes) as disk:
            recorded = self.run_on(disk, *record(*HISTORY), *mix("gate=1", *options), after=after)
        self.expect_same(recorded, plain)
        self.assertRegex(recorded.log, after)
        return recorded.log

    def test_output(self):
        self.assertIn("The disk is f", self.compare("stdout=92"))

    def test_mapped_file(self):
        """The file of each rank would fit by itself."""
        self.assertIn("The disk is f", self.compare("mmap=92"))

    def test_file_that_is_mapped_early(self):
        self.compare("mmap=70", "early=1", "steps=150", after="the job may need the free space")

    def test_mpi_iwrite(self):
        self.assertIn("The disk is f", self.compare("iwrite=92"))

    def test_aio_return(self):
        self.assertIn("The disk is f", self.compare("aio=92"))

    def test_inodes(self):
        self.assertIn("The disk is f", self.compare("create=75", inodes=100))

    def test_history_shrinks_beside_another_writer(self):
        """A program without Stopline's library cannot wait for room, so half of the room must be there for it."""
        def history_bytes() -> int:
            return disk.used()[0] - other.stat().st_size

        def fill() -> None:
            other.touch()
            self.assertGreater(history_bytes(), 60 * MIB)
            self.assertLess(disk.used()[1], 80)
            for _ in range(3):
                with other.open("ab") as file:
                    file.write(bytes(40 * MIB))
                self.wait_until(lambda: history_bytes() <= (200 * MIB - other.stat().st_size) // 2)

        with self.disk(200 * MIB, 120) as disk:
            other = disk.view() / "other"
            outcome = self.run_on(disk, *record(*HISTORY), *mix("gate=1"), after="Set 16 is complete", meanwhile=fill)
        self.assertEqual(outcome.code, 0, outcome.log)
        self.assertNotIn("The disk is full", outcome.log)

    def record_many_events(self, *prefix: str) -> tuple[str, Path]:
        """Returns the log, and the file that the recording's name leads to."""
        options = ("tags=5000", "steps=50", "mmap=8")
        with self.disk(9 * MIB) as disk:
            plain = self.run_on(disk, *mix(*options))
        with self.disk(9 * MIB) as disk:
            def await_events() -> None:
                self.wait_until(lambda: disk.used()[0] > 1.5 * MIB)

            recorded = self.run_on(disk, *prefix, *record(), *mix("gate=1", *options), meanwhile=await_events)
            link = disk.view() / "run.stopline"
            target = link.readlink() if link.is_symlink() else link
        self.assertEqual(plain.code, 0, plain.log)
        self.expect_same(recorded, plain)
        return recorded.log, target

    def test_recording_moves(self):
        log, target = self.record_many_events()
        self.assertIn(f"The disk has no room for the recording, which stays in {target}.", log)
        self.assertRegex(self.stopline("info", target), r"whole +yes")

    def test_recording_is_deleted_without_another_disk(self):
        in_memory = 'mount -t tmpfs none /var/tmp && TMPDIR=/var/tmp exec "$@"'
        log, _ = self.record_many_events("sh", "-c", in_memory, "sh")
        self.assertIn("There is no recording, because the job needed its disk.", log)

    def test_checkpoints_release_a_deleted_file(self):
        options = ("scratch=160", "steps=100", "iwrite=160")
        with self.disk(200 * MIB) as disk:
            plain = self.run_on(disk, *mix(*options))
        self.assertEqual(plain.code, 0, plain.log)
        with self.disk(200 * MIB) as disk:
            self.expect_same(self.run_on(disk, *record("--last", "60s"), *mix(*options)), plain)

    def test_lost_output_is_reported(self):
        with self.disk(20 * MIB) as disk:
            outcome = self.run_on(disk, *record("--last", "1s", "-o", self.folder / "run.stopline"), *mix("stdout=30"))
        self.assertEqual(outcome.code, 1)
        self.assertIn("A part of the job's output is lost, because it cannot be written (No space left", outcome.log)

    def test_file_size_limit(self):
        """The shared memory of Open MPI 5 would exceed the limit."""
        self.environment.update(OMPI_MCA_btl="self,tcp", PMIX_MCA_gds="hash")
        with self.disk(1000 * MIB) as disk:
            outcome = self.run_on(disk, "prlimit", f"--fsize={20 * MIB}", *record(*HISTORY),
                                  *mix("gate=1", "ballast=12"), after="Set 2 is given up")
        self.assertEqual(outcome.code, 0, outcome.log)
        self.assertRegex(outcome.log, r"set2-host0\.images would exceed the limit on the size of files "
                                      r"\(raise `ulimit -f`\)")
        self.assertIsNone(re.search("disk is full|Give it at least", outcome.log), outcome.log)


if __name__ == "__main__":
    unittest.main()
