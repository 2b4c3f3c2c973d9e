"""A past process has the signal handlers, helper threads, callbacks and heap of the live rank."""
import unittest
from pathlib import Path

from outside_case import FROM_MIDDLE, FROM_START, NO_RERUN, OutsideCase, job, values


class Tests(OutsideCase):
    def searchable(self, kind, options=FROM_START):
        self.build("process.c")
        output = self.expect_exact_past(kind, options=options,
                                        then="checkpoints 0; focus 0; reverse-next; origin digest rank 0")
        self.assertIn(f"{self.line('SEE')}  {values(output, 'digest')[0]}  assigned", output)
        return output

    def test_signals(self):
        self.searchable("signals")

    def test_signals_set_before_the_checkpoint(self):
        self.searchable("signals", FROM_MIDDLE)

    def test_signal_from_outside(self):
        self.build("process.c")
        output = self.script(f"{self.to_end()}; print digest rank 0; rollback; print digest rank 0; "
                             "expect compared contains first; point 0 9 before; stopline past; go; "
                             "expect print digest rank 0 = 0; expect compared contains first; "
                             "point 0 11 before; go alone; ranks", *NO_RERUN, *FROM_START, *job("./program", "child"))
        self.assertEqual(values(output, "digest"), ["17", "17"])
        self.assertIn("since event 10: it lacks signal 17, which the live run handled", output)

    def test_handlers_of_fortran_in_a_rank_alone(self):
        self.build("units.f90")
        self.record()
        self.script(f"break {self.line('ADD')} if step == 3; replay; wait stopped 1; delete all; focus 1; next; rn; "
                    f"expect where 1 {self.line('ADD')}; expect print digest = 30", "open", "run.stopline", "--rank", 1)

    def test_helpers(self):
        self.assertRegex(self.searchable("helpers", FROM_MIDDLE), r"checkpoints.*\b12\b")

    def test_helpers_started_in_the_past(self):
        self.searchable("helpers")

    def test_finalize_in_an_exit_handler(self):
        self.build("late_finalize.c")
        output = self.script("run; wait exited; rollback; verify all", *NO_RERUN, *job("./program", "call"))
        self.assertNotIn("without MPI_Finalize", output)
        self.assertIn("[0] is verified between event 0 and the exit", output)
        output = self.script("run; wait; ranks; rollback; expect print forgets = 1", *NO_RERUN,
                             *job("./program", "forget", ranks=1))
        self.assertIn("[0] stopped before the job ends (exits with code 0 without MPI_Finalize)", output)

    def test_callbacks(self):
        self.searchable("callbacks")

    def test_callbacks_alone(self):
        self.build("process.c")
        self.expect_same_alone(self.record("callbacks"))

    def test_pid_alone(self):
        self.build("process.c")
        self.expect_same_alone(self.record("pid"))

    def test_heap(self):
        self.build("process.c")
        output = self.expect_exact_past("heap", then="expect print second[0] rank 0 = 7; origin second[0] rank 0")
        self.assertIn(f"{self.line('OVERRUN')}  7  assigned", output)

    def test_optimised(self):
        self.build("process.c", "-O2")
        for kind in ("signals", "helpers", "callbacks", "heap"):
            self.expect_exact_past(kind)

    def test_libomp(self):
        self.environment.update(OMPI_CC="clang", MPICH_CC="clang", KMP_BLOCKTIME="0")
        self.searchable("openmp")
        self.searchable("openmp", FROM_MIDDLE)
        output = self.script(f"{self.to_end()}; print (int)getpid(); rollback; kill", "--verbose", *NO_RERUN,
                             *job("./program", "openmp"))
        pid = int(values(output, "(int)getpid()")[0])
        self.tearDown()
        self.assertEqual(list(Path("/dev/shm").glob(f"__KMP_REGISTERED_LIB_{pid}_*")), [])


if __name__ == "__main__":
    unittest.main()
