"""Overruns of static, stack and member arrays."""
import unittest

from memory_support import MemoryCase


def overrun(line, access, shape, declaration, side="after the end"):
    return [f"{line}: error: Rank 0 {access}, {side} of an array that is declared as `{shape}`. [array-overrun]",
            f"{declaration}: note: rank 0: declaration"]


IN_CXX = [*overrun("stage", "writes `block->when[200]`", "when[200]", "member"),
          *overrun("tabulate", "writes `table[200]`", "table[200]", "table"),
          *overrun("left", "reads `table[-1]`", "table[200]", "table", "before the start"),
          *overrun("weigh", "reads `weights[200]`", "weights[200]", "weights"),
          *overrun("pack", "writes `right[200]`", "right[200]", "halos")]


class Tests(MemoryCase):
    def test_optimised(self):
        self.assertEqual(self.search("arrays.cpp", level="O3"), IN_CXX, self.text)

    def test_unoptimised(self):
        self.assertEqual(self.search("arrays.cpp"), IN_CXX, self.text)

    def test_fortran(self):
        self.assert_finds("fortran_arrays.f90", expected=[
            overrun("weigh", "writes `ion%mass(201)`", "mass(200)", None)[0],
            *overrun("rates", "writes `rate(201)`", "rate(200)", "rate"),
            *overrun("total", "reads `work(251)`", "work(250)", "work"),
            *overrun("sweep", "writes `flux(0,21)`", "flux(0:9,20)", "flux")])

    def test_correct_code(self):
        for source in ("arrays.cpp", "fortran_arrays.f90"):
            for level in ("O0", "O3"):
                self.assertEqual(self.search(source, "lawful", level=level, code=0), [])

    def test_unrolled_loops(self):
        self.assertEqual(self.search("short_loops.cpp", level="O3"), [
            *overrun("twice", "reads `force[3]`", "force[3]", "force"),
            *overrun("shift", "writes `force[3]`", "force[3]", "force"),
            *overrun("next", "reads `energy[8]`", "energy[8]", "energy")], self.text)
        self.assertEqual(self.search("short_loops.cpp", "lawful", level="O3", code=0), [])

    def test_variable_length_that_is_constant(self):
        self.assertEqual(self.search("constant_length.c", level="O3"),
                         overrun("pack", "writes `right[8]`", "right[8]", "halos"), self.text)
        self.assertEqual(self.search("constant_length.c", "lawful", level="O3", code=0), [])

    def test_going_there(self):
        self.script("run; wait exited; check-memory; goto-finding 1; expect print s rank 0 = 200; "
                    "goto-finding 3; expect print i rank 0 = 0; goto-finding 5; expect print i rank 0 = 200",
                    "-n", 1, self.built("arrays.cpp"))

    def test_origin_names_the_overrun(self):
        for level in ("O0", "O3"):
            program = self.built("arrays.cpp", level)
            end = next(number for number, mark in self.marks.items() if mark == "end")
            text = self.script(f"break arrays.cpp:{end}; run; wait stopped; origin blocks->when[199]; "
                               "undo; origin blocks->scale", "-n", 1, program)
            lawful, _, damaged = text.partition("> origin blocks->scale")
            self.assertNotIn("overrun:", lawful)
            self.assertIn("link 2 is an overrun: it writes block->when[200], outside an array that is declared as "
                          "when[200]", damaged)

    def test_unset_element_of_a_large_block(self):
        self.assertEqual(self.search("large_block.c", level="O3"), [
            "sum: error: Rank 0 uses `values[8999999]`, which was never set, and that changes the data of "
            "MPI_Allreduce. [uninitialised-value]", "values: note: rank 0: allocation of 72000000 bytes",
            "reduce: note: rank 0: the value changes the data of MPI_Allreduce"], self.text)


if __name__ == "__main__":
    unittest.main()
