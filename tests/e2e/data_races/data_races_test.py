"""`stopline check --threads` on programs with races, and on their corrected forms."""
import json
import os
import pty
import re
import select
import signal
import subprocess
import sys
import unittest
from pathlib import Path

HERE = Path(__file__).resolve().parent
sys.path.insert(0, str(HERE.parent / "findings"))
from findings_support import MarkedCase  # noqa: E402

CLEAN = "stopline: the search for data races has covered the whole history of rank 0.\nstopline: no findings.\n"
# The level, the variable, the marks of the write and of the other access, and any diagnosis.
RACES = {
    "loops.c": ["error work[0] fill use private", "error total sum sum reduction", "error row[50] shift shift",
                "error halo[50] pack send", "error status first second", "note found equal equal same value"],
    "tasks.c": ["error input produce consume", "error deep grandchild parent"],
    "posix.cpp": ["error totals.misses count count", "error version reader reader", "note ready raise poll flag"],
    "columns.F90": ["error flux(1) fill use private", "error u(3,4) sweep sweep"],
}


class Tests(MarkedCase):
    sources = HERE / "programs"

    def setUp(self):
        super().setUp()
        self.environment.update(OMP_NUM_THREADS="3", OMP_WAIT_POLICY="passive")

    def build(self, source, *options):
        self.program_of(source)
        compiler = {".c": ["mpicc"], ".cpp": ["mpicxx", "-std=c++17"], ".F90": ["mpif90"]}[Path(source).suffix]
        self.call(*compiler, "-g", "-fopenmp", *options, self.sources / source, "-o", "app")

    def search(self, *options, ranks=1, code=1):
        return self.call(self.stopline, "check", "--threads", *options, "-n", ranks, "./app", code=code)

    def races(self, text):
        lines = self.marked(text)
        return [" ".join([first.split(": ")[1], *re.findall("writes `(.*?)`", first), first.split(":")[0],
                          second.split(":")[0], *re.findall("private|reduction|same value|flag", first)])
                for first, second in zip(lines, lines[1:]) if first.endswith("[data-race]")]

    def assert_races(self, source, level):
        """Optimisation merges lines, and keeps some elements in registers. There only the variables count."""
        def essence(races):
            return races if level == "-O0" else sorted({re.match(r"\w+ [\w.]+", one)[0] for one in races})

        with self.subTest(source=source, level=level):
            self.build(source, level)
            text = self.search()
            self.assertEqual(essence(self.races(text)), essence(RACES[source]), text)
            self.build(source, level, "-DFIXED")
            self.assertIn(CLEAN, self.search(code=0))

    def test_loops(self):
        self.assert_races("loops.c", "-O0")

    def test_languages(self):
        for source in ("tasks.c", "posix.cpp", "columns.F90"):
            self.assert_races(source, "-O0")

    def test_optimised(self):
        for source in RACES:
            self.assert_races(source, "-O3")

    def test_libomp(self):
        self.environment.update(OMPI_CC="clang", OMPI_CXX="clang++")
        for level, threads in (("-O0", "3"), ("-O2", "6")):  # a larger team reduces in a tree
            self.environment["OMP_NUM_THREADS"] = threads
            for source in ("loops.c", "tasks.c", "posix.cpp"):
                self.assert_races(source, level)

    def test_hidden_variables(self):
        self.build("optimised.c", "-O2")
        text = self.search()
        self.assertCountEqual(self.races(text), [
            "error bump bump bump private", "error work[i][i] work copy private",
            "error blocks[7].rows[70][2] deep deep reduction", "error own own borrow",
            "note height height height same value"], text)
        self.assertIn("add: note: rank 0: read, which this build takes from a register", self.marked(text))

    def test_order_of_atomics(self):
        self.build("queue.c")
        text = self.search()
        self.assertEqual(self.races(text), ["error total sum sum reduction"], text)
        self.assertNotIn("[incomplete]", text)

    def test_cancelled_search(self):
        """Only a terminal gets the progress."""
        self.build("endless.c")
        ours, theirs = pty.openpty()
        self.addCleanup(os.close, ours)
        self.addCleanup(os.close, theirs)

        def read_until(words):
            text = ""
            while words not in text:
                self.assertTrue(select.select([ours], [], [], 100)[0], text)
                text += os.read(ours, 4096).decode()
            return re.sub("\r|\033\\[K", "\n", text)

        check = subprocess.Popen([self.stopline, "check", "--threads", "--timeout", "8", "-n", "1", "./app", "forever"],
                                 cwd=self.folder, env=self.environment, stdin=subprocess.DEVNULL, stderr=theirs)
        self.addCleanup(check.kill)
        read_until("errors found")
        check.send_signal(signal.SIGINT)
        text = read_until("interrupted; so far")
        self.assertEqual(check.wait(60), 2)
        self.assertEqual(self.races(text), ["error visits visit visit reduction"], text)
        self.assertIn("rank 0 was not searched to its end", text)

    def test_offer_after_a_difference(self):
        if "rdrand" not in Path("/proc/cpuinfo").read_text():
            self.skipTest("the processor lacks rdrand")
        self.build("endless.c")
        text = self.script("run; wait exited; verify all", "-n", 1, "./app", code=1)
        self.assertIn("\n[0] has several threads, so look for a data race with `check-threads`", text)

    def test_buffers_of_messages(self):
        self.build("messages.c")
        self.assertEqual(self.races(self.search(ranks=2)), ["error in[0][2] receive use"])
        self.build("messages.c", "-DFIXED")
        self.assertIn("no findings", self.search(ranks=2, code=0))

    def test_going_to_both_accesses(self):
        self.build("loops.c")
        text = self.script("run; wait exited; check-threads; goto-finding 3; expect print i rank 0 = 50; "
                           "goto-finding 3 2; expect print i rank 0 = 49; goto-finding 4 2; goto-finding 4 3",
                           "-n", 1, "./app", code=1)
        self.assertIn("smooth: note: rank 0: parallel region", self.marked(text))
        self.assertIn("is just before the read by thread 0 in MPI_Allreduce at send", self.with_marks(text))
        self.assertIn("finding 4 has no access 3 that a replay can reach", text)

    def test_tail_call(self):
        self.build("loops.c", "-O2")
        text = self.script("run; wait exited; check-threads; goto-finding 4 2; where 0", "-n", 1, "./app")
        self.assertIn("error halo[50] pack send", self.races(text))
        self.assertRegex(self.with_marks(text), r"> where 0\n\[0\] send sends_too_early")

    def test_both_searches_keep_their_findings(self):
        self.build("tasks.c")
        text = self.script("run; wait exited; check-threads; check-threads; check-memory", "-n", 1, "./app")
        self.assertEqual(self.races(text.partition("> check-memory")[2]), RACES["tasks.c"])

    def test_flight_recording(self):
        self.build("late.c")
        self.call(self.stopline, "record", "--last", "100ms", "-n", 1, "./app", code=134)
        text = self.script("check-threads", "open", "run.stopline")
        self.assertEqual(self.races(text), ["error cells[1] shift shift"], text)
        self.assertIn("has covered a part of the history of rank 0", text)

    def test_reports_and_suppressions(self):
        self.build("tasks.c")
        line = next(number for number, mark in self.marks.items() if mark == "produce")
        text = self.search("--sarif", "r.sarif", "--html", "r.html", "--suppress", f"data-race:tasks.c:{line}")
        self.assertEqual(self.races(text), RACES["tasks.c"][1:])
        results = json.loads((self.folder / "r.sarif").read_text())["runs"][0]["results"]
        self.assertEqual([one["ruleId"] for one in results], ["data-race"])
        self.assertIn("without synchronisation", (self.folder / "r.html").read_text())

    def test_says_what_it_has_not_checked(self):
        self.build("tasks.c", "-g0")
        self.assertIn("has no source lines (compile it with -g)", self.search(code=2))
        self.assertIn("not checked: data races between threads (see --threads).",
                      self.call(self.stopline, "check", "-n", 1, "./app"))
        self.assertIn("--memory and --threads are separate searches", self.search("--memory", code=2))
        self.build("tasks.c")
        self.environment["OMP_NUM_THREADS"] = "1"
        self.assertIn("ran its code in only one thread, so no race could show", self.search(code=0))


if __name__ == "__main__":
    unittest.main()
