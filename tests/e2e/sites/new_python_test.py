"""CPython 3.15 from conda-forge."""
import unittest

from site_case import FINISH, LIBRARY, NO_RERUN, PROGRAMS, Case, job, line
from toolchains import toolchain


def at(marker: str) -> str:
    return line(marker, "plain.py")


class Tests(Case):
    def test_python315(self) -> None:
        (self.folder / "mpi4py").mkdir()
        self.build("mpi4py/binding.so", "binding.c", *LIBRARY, "-g0")
        output = self.script(
            f"break {at('REDUCE')} if value == 3; run; wait; stack 0; expect print value = 3; finish; wait; "
            f"delete all; break {at('PRINT')}; continue; wait; expect print result.totals = [2, 4, 6, 8]; events 0; "
            "delete all; point 0 5 before; stopline past; go; expect print value rank 0 = 2; focus 0; "
            f"reverse-finish; expect where 0 {at('CALL')}; reverse-next; expect where 0 {at('VALUE')}; "
            f"expect print state.totals = [2]; verify; ranks; present; {FINISH}",
            *NO_RERUN, *job(toolchain("python315") / "bin/python", PROGRAMS / "plain.py"))
        self.assertIn(f"[0] reduce {at('REDUCE')}\n[0] solve {at('CALL')}\n[0] <module> {at('SOLVE')}\n", output)
        self.assertRegex(output, f"begin +MPI_Allreduce.* {at('REDUCE')}")
        self.assertEqual(self.results(output), 2 * ["[2, 4, 6, 8]"])
        self.assertNotIn("differ", output)


if __name__ == "__main__":
    unittest.main()
