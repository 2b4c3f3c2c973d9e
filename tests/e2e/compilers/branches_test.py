"""The choice among assignments that share a store, without gdb."""
import random
import sys
import unittest
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[3] / "gdbmi/gdb/python"))
from stopline_gdb.source.branches import Operand, taken_branch  # noqa: E402


def taken(value, *codes, likely=0):
    return taken_branch(dict(enumerate(codes, 1)), Operand("o[3]", value), [Operand("a[3]", 9), Operand("a[4]", 4)],
                        {"dt": 0.5}.get, likely)


class Tests(unittest.TestCase):
    def test_names(self):
        self.assertEqual(taken(1, "o[i] = f(b[i]);", "o[i] = f(a[i]);"), 2)
        self.assertEqual(taken(1, "o = f(a)", "p = f(a)"), 1)

    def test_values(self):
        self.assertEqual(taken(1, "o[i] = a[i] + a[i + 1];", "o[i] = a[i + 1] - std::sqrt(a[i]);"), 2)
        self.assertEqual(taken(17, "o(i) = a(i) + 1.d0 * dt * a(j)**2", "o(i) = a(i) * a(j)"), 1)

    def test_only_the_value_overrules_a_likely_line(self):
        self.assertEqual(taken(13, "o[i] = t;", "o[i] = a[i] * a[j];", likely=1), 1)
        self.assertEqual(taken(13, "o[i] = a[i] * a[j];", "o[i] = a[i] + a[j];", likely=1), 2)

    def test_undecided(self):
        self.assertEqual(taken(13, "o[i] = a[i] + a[j];", "o[i] = a[j] + a[i];"), 0)
        self.assertEqual(taken(13, "o[i] = f(a[i], a[j]);", "o[i] = a[j] / 0;"), 0)

    def test_random_texts(self):
        pick = random.Random(1)
        words = "a a[i] a(j) dt sqrt( max( ( ) [ ] , + - * / ** % . -> 0 1e308 2.d0 '' ? : None \0".split()
        for _ in range(2000):
            self.assertIn(taken(13, *("o = a " + " ".join(pick.choices(words, k=pick.randint(0, 6)))
                                      for _ in range(2))), (0, 1, 2))


if __name__ == "__main__":
    unittest.main()
