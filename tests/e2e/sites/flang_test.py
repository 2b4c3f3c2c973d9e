"""A Fortran program that Flang has compiled."""
import re
import unittest

from site_case import FINISH, NO_RERUN, Case, job, line


def at(marker: str) -> str:
    return line(marker, "plate.f90")


class Tests(Case):
    def setUp(self) -> None:
        super().setUp()
        options = re.findall(r"-[IL]\S+|-lmpi\S*", self.call("mpifort.mpich", "-show"))
        self.build("plate", "plate.f90", *options, compiler="flang-22")

    def test_calls_arrays_and_modules(self) -> None:
        output = self.script(
            f"start; wait; expect where 0 {at('INIT')}; break {at('RELAX')} if turn == 2 .and. j == 2; continue; wait; "
            "stack 0; expect print field(2, 1) rank 1 = 11; expect print corner%heat(2) = 1.5; array grid rank 1; "
            "array field rank 0; across field(2, 2); delete all; finish; wait; expect print fixed(3) = 9; events 0; "
            f"{FINISH}", *job("./plate"))
        self.assertIn(f"[0] plate::relax {at('RELAX')}\n[0] SHEET {at('CALL')}\n", output)
        self.assertRegex(output, r"\(0:2, ?-1:0\): 6 values, min 1 at \(0, ?-1\), max 11 ")
        self.assertRegex(output, f"begin +MPI_Allreduce.* {at('REDUCE')}")
        self.assertEqual(self.results(output), 2 * ["87.0"])

    def test_past(self) -> None:
        output = self.script(
            f"break {at('PRINT')}; run; wait; delete all; point 0 5 before; stopline past; go; "
            f"expect where 0 {at('REDUCE')}; expect print own rank 0 = 20; focus 0; reverse-next; reverse-next; "
            f"expect where 0 {at('OWN')}; origin grid(1, 0) rank 0; present; verify; {FINISH}",
            *NO_RERUN, *job("./plate"))
        self.assertRegex(output, f"{at('RELAX')}")
        self.assertNotRegex(output, "_Q[MQF]|may differ|differs")


if __name__ == "__main__":
    unittest.main()
