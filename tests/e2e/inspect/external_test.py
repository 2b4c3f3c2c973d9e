"""Attaching to a job that this test starts, and opening its core files."""
import os
import unittest

import pexpect

from inspect_support import PROGRAMS, SOURCES, InspectCase


class Tests(InspectCase):
    def test_attach_and_cores(self):
        job = pexpect.spawn("mpirun", ["--oversubscribe", "-n", "2", str(PROGRAMS / "waits")], cwd=self.folder,
                            env=self.environment, encoding="utf-8", timeout=60)
        self.addCleanup(job.close)
        job.expect("(?s)ready.*ready")
        output = self.dialogue("""
            > across numbers[1]
            [0,1] 10
            > expect stacks contains [1] MPI_Barrier
            > break @DONE
            breakpoint 1
            > focus 0
            > runto @SLEEP
            > undo
            ! an attached job has no message history and cannot be restarted
            > expect gdb 0 gcore core b contains Saved
            > expect gdb 1 gcore core.a contains Saved
            > focus all
            > continue
            > wait running
            > pause
            > focus 0
            > continue
            > wait running
            > detach
            """, "attach", job.pid)
        self.assertIn("Attaching to ranks 0,1: there is no message history.", output)
        self.assertIn("detached", output)
        (self.folder / "go").touch()
        self.assertEqual(job.read().count("done"), 2)
        self.assertEqual(job.wait(), 0)

        output = self.dialogue("""
            > expect where 0 @SLEEP
            > expect stacks contains [1] MPI_Barrier
            > array numbers rank 1
            [1] int [0:3]: 3 values, min 1 at [0], max 20 at [2], mean 10.3333333
            [1]   1 10 20
            > continue
            ! core files cannot run, and have no message history
            """, "cores", PROGRAMS / "waits", "core.a", "core b")
        self.assertIn("Core files of ranks 0,1: there is no message history.", output)
        self.dialogue("""
            > expect state 0 no core file
            > print rank
            [1] rank = 1
            """, "cores", PROGRAMS / "waits", "core.a")

    def test_bad_input(self):
        for words, reason in ((["attach", "x"], "usage"), (["attach", os.getpid()], "has no MPI ranks"),
                              (["cores", PROGRAMS / "waits", "missing"], "Cannot read missing"),
                              (["cores", SOURCES / "waits.c", "core"], "is not a readable program"),
                              (["cores", PROGRAMS / "waits", SOURCES / "waits.c"], "is not a core file")):
            self.assertIn(reason, self.call(self.stopline, *words, "--cli", code=2))


if __name__ == "__main__":
    unittest.main()
