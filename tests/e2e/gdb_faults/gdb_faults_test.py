"""Function calls on processors that gdb 13 does not know, and reads that abort or stall gdb."""
import re
import shutil
import subprocess
import sys
import unittest
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[1] / "checkpoints"))
from checkpoint_case import BUILD, FINISH, Case, job, values  # noqa: E402

HERE = Path(__file__).resolve().parent
BUILT = BUILD / "tests/e2e/gdb_faults"
CALLS = job(BUILT / "calls", ranks=1)
ENDLESS_PRINTER = """python
class Endless:
    def to_string(self):
        while True:
            pass
gdb.pretty_printers.append(lambda value: Endless() if value.type.tag == "cell" else None)
end
"""
# No signal interrupts it.
STUCK_COMMAND = """python
import itertools
class Stuck(gdb.Function):
    def invoke(self):
        return sum(itertools.repeat(0))
Stuck("stuck")
end
"""
needs_avx512 = unittest.skipUnless("avx512f" in Path("/proc/cpuinfo").read_text(), "needs AVX-512")


def place(marker, source):
    lines = (HERE / source).read_text().splitlines()
    return f"{Path(source).name}:{next(i for i, text in enumerate(lines, 1) if marker in text)}"


STEP = place("STEP", "programs/calls.c")
HELD = place("HELD", "../inspect/programs/vectors.c")


class Tests(Case):
    def imitate(self, processor, library=True):
        if int(re.search(r"(\d+)\.", subprocess.check_output([BUILT / "gdb", "--version"], text=True))[1]) >= 14:
            self.skipTest("this gdb asks the real processor for its layout")
        self.environment.update(STOPLINE_GDB=str(BUILT / "gdb"), IMITATED_PROCESSOR=processor,
                                IMITATION_ALONE="" if library else "1")

    def test_calls_with_amx(self):
        self.imitate("amx")
        output = self.script(f"break {STEP} if twice(step) >= 2; run; wait; expect print twice(21) = 42; continue; "
                             f"wait; expect print step = 2; undo; expect print twice(step) = 2; {FINISH}", *CALLS)
        self.assertIn("total 12,", output)
        self.assertNotIn("libstopline-gdb", output)

    def test_calls_without_the_library(self):
        self.imitate("amx", library=False)
        output = self.script(f"break {STEP} if twice(step) >= 2; run; wait; expect print step = 0; {FINISH}", *CALLS)
        self.assertIn("its condition cannot be evaluated: Cannot call functions", output)
        self.assertIn("total 12,", output)

    def test_doctor(self):
        self.imitate("amx")
        self.assertRegex(self.stopline("doctor"), "ok +function calls")
        self.imitate("amx", library=False)
        self.assertRegex(self.stopline("doctor", code=1), "problem +function calls: .*extended state")

    def test_space_in_the_installation(self):
        self.imitate("amx")
        folder = self.gates / "my tools"
        folder.mkdir()
        for name in "stopline", "libstopline-gdb.so":
            shutil.copy(BUILD / "bin" / name, folder)
        output = subprocess.check_output([folder / "stopline", "doctor"], text=True, timeout=120,
                                         env=dict(self.environment, STOPLINE_AGENT=str(BUILD / "bin/stopline-agent")))
        self.assertRegex(output, "ok +function calls")

    def check_vectors(self, low, *arguments):
        output = self.script(f"break {HELD} if clobber(turn) == 2; run; wait; expect print clobber(3) = 6; "
                             "expect print $zmm17.v8_double[7] = 8; expect print $k1 = 79; "
                             "continue; wait exited; output",
                             *job(BUILT / "vectors", *arguments, ranks=1))
        self.assertIn(f"{low} 1 8 78;{low} 1 8 79;{low} 1 8 80;", output)

    @needs_avx512
    def test_vectors_on_amd(self):
        self.imitate("amd")
        self.check_vectors(8)
        self.check_vectors(0, "narrow")

    @needs_avx512
    def test_vectors_with_amx(self):
        self.imitate("amx")
        self.check_vectors(8)
        self.check_vectors(0, "narrow")

    @needs_avx512
    def test_vectors_without_the_library(self):
        self.imitate("amd", library=False)
        output = self.script(f"break {HELD} if clobber(turn) == 2; run; wait; {FINISH}",
                             *job(BUILT / "vectors", ranks=1))
        self.assertIn("Cannot call functions", output)
        self.assertIn("8 1 8 78;8 1 8 79;8 1 8 80;", output)

    def test_lost_argument(self):
        output = self.script("break announce; run; wait; up; locals; print h; -print h%bytes; -print h%names(1); "
                             "expect print i = 7", *job(BUILT / "lost_argument", ranks=1))
        self.assertEqual(len(re.findall(r"\bh = .*<optimized out>", output)), 2, output)
        self.assertEqual(output.count("h is optimised out here"), 2, output)

    def test_lost_string(self):
        output = self.script('run; wait exited; goto-output "total" rank 0; focus 0; locals; print subtitle; '
                             "origin total rank 0", *job(BUILT / "lost_string"))
        self.assertEqual(len(re.findall(r"title = .*<optimized out>", output)), 3, output)
        self.assertIn(place("total = 2.5d0", "programs/lost_string.f90"), output)
        self.assertNotIn("replaced", output)

    def expect_new_gdb(self, moves):
        (self.gates / "gdbinit").write_text(STUCK_COMMAND)
        self.environment.update(STOPLINE_GDBINIT=str(self.gates / "gdbinit"), STOPLINE_READ_SECONDS="2")
        output = self.script(f"break {STEP} if step >= 2; run; wait; {moves}-print $stuck(); -print step; "
                             f"expect print step = 2; continue; wait; expect print step = 3; {FINISH}",
                             "--wait", 200, *CALLS)
        self.assertIn("ended with a timeout and has been replaced. The rank is still stopped at the same place", output)
        self.assertIn("total 12,", output)

    def test_stuck_gdb(self):
        self.expect_new_gdb("")

    def test_stuck_gdb_in_the_past(self):
        self.expect_new_gdb("continue; wait; undo; ")

    def test_slow_call_keeps_its_gdb(self):
        self.environment["STOPLINE_READ_SECONDS"] = "2"
        output = self.script(f"break {STEP} if step == 2; run; wait; -print pause_for(28); expect print step = 2; "
                             f"{FINISH}", "--wait", 200, *CALLS)
        self.assertIn("has not answered", output)
        self.assertNotIn("replaced", output)
        self.assertIn("total 12,", output)

    def test_endless_read(self):
        (self.gates / "gdbinit").write_text(ENDLESS_PRINTER)
        self.environment.update(STOPLINE_GDBINIT=str(self.gates / "gdbinit"), STOPLINE_READ_SECONDS="1")
        output = self.script(f"break {STEP} if step == 2; run; wait; -print total; print total.number; {FINISH}",
                             *CALLS)
        self.assertIn("within its time limit", output)
        self.assertEqual(values(output, "total.number"), ["2"])
        self.assertIn("total 12,", output)


if __name__ == "__main__":
    unittest.main()
