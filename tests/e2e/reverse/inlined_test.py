"""Stops, steps, links and expressions in C++ code whose accessors are inlined."""
import re
import shutil
import subprocess
import unittest

from reverse_case import SOURCES, ReverseCase, answers, at


def line(marker: str) -> str:
    return at(marker, "inlined.cpp")


def places(output: str) -> list[str]:
    return [answer.split()[1] for answer in answers(output, "where")]


def operands(answer: str) -> list[str]:
    return sorted(re.findall(r"operand \d+: (.*?)(?:  \(.*\))?$", answer, re.M))


VALUES = {"domain.e(3)": "16", "domain.last()": "16", "domain.centre.x()": "1.5", "domain.centre.whole()": "2",
          "u(1,2)": "12", "u(10)": "12", "u[2][2]": "12", "u.size()": "24", "work[1]": "8", "work.size()": "5",
          "flat(1,2)": "6", "domain.e(flat(0,1)) + 1": "13", "domain.e(2.9)": "14", "other->stored()": "0"}
REFUSALS = {"domain.next(0)": "it calls SHIFTED", "domain.taken()": "it does more than return an expression"}
WALK = ["SET", "SECOND", "PUSH", "THIRD", "SORT", "FOURTH"]


class Tests(ReverseCase):
    def links(self, program: str) -> None:
        output = self.debug(f"""break {line('LOOK')}; run; wait; origin domain.e(2); where; stack 0; present
            undo; where; present; origin forced[1].a; where; present; origin cells[0]; where""",
                            program, exact=False)
        self.assertEqual(places(output), [line(one) for one in ("ENERGY", "ENERGY", "FORCE", "RELAX")])
        energy, force, relax = answers(output, "origin")
        self.assertIn(f"{line('ENERGY')}  14  assigned to domain.m_e[2]: domain.e(i) = 2 * work[i];", energy)
        self.assertEqual(operands(energy), ["work[2] = 7"])
        self.assertRegex(answers(output, "stack")[0], rf"^\[0\] energies\S* {line('ENERGY')}\n")
        self.assertIn(f"{line('FORCE')}  4.75  assigned to force[1].a: force[i] = scaled(stiff, normal[i]);", force)
        # GCC 14 gives the argument no location, so the array is named as in the caller.
        self.assertEqual(operands(force.replace("speed[1] in main", "speed[1]")),
                         ["floor = 0.5", "normal[1].a = 0.5", "speed[1] = 3"])
        self.assertRegex(relax, rf"{line('RELAX')}  33  assigned to .*: \*cell = \*cell \* weight \+ 1;")

    def test_links(self) -> None:
        self.links("inlined_O2")

    def test_links_in_a_parallel_loop(self) -> None:
        self.environment.update(OMP_NUM_THREADS="2", OMP_WAIT_POLICY="passive")
        self.links("inlined_O3")

    def steps(self, program: str, forward: str, back: str) -> None:
        """No step ends in a header or an accessor, and none is left out."""
        output = self.debug(f"break {line('WALK')}; run; wait; delete all; " + f"{forward}; where; " * len(WALK)
                            + f"{back}; where; " * len(WALK) + "stack 0", program)
        self.assertEqual(places(output), [line(one) for one in [*WALK, *WALK[-2::-1], "WALK"]])

    def test_steps(self) -> None:
        self.steps("inlined_O2", "next", "reverse-next")

    def test_steps_at_o3(self) -> None:
        self.steps("inlined_O3", "next", "reverse-next")

    def test_step_into_skips_the_library(self) -> None:
        output = self.debug(f"""break {line('THIRD')}; run; wait; s; where; s; where; s; where; s; where
            rs; where; rs; where; delete all; break {line('COMPARE')}; reverse-continue; stack 0
            reverse-finish; where""", "inlined_cpp")
        self.assertEqual(places(output),
                         [line(one) for one in ("SORT", "FOURTH", "CALL", "RELAX", "CALL", "FOURTH", "SORT")])
        self.assertRegex(answers(output, "stack")[0], rf"^.* {line('COMPARE')}\n\[0\] walk {line('SORT')}\n")

    def test_crash_in_an_accessor(self) -> None:
        output = self.debug("run; wait; where; print i; reverse-finish; undo; where", "inlined_O2 crash")
        self.assertEqual(places(output), [line("CRASH")] * 2)
        self.assertEqual(answers(output, "print"), ["[0] i = 4\n"])

    def expressions(self, program: str) -> None:
        prints = "; ".join([*(f"print {text}" for text in VALUES), *(f"-print {text}" for text in REFUSALS)])
        output = self.debug(f"""break {line('MATRIX')} if domain.e(i) == 14; break {line('LOOK')}; run; wait; print i
            continue; wait; {prints}; print domain.count; values domain.e(i) at {line('MATRIX')}""",
                            program, exact=False)
        for text, value in {"i": "2", **VALUES, "domain.count": "4"}.items():
            self.assertIn(f"\n[0] {text} = {value}\n", output)
        for why in REFUSALS.values():
            self.assertIn(f"cannot be evaluated from its source: {why}.", output)
        self.assertEqual(re.findall(r"visit \d+: (.*)", output), ["10", "12", "14", "16"])

    def test_expressions(self) -> None:
        self.expressions("inlined_O2")

    def test_changed_source(self) -> None:
        """The text of an accessor counts only if the program was built from it."""
        source, program = self.folder / "inlined.cpp", self.folder / "program"
        shutil.copy(SOURCES / source.name, source)
        subprocess.run(["mpicxx", "-g", "-O2", "-DOMPI_SKIP_MPICXX", source, "-o", program], check=True, timeout=300)
        source.write_text(source.read_text().replace("x() const { return a; }", "x() const { return b; }"))
        output = self.debug(f"break {line('LOOK')}; run; wait; -print domain.centre.x()", str(program))
        self.assertIn("inlined.cpp is newer than the program", output)


if __name__ == "__main__":
    unittest.main()
