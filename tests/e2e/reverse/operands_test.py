"""The operands of a statement, which come from its machine code."""
import re
import subprocess
import unittest
from pathlib import Path

from reverse_case import ReverseCase, answers, at


def values(answer):
    """The operands of the last link, without its indices."""
    return sorted(re.findall(r"^  [* ] operand \d+: (.*?)(?:  \((?!index|address).*\))?(?<!\(index\))(?<!\(address\))$",
                             answer, re.M))


def indices(answer):
    return sorted(re.findall(r"operand \d+: (.*)  \(index\)", answer))


def suggestion(answer):
    return "".join(re.findall(r"^  \* operand \d+: (.*?) = ", answer, re.M))


STATEMENTS = {
    "advanced[1]": ["table[1] = 20"],
    "walked[1]": ["table[1] = 20"],
    "accessed[2]": ["field.cells[2] = nan"],
    "expanded[1]": ["table[1] = 20"],
    "raised": ["table[0] = 10", "table[1] = 20", "table[2] = 30"],
    "infinite": ["limits[0] = inf", "limits[1] = -inf"],
    "larger": ["table[4] = 50"],
    "nested": ["state->atoms->force[1][2] = 6", "state->rows[1][0] = 9"],
    "scaled[501]": ["in[501] = -70"],
}
SECTIONS = {
    "shifted(2)": ["u(1) = 10", "u(3) = 30"],
    "whole(2)": ["z(1) = 6"],
    "picked(2)": ["w(3) = 3"],
    "flipped(1,2)": ["m(2,1) = 2"],
    "doubled(2)": ["grid(0,4) = 9", "z(1) = 6"],
    "reversed(2)": ["w(3) = 3"],
    "moved(3)": ["moved(2) = 2"],
    "scaled(2)": ["w(2) = 2", "z(0) = 5", "z(1) = 6", "z(2) = 7", "z(3) = 8"],
}


class Tests(ReverseCase):
    def origins(self, program, questions):
        """Each question is an expression, and perhaps further verbs. Returns the last answer to each."""
        source = "operands.cpp" if program.startswith("operands") else "sections.f90"
        verbs = "".join(f"; origin {question}; present" for question in questions)
        output = self.debug(f"break {at('LAST', source)}; run; wait; delete all{verbs}", program)
        last = [re.split(r"^> .*\n", part, flags=re.M)[-1] for part in output.split("> present")[:-1]]
        return dict(zip(questions, last))

    def expect_operands(self, program, expected):
        found = self.origins(program, expected)
        self.assertEqual({question: values(answer) for question, answer in found.items()}, expected)
        return found

    def test_statements(self):
        found = self.expect_operands("operands_cpp", {
            **STATEMENTS, "returned": ["t in half = 1"],
            "stencil[101]": ["in[100] = 500", "in[102] = 1", "weight = 20"]})
        self.assertEqual(indices(found["advanced[1]"]), ["i = 1", "next = 1"])
        self.assertEqual([suggestion(found[one]) for one in ("accessed[2]", "expanded[1]", "raised", "infinite")],
                         ["field.cells[2]", "table[1]", "", "limits[1]"])
        self.assertIn("assigned to accessed[2]: accessed[i] = field.at(i) + 1;", found["accessed[2]"])

    def test_optimised_statements(self):
        self.expect_operands("operands_O2", {
            **STATEMENTS, "returned": ["k in half = 2"],
            "stencil[101]": ["in[100] = 500", "in[102] = 1", "weight = 20"]})

    def test_vector_lanes(self):
        if not {"avx2", "fma"} <= set(Path("/proc/cpuinfo").read_text().split()):
            self.skipTest("the processor has no AVX2")
        found = self.origins("operands_avx", ["stencil[101]", "scaled[501]", "badSum", "finiteSum"])
        self.assertRegex(", ".join(values(found["stencil[101]"])), r"^in\[100\] = 500, in\[102\] = 1, \S+ = 20$")
        self.assertEqual(values(found["scaled[501]"]), ["in[501] = -70"])
        self.assertRegex(suggestion(found["badSum"]), r"^(spoilt|values)\[600\]$")
        self.assertRegex(found["finiteSum"], r"\[100\] = 500")
        self.assertRegex(found["finiteSum"], r"\[501\] = -70")

    def sums(self, program, to_sum):
        found = list(self.origins(program, [f"finiteSum{to_sum}", f"finiteSum{to_sum}; term 7", f"badSum{to_sum}",
                                            f"branchedSum{to_sum}", "overSteps"]).values())
        self.assertIn("a sum of 1000 terms; the largest are listed", found[0])
        self.assertEqual(re.findall(r"\[(\d+)\] = (\S+)  \(in term (\d+)", found[0])[:2],
                         [("100", "500", "101"), ("501", "-70", "502")])
        self.assertEqual(suggestion(found[0]), "")
        self.assertEqual(re.findall(r"\[(\d+)\] = 1  \(in term 7", found[1]), ["6"])
        self.assertRegex(suggestion(found[2]), r"^(spoilt|values)\[600\]$")
        self.assertIn("a sum of 1000 terms", found[3])
        self.assertEqual(suggestion(found[4]), "spoilt[600]")

    def test_sums(self):
        self.sums("operands_cpp", "; operand 1")

    def test_optimised_sums(self):
        self.sums("operands_O2", "")
        found = self.origins("operands_O2", ["smallest"])
        self.assertRegex(suggestion(found["smallest"]), r"^(terms|values)\[501\]$")

    def test_results_of_mpi(self):
        output = self.debug(f"break {at('LAST', 'operands.cpp')}; run; wait; origin timed; -operand 1", "operands_cpp")
        self.assertRegex(output, r"operand 1: result of P?MPI_Wtime = .*\n    operand 2: table\[0\] = 10\n")
        self.assertIn("MPI_Wtime comes from outside the program", output)

    def test_accessors(self):
        output = self.debug(f"""break {at('LAST', 'operands.cpp')}; run; wait; print field.calls; print field(1)
            print field(field(0)); print field.calls; origin field.at(2); present; -origin half(3)""", "operands_cpp")
        before, *results, after = answers(output, "print")
        self.assertEqual(results, ["[0] field(1) = 2\n", "[0] field(field(0)) = 2\n"])
        # gdb 13 cannot call an object, so a copy of the rank does. gdb 16 makes the calls in the rank.
        version = int(re.search(r" (\d+)\.\S*$", subprocess.getoutput("gdb --version").splitlines()[0])[1])
        self.assertEqual(int(after.split()[-1]) - int(before.split()[-1]), 3 if version >= 16 else 0)
        self.assertRegex(answers(output, "origin")[0], r"nan  value of field.at\(2\)\n2\. .* nan  copied")
        self.assertIn("half(3) is not in memory", output)

    def test_finish_of_an_inlined_function(self):
        self.debug(f"""break {at('INLINED', 'operands.cpp')}; run; wait; delete all; reverse-finish
            expect where 0 {at('INLINER', 'operands.cpp')}""", "operands_O2")

    def test_sections(self):
        self.expect_operands("sections_f90", SECTIONS)
        found = list(self.origins("sections_f90",
                                  ["rotated(2)", "squared(1,2)", "total", "total; operand auto"]).values())
        self.assertRegex(found[0], r"3  copied by .*\n3\. .* 3  assigned to w\(3\)")
        self.assertLessEqual({"flipped(1,2) = 2", "flipped(2,2) = 4"}, set(values(found[1])))
        self.assertEqual(suggestion(found[2]), "w(3)")
        self.assertRegex(found[3],
                         rf"^3\. \[0\] {at('ROOT', 'sections.f90')}  -nan .*\n.*sqrt\(-1\).*\n.* w\(1\) = 1\n$")

    def test_optimised_sections(self):
        self.expect_operands("sections_O2", SECTIONS)

    def test_one_note_for_a_race(self):
        output = self.debug(f"break {at('LAST', 'shared_temporary.c')}; run; wait; origin all[bad] rank 0",
                            "shared_temporary_c", ranks=2, exact=False)
        self.assertRegex(output, rf"\[1\] {at('STORE', 'shared_temporary.c')} .*\n  [* ] operand 1: sum = ")
        self.assertEqual(len(re.findall("^note: ", output, re.M)), 1)


unittest.main()
