"""The results that `tests/run` notes, and their use by --resume and the sample."""
import contextlib
import io
import sys
import tempfile
import unittest
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[1]))
from long_results import digest_of_sources, latest_results, note, remaining, times_text  # noqa: E402

OUTPUT = """      Start  7: e2e.a
 1/4 Test  #7: e2e.a ..........................   Passed    2.31 sec
 2/4 Test  #8: e2e.b ..........................***Failed    9.00 sec
 3/4 Test  #9: e2e.a_name_that_fills_its_column ...   Passed   70.20 sec
 4/4 Test #10: e2e.c ..........................***Skipped   0.10 sec
"""
LISTING = """  Test  #7: e2e.a
  Test  #8: e2e.b
  Test  #9: e2e.a_name_that_fills_its_column
  Test #10: e2e.c
  Test #11: e2e.d
  Test #12: e2e.e (Disabled)
"""


def results_of(*runs):
    ledger, copy = io.StringIO(), io.StringIO()
    with contextlib.redirect_stdout(copy):
        for output, sources in runs:
            note(output.splitlines(keepends=True), ledger, sources)
    assert copy.getvalue() == "".join(output for output, _ in runs)
    return latest_results(ledger.getvalue().splitlines(keepends=True))


class Tests(unittest.TestCase):
    def test_only_passed_tests_are_left_out(self):
        self.assertEqual(remaining(LISTING, results_of((OUTPUT, "x")), "x"), ["8", "10", "11"])

    def test_other_sources_begin_again(self):
        self.assertEqual(remaining(LISTING, results_of((OUTPUT, "x")), "y"), ["7", "8", "9", "10", "11"])

    def test_a_later_failure_counts(self):
        failure = "1/1 Test #7: e2e.a ...***Timeout 600.00 sec\n"
        self.assertIn("7", remaining(LISTING, results_of((OUTPUT, "x"), (failure, "x")), "x"))

    def test_the_digest_follows_the_sources(self):
        with tempfile.TemporaryDirectory() as folder:
            tests = Path(folder, "tests")
            tests.mkdir()
            (tests / "a.py").write_text("1")
            first = digest_of_sources(Path(folder))
            (tests / "long-times.txt").write_text("5 .")
            self.assertEqual(digest_of_sources(Path(folder)), first)
            (tests / "a.py").write_text("2")
            self.assertNotEqual(digest_of_sources(Path(folder)), first)

    def test_measured_times_replace_estimates(self):
        old = "# Note\n4 =e2e.gone\n6 =e2e.c\n30 ^e2e[.]a\n20 ^e2e[.]b\n5 .\n"
        self.assertEqual(times_text(old, ["e2e.a", "e2e.b", "e2e.c"], results_of((OUTPUT, "x"))),
                         "# Note\n3 =e2e.a\n6 =e2e.c\n20 ^e2e[.]b\n5 .\n")


unittest.main()
