"""Messages give the real cause, and a next step that works in the state of the job."""
import os
import subprocess
import unittest

from front_end_case import BUILD, SOURCES, FrontEndCase

RING = ("-n", 2, BUILD / "demo/ring")
CRASH = ("-n", 2, BUILD / "tests/programs/segv")
OFFER = "`check-memory` searches for it"


class Tests(FrontEndCase):
    def note_after(self, verbs, *job):
        """The note that follows the failure of the last verb."""
        _, err = self.batch(verbs, *job, code=1)
        return next((line for line in err.splitlines() if line.startswith("note: ")), err)

    def compile(self, *arguments):
        subprocess.run(["mpicc.openmpi", *map(str, arguments)], cwd=self.folder, check=True)

    def test_next_step_without_a_job(self):
        self.assertIn("`run` starts it", self.note_after("continue", *RING))
        self.assertIn("`run` starts it", self.batch("print token", *RING)[1])
        self.assertIn("Name the program on the command line", self.note_after("run"))
        self.assertIn("`run` starts it", self.note_after("go", *RING))
        self.assertEqual(self.batch("-continue", *RING)[1], "line 1: continue: there is no job\n")

    def test_next_step_in_each_state(self):
        self.assertIn("`pause` stops ranks 0,1", self.note_after(
            "run; wait events 0 4; wait events 1 4; next", "-n", 2, BUILD / "tests/programs/longrun"))
        self.assertIn("`rollback` goes back", self.note_after("run; wait exited; print token", *RING))
        self.batch("run; wait exited; rollback; expect print token rank 0 = 5", *RING)
        self.assertIn("`replay` runs it again", self.note_after("run; wait exited; kill; verify", *RING))
        self.batch("run; wait exited; kill; rollback; verify all", *RING)
        self.call("record", *RING)
        self.assertIn("`replay` runs the recorded job", self.note_after("next", "open", "run.stopline"))
        self.assertIn("`point RANK EVENT before`", self.note_after("go", "open", "run.stopline"))
        self.batch("Replay run; wait exited; point 0 3 before; stopline past; Go to stopline; "
                   "expect place 0 before 3", "open", "run.stopline")

    def test_no_memory_search_after_a_clean_one(self):
        out, _ = self.batch("run; wait stopped 1; pause; findings; check-memory; check-threads", *CRASH)
        before, after = out.split("> check-memory")
        self.assertIn(OFFER, before)
        self.assertNotIn(OFFER, after)
        self.assertIn("ranks 0,1 (but its checks of ranks 0,1 are incomplete, as noted)", after)
        _, err = self.call("check", "--memory", *CRASH, code=1)
        self.assertIn("1 error. To find the cause, run the job with `stopline explain`.", err)

    def test_library_without_lines(self):
        source = SOURCES / "library/solver.c"
        self.compile("-c", "-fPIC", "-DLIBRARY", source, "-o", "solver.o")
        self.compile("-shared", "solver.o", "-o", "libsolver.so")
        self.compile("-g", source, "-L.", "-lsolver", f"-Wl,-rpath,{self.folder}", "-o", "shared")
        self.compile("-g", source, "solver.o", "-o", "static")
        into_library = "point 0 3 before; stopline past; go"
        self.call("record", "-n", 1, "./shared")
        _, err = self.batch(into_library, "open", "run.stopline")
        self.assertRegex(err, "calls MPI from libsolver.so, which has no line information.*Build that library with -g")
        _, err = self.batch(f"run; wait exited; {into_library}", "-n", 1, "./static")
        self.assertIn("Compile the file or static library that defines solve with -g", err)

    def test_interpreter_needs_no_lines(self):
        os.symlink("/bin/true", self.folder / "python3")
        out, _ = self.call("doctor", "-n", 1, "./python3", code=None)
        self.assertRegex(out, "skipped +debug information: .*python3 is an interpreter")


unittest.main()
