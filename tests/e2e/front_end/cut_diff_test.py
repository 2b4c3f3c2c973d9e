"""Comparisons with a recording that is cut off, as by an interrupted copy."""
import json
import sys
import unittest
from pathlib import Path

from front_end_case import BUILD, FrontEndCase

sys.path.append(str(Path(__file__).resolve().parents[1]))
from record_support import chunks  # noqa: E402

STORED = Path(__file__).resolve().parents[2] / "recordings/format1-data2/reader.stopline"
DRIFT = BUILD / "tests/e2e/comparing/openmpi/drift"
WARNING = "cut: the file does not have its last chunk: the recording was cut off"
EXIT_CHUNK = 10


class Tests(FrontEndCase):
    def record(self, name, *arguments):
        self.call("record", "--data=all", "-o", name, "-n", 3, DRIFT, *arguments)
        return self.folder / name

    def cut(self, whole, size):
        (self.folder / "cut").write_bytes(whole.read_bytes()[:size])

    def expect_no_blame(self, whole, sizes):
        for size in sizes:
            self.cut(whole, size)
            for pair in (("cut", whole), (whole, "cut")):
                out, err = self.call("diff", "--json", *pair, code=None)
                self.assertIn("cut off", err, size)
                self.assertEqual(json.loads(out)["differences"] if out else [], [], size)

    def test_stored_recording(self):
        self.expect_no_blame(STORED, [begin + 1 for _, _, begin, _ in chunks(STORED)])
        self.cut(STORED, 7381)
        out, err = self.call("diff", "cut", STORED)
        self.assertIn(f"stopline: {WARNING}", err)
        self.assertEqual(out.splitlines()[1:], ["Note: the comparison of rank 1 ends where a recording is cut off."])

    def test_difference_before_the_cut(self):
        good = self.record("good")
        bad = self.record("bad", "value")  # it reaches all ranks
        for whole, pair in ((good, ("cut", "bad")), (bad, ("good", "cut"))):
            self.cut(whole, next(end for kind, _, _, end in chunks(whole) if kind == EXIT_CHUNK))
            report = json.loads(self.call("diff", "--json", *pair, code=1)[0])
            self.assertLessEqual({one["kind"] for one in report["differences"]}, {"data", "value"})
            self.assertIn(WARNING, report["warnings"][0])
        self.cut(good, good.stat().st_size - 1)
        out, _ = self.batch("diff", "--reference", "cut", "open", "bad")
        self.assertIn(f"Warning: {WARNING}", out)
        self.assertIn("  element 2: good 12, bad 12.5", out)

    def test_debugging_run(self):
        good = self.record("good")
        self.cut(good, next(end for kind, _, _, end in chunks(good) if kind == EXIT_CHUNK))
        out, _ = self.batch("run; wait exited; diff", "--reference", "cut", "-n", 3, DRIFT)
        self.assertIn(f"Warning: {WARNING}", out)
        self.assertIn("\nNo difference in ", out)

    def test_long_run(self):
        whole = self.record("whole", "long")
        starts = [begin for _, _, begin, _ in chunks(whole)]
        self.expect_no_blame(whole, starts[len(starts) // 12::len(starts) // 12])


if __name__ == "__main__":
    unittest.main()
