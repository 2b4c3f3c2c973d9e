"""Breakpoints in a loop of which the compiler has made several versions."""
import re
import unittest
from pathlib import Path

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

    def visits(self, program: str, marker: str, source: str = "continued.f90",
               value: str = "new%step") -> tuple[int, int]:
        """The hits of a breakpoint on the line, and its visits for `values`."""
        line = at(marker, source)
        output = self.debug(f"break {line}; run; wait; " + "where; -continue; wait; " * 12
                            + f"values {value} at {line}", program, exact=False)
        # The stop before an array statement can have another line.
        place = source if marker in ("COOL", "DAMP") else line
        hits = sum(place in answer for answer in answers(output, "where"))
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

    def check_visits(self, program: str, expected: dict[str, int]) -> None:
        """A breakpoint can also stop before the loops, once in each call."""
        found = {marker: self.visits(program, marker, "vectorised.f90", "1") for marker in expected}
        self.assertEqual({marker: visits for marker, (_, visits) in found.items()}, expected)
        self.assertLessEqual({hits - visits for hits, visits in found.values()}, {0, 1, 2}, found)

    def test_only_a_vectorised_version(self) -> None:
        """Five iterations are two vector steps and a last one. The first call of `mix` has only that last one."""
        self.check_visits("vectorised", {"SMOOTH": 6, "FIRST": 4, "SECOND": 4, "DAMP": 2})

    def test_unrolled_loop_that_is_too_short_to_run(self) -> None:
        self.check_visits("unrolled", {"FIRST": 4, "SECOND": 4, "DAMP": 2})

    def doubts(self, program: str, *markers: str) -> list[str]:
        verbs = "".join(f"break {at(marker, 'vectorised.f90')}; " for marker in markers) + "run; wait"
        return re.findall(r"^warning: The breakpoint at (.*) —", self.debug(verbs, program, exact=False), re.M)

    def test_warnings(self) -> None:
        inner, first = at("INNER", "vectorised.f90"), at("FIRST", "vectorised.f90")
        self.assertEqual(self.doubts("vectorised", "SMOOTH", "DAMP", "INNER"), [
            f"{inner} can miss stops: the compiler can drop a DO statement from versions of its loop."])
        self.assertEqual(self.doubts("unrolled", "FIRST", "SECOND"), [
            f"{first} can miss stops: a loop of few iterations can skip the unrolled code."])
        self.assertEqual(self.doubts("moved", "FIRST"), [
            f"{first} can miss stops: a vectorised loop cannot be recognised without /moved/vectorised.f90."])

    def test_when_in_a_vectorised_loop(self) -> None:
        line = at("SECOND", "vectorised.f90")
        output = self.debug(f"run; wait exited; when step == 4 at {line}; where; print step; "
                            f"when step == 3 at {line}; where; print step", "vectorised", exact=False)
        self.assertEqual([answer.split()[1] for answer in answers(output, "where")], [line] * 2)
        self.assertEqual([answer.split()[-1] for answer in answers(output, "print step")], ["4", "3"])

    def pass_avx_instruction(self, marker: str, stepping: str) -> None:
        if "avx" not in Path("/proc/cpuinfo").read_text().split():
            self.skipTest("the processor has no AVX")
        line = at(marker, "compare_avx.c")
        output = self.debug(f"break {line}; run; wait; continue; wait; where; reverse-continue; continue; wait; where; "
                            "gdb 0 show displaced-stepping; continue; wait exited; output", "compare_avx", exact=False)
        self.assertEqual([answer.split()[1] for answer in answers(output, "where")], [line] * 2)
        self.assertEqual(answers(output, "output"), ["[0] mask 0 sum 2.5\n"])
        self.assertIn(f"breakpoints is {stepping}", output)

    def test_avx_comparison(self) -> None:
        """With its default settings, gdb 15 or later restarts the program when it leaves this breakpoint."""
        self.pass_avx_instruction("COMPARE", "off")

    def test_avx_with_static_operand(self) -> None:
        self.pass_avx_instruction("ADD", "off")

    def test_other_avx_instruction(self) -> None:
        self.pass_avx_instruction("PLAIN", "auto")

    def test_ignore_count_and_past(self) -> None:
        verbs = (f"break {BLEND}; ignore 1 7; run; wait; where; " + "continue; wait; where; " * 2
                 + f"break {BETWEEN}; " + "reverse-continue; where; " * 3)
        self.assertEqual(self.places(verbs), [BLEND] * 4 + [BETWEEN, BLEND])


if __name__ == "__main__":
    unittest.main()
