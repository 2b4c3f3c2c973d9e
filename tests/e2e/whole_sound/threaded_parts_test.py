"""Ranks with threads go back in a part whose images the extraction has made."""
import sys
import unittest
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[1] / "history"))
from history_case import BUILD, EXACT, OPEN, HistoryCase, job, seconds, value  # noqa: E402

THREADS = BUILD / "tests/e2e/whole_sound/threads"
SOURCE = Path(__file__).resolve().parent / "programs/threads.c"
REDUCE = next(i for i, text in enumerate(SOURCE.read_text().splitlines(), 1) if "/* REDUCE */" in text)


class Tests(HistoryCase):
    def expect_true_past(self, threads: str) -> None:
        """The job sleeps for 1.6 s after its only set, so the part begins well after that."""
        self.environment["OMP_WAIT_POLICY"] = "passive"
        self.record(*job(THREADS, threads))
        start = seconds(self.sets()[1])
        self.assertRegex(self.extract("--at", f"{start + 1.2:.1f}s", "--last", "600ms", "--save", "1"), EXACT)
        output = self.script(f"focus 1; print step; values trail[step] at threads.c:{REDUCE}; "
                             f"break threads.c:{REDUCE}; reverse-continue; reverse-continue; print step + 0; "
                             "print trail[step]; writes total", *OPEN)
        live = (self.folder / "trail.1").read_text().split()
        last, earlier = int(value(output, 1, "step")), int(value(output, 1, "step + 0"))
        self.assertIn(last - earlier, (1, 2), output)
        self.assertEqual(value(output, 1, "trail[step]"), live[earlier], output)
        for doubt in ("may differ", "another path", "cannot follow", "other locks"):
            self.assertNotIn(doubt, output)
        for step in range(earlier - 2, earlier + 1):
            self.assertRegex(output, rf"\b{live[step]}\b")

    def test_openmp(self):
        self.expect_true_past("openmp")

    def test_posix(self):
        self.expect_true_past("posix")

    def test_helpers(self):
        self.environment["STOPLINE_HISTORY_IGNORE_TIMERS"] = "1"  # The helpers sleep for less than a pause.
        self.expect_true_past("helpers")


if __name__ == "__main__":
    unittest.main()
