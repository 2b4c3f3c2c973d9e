"""The arrays of Fortran procedures have their own names and bounds, also in optimised and parallel code."""
import re
import unittest

from reverse_case import ReverseCase, answers, at


def line(marker: str) -> str:
    return at(marker, "subscripts.f90")


def link(answer: str) -> list[str]:
    """The target and the operands."""
    found = re.findall(r"operand \d+: (.*?)(?:  \((?!index|address).*\))?(?<!\(index\))(?<!\(address\))$", answer, re.M)
    return re.findall(r"assigned to (.*?): ", answer) + sorted(found)


LINKS = {
    "a(2,2)": ["to(1,1)", "from(2,1) = 303", "strided(1,1) = -110"],
    "b(3,3)": ["to(1,1)", "from(0,2) = 204", "weights(-1) = -101"],
    "c(2,2)": ["to(2,2)", "from(2,2) = 103"],
    "d(1)": ["total(1)", "part%cells(1,-2) = 202", "part%corner(-1) = 0.25", "part%edge(5) = -301"],
}
LOCALS = ["to(1)", "automatic(-1) = -0.5", "view(7) = 201", "work(1,4) = 302"]


class Tests(ReverseCase):
    def setUp(self) -> None:
        super().setUp()
        self.environment.update(OMP_NUM_THREADS="2", OMP_WAIT_POLICY="passive")

    def origins(self, program: str, expected: dict[str, list[str]]) -> None:
        verbs = "".join(f"; origin {question}; present" for question in expected)
        output = self.debug(f"break {line('LAST')}; run; wait; delete all{verbs}", program, exact=False)
        self.assertEqual(dict(zip(expected, map(link, answers(output, "origin")))), expected)

    def test_names_in_parallel_regions(self) -> None:
        self.origins("subscripts_O2", {**LINKS, "e(1)": LOCALS})

    def test_names_at_o3(self) -> None:
        """The pointer is lost, so its target has its other name."""
        self.origins("subscripts_O3", {**LINKS, "e(1)": [one.replace("view(7)", "from(2,1)") for one in LOCALS]})

    def test_names_without_optimisation(self) -> None:
        self.origins("subscripts_f90", {**LINKS, "e(1)": LOCALS})

    def test_past_values_in_a_region(self) -> None:
        """The bounds are variables of the procedure around it."""
        output = self.debug(f"break {line('LAST')}; run; wait; values from(3,5) at {line('EXPLICIT')}",
                            "subscripts_O2", exact=False)
        self.assertEqual(re.findall(r"visit \d+.*: (.*)", output), ["507"] * 36)

    def test_worker(self) -> None:
        """The second half of the iterations is that of the second thread."""
        output = self.debug(f"""break {line('EXPLICIT')} if from(i-1,j+1) == 407; run; wait; print high
            print from(3,5); print weights(0:1); -print from(9,1); locals 0; delete all; break {line('LAST')}
            continue; wait; origin a(2,7); print strided(2:3,3); array from(1:2,1:2)
            values from(3,2) at {line('SHAPED')}""", "subscripts_O2", exact=False)
        self.assertEqual(answers(output, "print")[:3],
                         ["[0] high = 6\n", "[0] from(3,5) = 507\n", "[0] weights(0:1) = (-201, -301)\n"])
        self.assertIn("The subscript 9 is outside the bounds -1:8 of from.", output)
        self.assertRegex(answers(output, "locals")[0], r"(?m)^\[0\] argument depth = 2$")
        self.assertRegex(answers(output, "locals")[0], r"(?m)^\[0\] weights = \(-101, -201, ")
        self.assertIn("[0] strided(2:3,3) = (-308, -508)\n", output)
        self.assertIn("4 values, min 203 at (1,1), max 304 at (2,2)", output)
        self.assertEqual(set(re.findall(r"visit \d+.*: (.*)", answers(output, "values")[0])), {"404"})


if __name__ == "__main__":
    unittest.main()
