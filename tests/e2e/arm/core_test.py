"""The core debugger, on an AArch64 host or inside the guest of guest_test.py."""
import os
import re
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

HERE = Path(__file__).resolve().parent
ROOT = HERE.parents[2]
sys.path.append(str(ROOT / "tests"))
from mpi_env import OPEN_MPI  # noqa: E402

BUILD = Path(os.environ["STOPLINE_TEST_BUILD"])
PROGRAMS = BUILD / "tests/e2e/arm"
ROWS = ("-n", 2, BUILD / "demo/rows", 8, 8)
SECONDS = 600  # for one verb: emulation is many times slower than a processor
# Emulation on a busy host can be slow enough for the notice that a rank is late.
TROUBLE = r"may differ|warning(?!: Rank \d is not there yet)|not traced|not recorded"
# Verification needs the seeker, so each past with threads gets this warning.
UNVERIFIED = "warning: The past of rank 0 was recomputed with threads and is not verified"
NO_SEARCH = "the past cannot be searched on AArch64"
TO_HANG = "run; wait events 1 11; wait events 0 13; pause; expect messages contains deadlock"
TO_STOPLINE = ("point 0 7 after; stopline future; go; expect place 0 after 8; expect place 1 before 9; "
               "expect print i rank 0 = 2; expect print middle rank 0 = 4")
ONE_BACK = "focus 0; rollback; expect place 0 before 7; expect place 1 before 7"
UNDO = "undo; expect place 0 after 8; expect place 1 before 9"


def line(source, text):
    path, = (*HERE.glob(f"programs/{source}"), *ROOT.glob(f"resources/demo/{source}"))
    return f"{source}:{next(i for i, one in enumerate(path.read_text().splitlines(), 1) if text in one)}"


def expect_misuse(case, printed):
    """guest_test.py expects the same of the recording on the other processor."""
    step, post = line("misuse.c", "/* STEP"), line("misuse.c", "/* POST")
    case.assertRegex(printed, rf"{post}: error: .* returned before the request completed.*\n.*post at .*\n"
                              rf".*step at .*\n.*#2 main at .*{step}\n")
    case.assertRegex(printed, rf"error: MPI_Recv on rank 1 expects MPI_INT, but rank 0 sent MPI_FLOAT.*\n.*pass at .*\n"
                              rf".*#1 step at .*{line('misuse.c', '/* PASS')}\n.*#2 main at .*{step}\n")
    case.assertRegex(printed, rf"{line('misuse.c', '/* SEND')}: warning: MPI_Send uses MPI_FLOAT for `value`")
    case.assertIn("2 errors, 1 warning", printed)


class ArmCase(unittest.TestCase):
    def setUp(self):
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory()))
        # The guest's pictures and recordings go to its host.
        self.results = Path(os.environ.get("STOPLINE_TEST_RESULTS", self.folder))

    def stopline(self, *arguments, code=0):
        done = subprocess.run([BUILD / "bin/stopline", *map(str, arguments)], cwd=self.folder, text=True,
                              env=OPEN_MPI | dict(os.environ, QT_QPA_PLATFORM="offscreen"), timeout=2 * SECONDS,
                              stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
        self.assertEqual(done.returncode, code, done.stdout)
        return done.stdout

    def script(self, verbs, *arguments, front_end="--batch"):
        (self.folder / "script").write_text(verbs.replace("; ", "\n") + "\n")
        return self.stopline(front_end, "script", "--wait", SECONDS, *arguments)

    def expect_only_unverified(self, printed):
        self.assertIn(UNVERIFIED, printed)
        self.assertNotRegex(printed.replace(UNVERIFIED, ""), TROUBLE)

    def expect_returns(self, *options):
        """The final state and a checkpoint of signed_frames.c return through their saved frames."""
        returned = line("signed_frames.c", "/* RETURNED")
        recording = self.results / "signed.stopline"
        before = "replay; wait" if options else "wait"
        printed = self.script(f"{before}; set var released = 1; break {returned}; continue; wait; "
                              f"expect where 0 {returned}", "open", recording, *options)
        self.assertNotIn("SIG", printed)
        printed = self.script(f"{before}; rollback; rollback; expect print steps = 2", "open", recording, *options)
        self.assertNotRegex(printed[printed.index("> wait"):], TROUBLE)  # A foreign recording first needs consent.


class Tests(ArmCase):
    def test_demo_in_the_window(self):
        """The four basic uses, from checkpoints."""
        printed = self.script(f"{TO_HANG}; {TO_STOPLINE}; axis logical; screenshot stopline; {ONE_BACK}; {UNDO}; "
                              "next; wait; expect where 0 rows.c:34; undo; expect where 0 rows.c:36; "
                              "present; expect place 0 inside 13; quit",
                              "--screenshots", self.results, "--transcript", "transcript",
                              "--rewind", "checkpoint", *ROWS, front_end="--session-script")
        self.assertNotRegex(printed + (self.folder / "transcript").read_text(), TROUBLE)
        self.assertGreater((self.results / "stopline.png").stat().st_size, 20_000)

    def test_demo_by_re_execution(self):
        printed = self.script(f"{TO_HANG}; {TO_STOPLINE}; {ONE_BACK}; {UNDO}", "--rewind", "rerun", *ROWS)
        self.assertNotRegex(printed, TROUBLE)

    def test_fortran(self):
        call = line("heat.f90", "call diffuse")
        printed = self.script(f"break {call} if step >= 2; run; wait; continue; wait; expect print step rank 1 = 3; "
                              "undo; expect print step rank 1 = 2; expect print t(1,1) rank 0 = 60; delete all; "
                              f"focus 0; step into; expect where 0 {line('heat.f90', 'do j = 1')}; rollback; "
                              f"expect where 0 {line('heat.f90', 'right, leftward')}; "
                              "present; focus all; continue; wait exited; output",
                              "--rewind", "checkpoint", "-n", 2, BUILD / "demo/heat", 10, 3)
        self.assertRegex(printed, r"heat after 3 steps: +1000\.000")
        self.assertNotRegex(printed, TROUBLE)

    def test_check(self):
        recording = self.results / "misuse.stopline"
        expect_misuse(self, self.stopline("check", "-o", recording, "-n", 2, PROGRAMS / "misuse", code=1))

    def test_check_of_fortran(self):
        printed = self.stopline("check", "-n", 2, PROGRAMS / "misuse_f", code=1)
        place = line("misuse.f90", "! MIXED")
        self.assertIn(f"{place}: error: MPI_Sendrecv on rank 1 expects MPI_REAL, but rank 0 sent MPI_INTEGER", printed)
        self.assertIn(f"{place}: warning: MPI_Sendrecv uses MPI_REAL for `received`", printed)

    def test_final_state(self):
        """Also goes back from a restored checkpoint."""
        recording = self.results / "crash.stopline"
        printed = self.stopline("record", "--last", "600s", "-o", recording, "-n", 1, PROGRAMS / "crash", code=139)
        self.assertIn(line("crash.c", "/* CRASH"), printed)
        printed = self.script(f"wait; expect where 0 {line('crash.c', '/* CRASH')}; expect print $x7 = 7007; "
                              "expect print $d5.f = 5.25; expect print own = 43; expect print field[99999] = 6; "
                              "threads; rollback; rollback; expect print field[99999] = 3; expect print own = 42",
                              "open", recording)
        self.assertIn("idle", printed)
        self.expect_only_unverified(printed)

    def test_signed_frames(self):
        printed = self.stopline("record", "--last", "600s", "--hang", 20, "-o", self.results / "signed.stopline",
                                "-n", 1, PROGRAMS / "signed_frames", code=1)
        self.assertIn("Saved rank 0", printed)
        self.expect_returns()

    def test_threads(self):
        """The order of locks is logged, and that of atomic instructions is not."""
        place = line("tickets.cpp", "// PRINT")
        verbs = f"break {place}; run; wait; rollback; rollback; expect print tickets = 6; ranks"
        printed = self.script(verbs, "--rewind", "checkpoint", "-n", 1, PROGRAMS / "tickets_locked")
        self.expect_only_unverified(printed)
        printed = self.script(verbs, "--rewind", "checkpoint", "-n", 1, PROGRAMS / "tickets")
        self.assertRegex(printed, "may differ.*atomic operations, whose order the data log lacks")

    def test_busy_breakpoint(self):
        """x86-64 would move this one into the rank."""
        self.script(f"break {line('heat.f90', 't_new(i, j) =')} ignore 300 if j > 2; run; wait; "
                    "expect print i = 1; expect print j = 13; delete all; continue; wait exited",
                    "-n", 1, BUILD / "demo/heat", 30, 1)

    def test_refusals(self):
        self.assertIn("--deep does not work on AArch64", self.stopline("check", "--deep", *ROWS, code=2))
        self.assertIn(NO_SEARCH, self.stopline("check", "--memory", *ROWS, code=2))
        printed = self.script("break step; run; wait; -reverse-step; -origin rank; -verify all",
                              "-n", 1, PROGRAMS / "misuse")
        self.assertEqual(printed.count(NO_SEARCH), 3, printed)
        printed = self.stopline("doctor")
        self.assertLessEqual({"searches", "deep check", "replays"}, set(re.findall(r"(?m)^warning +(.*?):", printed)))
        self.assertIn("0 problems found", printed)

    def test_recordings_of_x86(self):
        """The Python sites of x86-64 look like addresses of AArch64."""
        samples = ROOT / "tests/recordings"
        printed = self.script("events 0 1 4", "open", samples / "format1-python1/ring.stopline")
        self.assertRegex(printed, r"ring\.py:\d+")
        self.assertRegex(self.script("findings", "open", samples / "format1-checks2/places.stopline"),
                         r"places\.c:14: error: .* in relax.*\n.*#0 relax at places\.c:14\n.*#1 crash at places\.c:20")


if __name__ == "__main__":
    unittest.main()
