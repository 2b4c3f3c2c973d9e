"""The choice of long tests that `tests/run --sample` makes."""
import sys
import unittest
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[1]))
from long_sample import choose, packages  # noqa: E402

SHORT = [f"e2e.story.{number}" for number in range(400)]
# The last two have measured times, one below the budget and one above it. The first has an estimate.
SLOW = ["e2e.toolchain.conda_build", "e2e.cuts.mpich.fifty_programs", "e2e.bundle.archive"]


class Tests(unittest.TestCase):
    def test_the_commit_alone_decides(self):
        self.assertEqual(choose(SHORT, "a"), choose(SHORT[::-1], "a"))
        self.assertNotEqual(choose(SHORT, "a"), choose(SHORT, "b"))

    def test_the_budget_is_filled(self):
        self.assertEqual(len(choose(SHORT, "a")), 80)

    def test_all_but_the_slow_tests_get_their_turn(self):
        self.assertEqual({name for commit in range(40) for name in choose(SHORT + SLOW, str(commit))}, set(SHORT))

    def test_only_needed_packages_are_named(self):
        self.assertEqual(packages(SHORT), [])
        self.assertEqual(packages(["e2e.process.mpich.libomp", "e2e.alone.mpich.valgrind"]),
                         ["clang", "libomp-dev", "valgrind"])


unittest.main()
