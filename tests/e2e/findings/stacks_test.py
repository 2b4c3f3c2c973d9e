"""Findings name the user's line and its stack: in helpers, libraries, Python, and where a rank crashes."""
import json
import re
import shutil
import unittest

from findings_support import HERE, MPICH, MarkedCase

SEGV = "error: Rank 1 was killed by SIGSEGV (Segmentation fault)"
CRASH = [f"store: {SEGV} in relax. [crash]", "#0 relax at store", "#1 crash at relax", "#2 main at main"]
HELPER = ["receive: error: Deadlock: rank 0 waits in MPI_Recv (receive) for rank 1; rank 1 waits in MPI_Recv (receive) "
          "for rank 0. [deadlock]", "#0 receive at receive", "#1 helper at first", "#2 main at main",
          "receive: note: rank 1: MPI_Recv from 0 tag 2", "#0 receive at receive", "#1 helper at second",
          "#2 main at main"]


class Tests(MarkedCase):
    stacks = True

    def test_crash(self):
        self.assertEqual(self.run_marked("places.c", "crash"), CRASH)

    def test_kill_after_a_crash(self):
        program = self.program_of("places.c")
        text = self.script("run; wait stopped 1; stack 1; kill; findings", "-n", 2, program, "crash")
        self.assertEqual(self.marked(text), CRASH)

    def test_helper(self):
        reports = ["--sarif", "r.sarif", "--html", "r.html"]
        self.assertEqual(self.run_marked("places.c", "helper", options=reports), HELPER)
        stacks = json.loads((self.folder / "r.sarif").read_text())["runs"][0]["results"][0]["stacks"]
        self.assertEqual([[self.marks[frame["location"]["physicalLocation"]["region"]["startLine"]]
                           for frame in stack["frames"]] for stack in stacks],
                         [["receive", "first", "main"], ["receive", "second", "main"]])
        self.assertIn("#1 helper at second", self.with_marks((self.folder / "r.html").read_text()))
        verbs = "call-stack 0 5; suppress deadlock helper; findings"
        text = self.with_marks(self.script(verbs, "open", "check.stopline"))
        self.assertRegex(text, r"#0 receive at receive\n.*#1 helper at rounds\n.*#2 main at main\n")
        self.assertIn("no findings, 1 suppressed", text)

    def test_optimised_in_another_directory(self):
        """The inlined frames are in the recording, so they outlive the program."""
        (self.folder / "build").mkdir()
        shutil.copytree(HERE / "programs", self.folder / "src")
        self.call("sh", "-c", f"cd build && mpicc{'.mpich' if MPICH else ''} -g -O2 -fopenmp ../src/places.c -o places")
        self.assertEqual(self.run_marked("places.c", "crash", program=self.folder / "build/places",
                                         options=["--html", "r.html"]), CRASH)
        self.assertRegex(self.text, r"(?m)^src/places.c:\d+: error")
        self.assertIn("values[3] = 1;", (self.folder / "r.html").read_text())
        (self.folder / "build/places").unlink()
        self.assertEqual(self.marked(self.call(self.stopline, "info", "check.stopline")), CRASH)

    def test_sarif_without_lines(self):
        self.call("mpicc", "-fopenmp", HERE / "programs/places.c", "-o", "app")
        self.check(self.folder / "app", 2, "crash", options=["--sarif", "r.sarif"])
        result = json.loads((self.folder / "r.sarif").read_text())["runs"][0]["results"][0]
        self.assertEqual(result["locations"][0]["physicalLocation"],
                         {"artifactLocation": {"uri": "app", "uriBaseId": "SRCROOT"}, "region": {"startLine": 1}})

    def test_other_crashes(self):
        self.assertEqual(self.run_marked("places.c", "jump")[:2], [f"jump: {SEGV} in jump. [crash]", "#0 jump at jump"])
        self.assertIn(f"{SEGV} in descend. [crash]", self.run_marked("places.c", "recursion")[0])
        self.assertEqual(self.run_marked("places.c", "parallel")[0], f"parallel: {SEGV} in parallel._omp_fn.0. [crash]")

    def test_own_handler(self):
        self.assertEqual(self.run_marked("places.c", "handler")[:4], [
            "handler: error: Rank 1 called MPI_Abort with code 9. [abort]", "#0 on_fault at handler",
            "#1 relax at store", "#2 crash at relax"])
        self.assertIn("own handler: 1", self.text)

    def test_local_call_fails(self):
        self.assertEqual(self.run_marked("places.c", "topology")[:2], [
            "shift: error: Rank 1 failed with MPI_ERR_TOPOLOGY in MPI_Cart_shift. [mpi-error]", "#0 topology at shift"])

    def test_exit(self):
        self.assertEqual(self.run_marked("places.c", "quit")[0],
                         "quit: error: Rank 1 exits without MPI_Finalize after MPI_Init. [missing-finalize]")

    def test_in_the_debugger(self):
        """Without checks, gdb gives the stack of the crash and a replay that of the call."""
        program = self.program_of("places.c")
        text = self.script("run; wait stopped 1; findings; call-stack 1 3", "-n", 2, program, "crash")
        self.assertEqual(self.marked(text)[:4], CRASH)
        self.assertRegex(self.with_marks(text), r"\[1\] #0 crash at barrier\n\[1\] #1 main at main\n")

    def test_cplusplus(self):
        found = [line for line in self.run_marked("objects.cpp") if not line.startswith("#")]
        self.assertEqual(found, [
            "throw: error: Rank 1 was killed by SIGABRT (Aborted) because of an uncaught C++ exception. [crash]",
            "vector: warning: MPI_Bcast uses MPI_FLOAT for `field.values`, which holds double. [buffer-type]"])

    def test_fortran_lines(self):
        self.assertEqual(self.run_marked("bindings.f90", "lines")[:3], [
            "wait: error: Deadlock: rank 1 waits in MPI_Wait (wait) for rank 0; rank 0 waits in MPI_Barrier (barrier, "
            "entered by 1 of 2 ranks) for rank 1. [deadlock]", "#0 with_module::lines at wait", "#1 MAIN__ at lines"])

    def test_heap_damage(self):
        self.assertRegex(self.run_marked("bindings.f90", "underflow")[0],
                         r"^deallocate: error: Rank 1 was killed by SIG\w+ \(.*\) in free\. \[crash\]")
        self.call("mpifort", "-g", "-fsanitize=address", HERE / "programs/bindings.f90", "-o", "app")
        self.environment["ASAN_OPTIONS"] = "detect_leaks=0"
        self.assertIn("underflow: error: Rank 1 was stopped by AddressSanitizer for a heap-buffer-overflow in "
                      "with_module::underflow. [crash]",
                      self.run_marked("bindings.f90", "underflow", program=self.folder / "app"))

    def test_python_exception(self):
        found = self.run_marked("scripts.py", "fail")
        self.assertEqual(found[:4], ["raise: error: Rank 1 ended with an uncaught KeyError: 1. [exception]",
                                     "#0 look_up at raise", "#1 fail at caller", "#2 <module> at main"])
        self.assertEqual(re.findall(r"\[([a-z-]+)\]$", "\n".join(found), re.M),
                         ["exception", "deadlock", "buffer-type"])
        self.assertEqual(found[-3:], ["array: warning: MPI_Bcast uses MPI_FLOAT for an array of float64. [buffer-type]",
                                      "#0 fail at array", "#1 <module> at main"])


if __name__ == "__main__":
    unittest.main()
