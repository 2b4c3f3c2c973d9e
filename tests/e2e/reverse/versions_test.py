"""Breakpoints in a loop of which the compiler has made several versions."""
import unittest

from reverse_case import ReverseCase, answers, at

BLEND, BETWEEN = at("BLEND", "versions.f90"), at("BETWEEN", "versions.f90")


class Tests(ReverseCase):
    def places(self, verbs: str) -> list[str]:
        return [answer.split()[1] for answer in answers(self.debug(verbs, "versions_O3", exact=False), "where")]

    def test_each_version(self) -> None:
        """The first call has 8 scalar iterations, and the second one a single vector iteration in each column."""
        verbs = f"break {BLEND}; break {BETWEEN}; run; wait; where; " + "continue; wait; where; " * 10
        self.assertEqual(self.places(verbs + "continue; wait exited"), [BLEND] * 8 + [BETWEEN] + [BLEND] * 2)

    def test_ignore_count_and_past(self) -> None:
        verbs = (f"break {BLEND}; ignore 1 7; run; wait; where; " + "continue; wait; where; " * 2
                 + f"break {BETWEEN}; " + "reverse-continue; where; " * 3)
        self.assertEqual(self.places(verbs), [BLEND] * 4 + [BETWEEN, BLEND])


if __name__ == "__main__":
    unittest.main()
