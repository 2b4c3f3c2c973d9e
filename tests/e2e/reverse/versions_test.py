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

    def test_line_that_gdb_loses(self) -> None:
        """The loop has four iterations. gdb 13 alone would break in main."""
        shift = at("SHIFT", "lost_line.cpp")
        verbs = f"break {shift}; run; wait; where; " + "continue; wait; where; " * 3 + "reverse-continue; where; "
        output = self.debug(verbs + "continue; wait; where; continue; wait exited", "lost_line", exact=False)
        self.assertEqual([answer.split()[1:] for answer in answers(output, "where")], [[shift, "shift"]] * 6)

    def visits(self, program: str, marker: str) -> tuple[int, int]:
        """The hits of a breakpoint on the line, and its visits for `values`."""
        line = at(marker, "continued.f90")
        output = self.debug(f"break {line}; run; wait; " + "where; -continue; wait; " * 12
                            + f"values new%step at {line}", program, exact=False)
        hits = sum(line in answer for answer in answers(output, "where"))
        return hits, output.count("] visit ")

    def test_statement_that_begins_before_its_loop(self) -> None:
        """The loops have 3 times 2 iterations. A breakpoint can also stop once before them."""
        found = [self.visits(f"continued_{level}", "RELAX") for level in ("O1", "O2", "O3")]
        self.assertEqual([visits for _, visits in found], [6, 6, 3])
        self.assertLessEqual({hits - visits for hits, visits in found}, {0, 1}, found)

    def test_array_statement_in_a_loop(self) -> None:
        found = [self.visits(f"continued_{level}", "COOL") for level in ("O1", "O2", "O3")]
        self.assertEqual([visits for _, visits in found], [3, 3, 3])
        self.assertLessEqual({hits - visits for hits, visits in found}, {0, 1}, found)

    def test_ignore_count_and_past(self) -> None:
        verbs = (f"break {BLEND}; ignore 1 7; run; wait; where; " + "continue; wait; where; " * 2
                 + f"break {BETWEEN}; " + "reverse-continue; where; " * 3)
        self.assertEqual(self.places(verbs), [BLEND] * 4 + [BETWEEN, BLEND])


if __name__ == "__main__":
    unittest.main()
