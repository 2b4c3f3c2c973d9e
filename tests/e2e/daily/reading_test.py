"""Values appear as the programmer wrote them."""
import re
import sys
import unittest
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[1] / "explain"))
from explain_case import ExplainCase, job  # noqa: E402

PROGRAMS = Path(__file__).resolve().parent / "programs"
BOUNDS = "max(1, s%first - 1):min(4 * ranks, s%last + 1)"


class Tests(ExplainCase):
    def in_slabs(self, verbs, *edits):
        """After three steps, the cell (i,j) holds 3 * (i + 10 * j)."""
        program = self.build(PROGRAMS / "slabs.f90", *edits)
        return self.script(f"break app.f90:22 if step == 4; run; wait; {verbs}", *job(program, ranks=3))

    def expect_all_cells(self, output):
        self.assertRegex(output, r"(?s)\(1:6,1:12\).*min 33 at \(1,1\).*max 378 at \(6,12\)")
        self.assertIn("mean 205.5", output)

    def test_global_bounds(self):
        output = self.in_slabs("whole-array self%t; focus 1; parts self")
        self.expect_all_cells(output)
        self.assertNotIn("ghost", output)
        self.assertRegex(output, r"first = 5\b")
        self.assertNotIn("_vptr", output)

    def test_stale_ghost_cells_on_all_sides(self):
        output = self.in_slabs("whole-array self%t", (BOUNDS, "s%first - 2:s%last + 2"), ("call s%trade()", ""))
        self.expect_all_cells(output)
        self.assertIn("are left out as ghost cells", output)

    def test_ghost_cells_on_one_side(self):
        output = self.in_slabs("whole-array self%t", (BOUNDS, "s%first:min(12, s%last + 1)"), ("call s%trade()", ""))
        self.expect_all_cells(output)
        self.assertIn("do not tell which rank owns", output)

    def test_summaries(self):
        self.assertIn("t = (1:6,1:5) {33, 36, 39, 42, ...}", self.in_slabs("focus 0; parts --values self"))
        output = self.script("break MPI_Finalize; run; wait; parts --values world",
                             *job(self.build(PROGRAMS / "containers.cpp"), ranks=1))
        for text in ("shape = [2] {3, 4}", "cells = [12] {7, 7, 7, 7, ...}", 'names = [1] {1: "one"}',
                     "corner = {x = 1, y = 2}", "rows = [2] {[1] {5}, [0] {}}"):
            self.assertIn(text, output)

    def test_step_of_a_rank_before_its_first_call(self):
        self.assertIn("[0] in time step 4 of 4", self.in_slabs("time-steps"))
        output = self.script("break app.c:9 if n == 10; run; wait; time-steps; continue; wait; time-steps",
                             *job(self.build(PROGRAMS / "strides.c")))
        self.assertEqual(re.findall(r"in time step (.*)", output), ["10 of 10", "30 of 30"])

    def test_steps_around_the_calls_of_a_function(self):
        for edits in ((), (("step % 5 == 0", "step < 0"),)):
            output = self.script("break app.c:27; run; wait; values step at app.c:12 rank 0; goto-visit 7; time-steps; "
                                 "values step at app.c:7 rank 0; goto-visit 8; time-steps; "
                                 "writes before rank 0; writes after rank 0",
                                 *job(self.build(PROGRAMS / "rare_output.c", ("<= STEPS", "<= 11"), *edits), ranks=1))
            self.assertEqual(re.findall(r"in time step (\d+) of", output), ["7", "8"])
            writes = re.findall(r"visit \d+: (\d+) at app.c:\d+, time step (\d+)", output)
            self.assertEqual(writes, [(str(step), str(step)) for step in range(1, 8)] * 2)

    def test_dynamic_types(self):
        output = self.script("break app.f90:27 if body%side == 4; run; wait; parts --values body; "
                             "expect print body%height = 7; break app.f90:32; continue; wait; "
                             "expect print both = (44, 1); walk; "
                             "values body%marks(2) at app.f90:27; up; expect print row(3)%side = 22; "
                             "expect print anything%side = 9; array row(:)%side; parts --values shelf; "
                             "expect print size(row) = 3; expect print ubound(row, 1) = 3; "
                             "expect print allocated(shelf(2)%item) = .TRUE.; expect print allocated(row) = .TRUE.; "
                             "expect print allocated(shelf(3)%item) = .FALSE.; expect print size(shelf) = 3; "
                             "-print shelf(3)%item%side; down; origin both(1)",
                             *job(self.build(PROGRAMS / "shapes.f90"), ranks=1))
        for text in ("[0] side = 4 ", "[0] marks = (1:2) {3, 40} ", "[0] height = 7 ", "=> body%marks(2) = 40\n",
                     "=> both(1) = 44\n", "[0] visit 1: 30\n", "[0]   2 21 22\n", "(1) = {item = {side = 3, ",
                     "(3) = {item = <not allocated>}", "The polymorphic object is not allocated",
                     "operand 1: body%marks(2) = 40\n", "operand 2: body%side = 4\n"):
            self.assertIn(text, output)

    def test_objects_with_a_call_operator(self):
        output = self.script("break app.cpp:36; run; wait; array rows; array columns; -array triangle; "
                             "origin columns[2][3]", *job(self.build(PROGRAMS / "grids.cpp"), ranks=1))
        for text in ("double [0:3][0:4]: 12 values", "[1][:] 10 11 12 13\n", "int [1:4][1:5]: 12 values",
                     "[3][:] 31 32 33 34\n", "triangle is not an array", "app.cpp:32  23  assigned"):
            self.assertIn(text, output)

    def test_last_lines_of_constructs(self):
        output = self.script("break app.f90:14; break app.f90:19; run; wait; expect print a = (5, 0, 5); delete 1; "
                             "break app.f90:23; continue; wait; expect where 0 app.f90:23; "
                             "values a(i) at app.f90:12; values a(3) at app.f90:14; values i at app.f90:19; "
                             "counts app.f90", *job(self.build(PROGRAMS / "associated.f90"), ranks=1))
        self.assertEqual(re.findall(r"visit \d+: (.*)", output), ["5", "10", "5", "115"])
        self.assertRegex(output, r" 0 +19 +total = -1")
        output = self.script("break app.f90:27; break app.f90:28; run; wait; walk; continue; wait; "
                             "expect print body%marks = (1, 30)", *job(self.build(PROGRAMS / "shapes.f90"), ranks=1))
        self.assertEqual(re.findall(r"(?m)^ +\d+ +\d+ +(\d+)  ", output), ["21", "26"])

    def test_looking_calls_no_function(self):
        counting = ("{ return cells[i * width + j]; }", "{ ++calls; return cells[i * width + j]; } int calls = 0;")
        output = self.script("break app.cpp:36; run; wait; -array rows; expect print rows.calls = 12",
                             *job(self.build(PROGRAMS / "grids.cpp", counting), ranks=1))
        self.assertIn("rows is not an array", output)
        by_function = ("both(1) = body%marks(2)", "both(1) = body%marks(second())")
        counted = ("end function", "end function; integer function second(); calls = calls + 1; second = 2; "
                   "end function")
        program = self.build(PROGRAMS / "shapes.f90", by_function, counted,
                             ("contains", "integer :: calls = 0; contains"))
        self.script("break app.f90:28; run; wait; origin both(1); expect print calls = 0; present; "
                    "expect print calls = 1", *job(program, ranks=1))

    def test_conditions_on_passed_variables(self):
        for source, conditions in (("passed.f90", ("one == 5", "shaped(2) == 6", "sized(1) == 5")),
                                   ("passed.cpp", ("one == 5", "own == 5"))):
            program, place = self.build(PROGRAMS / source), f"app{Path(source).suffix}:13"
            for condition in conditions:
                with self.subTest(source=source, condition=condition):
                    output = self.script(f"break {place} if {condition}; run; wait; values total at {place}",
                                         *job(program, ranks=1))
                    self.assertEqual(re.findall(r"visit \d+: (.*)", output), ["0", "1"])

    def test_step_of_a_worker(self):
        output = self.script("break app.c:12 if step % 4 == 3 && me == 1; run; wait; continue; wait; time-steps; "
                             "continue; wait; undo; time-steps",
                             *job(self.build(PROGRAMS / "team.c", options="-fopenmp"), ranks=1))
        self.assertEqual(re.findall(r"in time step (\d+)", output), ["7", "7"])

    def test_step_in_the_selected_frame(self):
        output = self.in_slabs("delete; goto-time-step 2; step frame; expect where 0 app.f90:61; "
                               "expect where 2 app.f90:61; goto-time-step 3; step over; expect where 0 app.f90:34; "
                               "reverse-next; time-steps")
        self.assertIn("in time step 3 of", output.split("> time-steps")[1])

    def test_library_folder(self):
        self.environment["STOPLINE_LIBRARY_CODE"] = "other:programs/wrapper"
        source = ("#include <mpi.h>", f'#include "{PROGRAMS}/wrapper/wrapper.h"')
        self.script("run; wait exited; point 0 3 before; go nearest; focus 0; expect where 0 app.c:4; reverse-step; "
                    "expect where 0 app.c:4", *job(self.build(PROGRAMS / "strides.c", source)))

    def test_template_operator(self):
        output = self.script("break app.cpp:18; run; wait; expect print grid(1, 2) = 7; -print grid(1.5, 2); "
                             "origin grid(1, 2)", *job(self.build(PROGRAMS / "grid.cpp"), ranks=1))
        self.assertNotIn("grid(1.5, 2) =", output)
        self.assertRegex(output, r"app.cpp:17 +7 ")


if __name__ == "__main__":
    unittest.main()
