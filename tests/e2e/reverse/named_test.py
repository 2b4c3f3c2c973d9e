"""Statements, operands and functions are shown as their author wrote them."""
import re
import unittest

from reverse_case import ReverseCase, answers, at


def operands(answer):
    lines = re.findall(r"operand \d+: (.*)", answer)
    return sorted(one for one in lines if not one.endswith(("(index)", "(address)")))


class Tests(ReverseCase):
    def origins(self, source, *questions):
        verbs = "".join(f"; origin {question}; present" for question in questions)
        return answers(self.debug(f"break {at('LAST', source)}; run; wait{verbs}", source.replace(".", "_")), "origin")

    def test_c(self):
        summed, hidden, row, own, plane = self.origins(
            "named.c", "summed[13]", "hidden", "last_row", "own_result", "in_plane")
        self.assertIn("assigned to summed[13]: summed[j * cols + i] = u[j][i] + flux[j][i];\n", summed)
        self.assertEqual(operands(summed), ["flux[2][3] = 113", "u[2][3] = 13"])
        self.assertEqual(operands(hidden), ["*(double*)0x… = 7", "middle[-1] = 2"])
        self.assertIn(""": if (strcmp(how, "a;b") == 0) last_row = rows[j][1] * ';';\n""", row)
        self.assertEqual(operands(row), ["rows[19999][1] = 39999"])
        self.assertEqual(operands(own), ["own[1] = 2"])
        self.assertEqual(operands(plane), ["planes[7][3][1] = 1407"])

    def test_smart_pointers(self):
        scaled, mixed = self.origins("named.cpp", "scaled[5]", "mixed")
        self.assertIn("assigned to scaled[5]: scaled[i] = factor[i] * in[i];\n", scaled)
        self.assertEqual(operands(scaled), ["factor[5] = 5.5", "in[5] = 3"])
        self.assertEqual(operands(mixed), ["cloud->particles[2].position[1] = 2", "imag(cloud->particles[1].phase) = 5",
                                           "physics::gravity = 9.5", "table[1][2] = 6"])

    def test_long_template(self):
        verbs = f"break {at('MIX', 'named.cpp')}; run; wait; where"
        self.assertEqual(answers(self.debug(verbs, "named_cpp"), "where"), [f"[0] {at('MIX', 'named.cpp')} mix<...>\n"])
        self.assertIn('"function":"mix<std::vector<std::vector<double', self.debug(verbs, "named_cpp", "--json"))

    def test_fixed_form(self):
        self.assertIn("assigned to s: s = a + b * c\n", *self.origins("named.ftn", "s"))

    def test_polymorphic_argument(self):
        self.assertEqual(operands(*self.origins("named.f90", "weighed")), ["self%mass(2) = 4", "v(1,1) = 1.5"])

    def test_fortran_with_openmp(self):
        region = at("REGION", "named.f90")
        output = self.debug(f"sources; break {region}; run; wait; where; stacks", "named_f90")
        self.assertEqual(answers(output, "sources"), ["named.f90\n"])
        self.assertIn(f"{region} named_grid::fill [OpenMP]", *answers(output, "where"))
        self.assertNotIn("_MOD_", output)

    def test_inlined_program_and_long_copy(self):
        first, second, last = (at(marker, "named.f90") for marker in ("FIRST", "SECOND", "LAST"))
        output = self.debug(f"""start; expect where 0 {first}; next; expect where 0 {second}
            break {last}; continue; wait; origin u(150,3)""", "named_O2")
        self.assertEqual(operands(output), ["v(150,3) = 3.5"])


if __name__ == "__main__":
    unittest.main()
