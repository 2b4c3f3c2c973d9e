"""Accumulations of a million terms, whose hits a copy of the loop logs."""
import re
import unittest
from pathlib import Path

from reverse_case import ReverseCase, at

COLUMNS = 1001


def terms(answer):
    """The values of the listed terms, by their numbers."""
    return {int(number): value for value, number in re.findall(r" = (\S+)  \(in term (\d+)", answer)}


def number(row, column):
    return row * COLUMNS + column + 1


class Tests(ReverseCase):
    def answers(self, program, questions, source="long_sums.c"):
        verbs = "".join(f"; origin {question}; present" for question in questions)
        output = self.debug(f"break {at('LAST', source)}; run; wait; delete all{verbs}", program)
        return [re.split(r"^> .*\n", part, flags=re.M)[-1] for part in output.split("> present")[:-1]]

    def expect_sums(self, program, to_sum, count=1001000):
        plain, chosen, single, bad = self.answers(
            program, [f"plain{to_sum}", f"plain{to_sum}; term 777777", f"single{to_sum}", f"bad{to_sum}"])
        self.assertIn(f"a sum of {count} terms; the largest are listed", plain)
        self.assertEqual(terms(plain), {number(500, 7): "4096", number(3, 1000): "900", number(998, 0): "100", 1: "1"})
        self.assertRegex(chosen, r"\[776\]\[1000\] = 1  \(in term 777777")
        self.assertIn(f"a sum of {count} terms", single)
        self.assertEqual(terms(single), {number(700, 2): "512", 1: "1", 2: "1", 3: "1"})
        self.assertRegex(bad, r"\* operand \d: \w+\[250\]\[9\] = -?nan")

    def test_in_memory(self):
        self.expect_sums("long_sums_c", "; operand 1")

    def test_in_registers(self):
        # The last column lies outside the vectorised loop, so the link has the last term by itself.
        self.expect_sums("long_sums_O2", "", 1000999)

    def test_calls_in_the_loop(self):
        # The optimised code keeps the sum on the stack, and the first link has its last term.
        for program, to_sum, count in ("long_sums_c", "; operand 1", 1001000), ("long_sums_O2", "; operand 2", 1000999):
            called, = self.answers(program, [f"called{to_sum}"])
            self.assertIn(f"a sum of {count} terms", called)
            self.assertEqual(terms(called),
                             {number(500, 7): "4096", number(3, 1000): "900", number(998, 0): "100", 1: "1"})

    def test_maximum(self):
        largest, = self.answers("long_sums_O2", ["largest"])
        self.assertRegex(largest, r"\* operand 1: values\[500\]\[7\] = 4096")

    def expect_sums_of_threads(self, program, to_sum):
        first, third, relayed = self.answers(
            program, [f"parts[0]{to_sum}", f"parts[2]{to_sum}", "relayed"], "team_sums.c")
        for answer in first, third, relayed:
            self.assertIn("a sum of 300000 terms", answer)
        self.assertEqual(terms(first), {1235: "900", 1: "1", 2: "1", 3: "1"})
        self.assertEqual(terms(third), {7891: "4096", 1: "1", 2: "1", 3: "1"})
        self.assertEqual(terms(relayed), {57: "70", 1: "1", 2: "1", 3: "1"})
        self.assertIn("relayed = 0.5  (before the first term)", relayed)

    def test_threads_in_memory(self):
        self.expect_sums_of_threads("team_sums_c", "; operand 1")

    def test_threads_in_registers(self):
        self.expect_sums_of_threads("team_sums_O2", "")

    def test_threads_in_an_unrolled_loop(self):
        """Its additions are too many for the debug registers, so all threads meet the breakpoints."""
        self.expect_sums_of_threads("team_sums_unrolled", "")

    def test_threads_in_avx512_vector_lanes(self):
        if not {"avx512vl", "avx512dq", "avx512bw"} <= set(Path("/proc/cpuinfo").read_text().split()):
            self.skipTest("the processor has no AVX-512")
        self.expect_sums_of_threads("team_sums_avx512", "")

    def expect_reduction(self, late_thread=""):
        """The threads add their parts in any order. Each link has one part, and leads to those before it."""
        lasts = ["reduced; operand 1" + "; operand 1" * earlier for earlier in range(4)]
        parts = self.answers(f"team_sums_O2 {late_thread}", lasts, "team_sums.c")
        self.assertEqual(sorted(max(map(int, terms(part).values())) for part in parts), [1, 70, 900, 4096])
        part, = self.answers(f"team_sums_c {late_thread}", ["reduced; operand 1; operand 1; operand 2"], "team_sums.c")
        self.assertRegex(part, r"sum \+= values\[i\];\n +a sum of 300000 terms")

    def test_reduction_of_a_team(self):
        self.expect_reduction()

    def test_reduction_that_the_main_thread_ends(self):
        """The shared sum lies on that thread's stack, where it looks like a spilled register."""
        self.expect_reduction(late_thread="0")

    def test_vector_lanes(self):
        if not {"avx2", "fma"} <= set(Path("/proc/cpuinfo").read_text().split()):
            self.skipTest("the processor has no AVX2")
        plain, bad = self.answers("long_sums_avx", ["plain", "bad; operand auto"])
        self.assertIn("an intermediate value = 4344", plain)  # the lane with 4096 and 248 ones
        self.assertIn("spoilt[250][9] = zero / zero", bad)


unittest.main()
