"""Assignments to Python variables."""
import unittest

from python_case import PythonCase, with_lines


class Tests(PythonCase):
    def test_assignments(self) -> None:
        self.dialogue("""
            > break @<mix them>
            > break @<in the setter>
            > break @<print the mixture>
            > run
            > wait
            > print factor = factor * 2 rank 1
            [1] factor = factor * 2 = 6
            > set var shared, offset = 20, 10 rank 1
            > set var cells[1:] += [factor for _ in "ab"] rank 1
            > set var valve.percent = 70 rank 1
            > -print cells[0], cells[9] = 1, 1 rank 0
            ! IndexError: index 9 is out of bounds for axis 0 with size 3
            > -print factr = 1 rank 0
            ! NameError: mix has no variable 'factr'
            > -print factor = MPI.COMM_WORLD.allreduce(1) rank 0
            ! An expression cannot call MPI, except for a communicator's rank and size.
            > up
            ...
            > set var label = "new" rank 0
            > continue
            > wait
            > undo
            > down
            ...
            > print factor, shared rank 1
            [1] factor, shared = (6, 20)
            > -print factor = 0 rank 1
            ! Python variables can be assigned only in the live job. `present` returns to it.
            > present
            > reverse-next
            > print result rank 1
            [1] result = [6, 20, 10, 12.0, 7, True]
            > present
            > continue
            > wait exited
            > output
            [0] new [3, 2, 1, 0.0, 0, True]
            [1] old [6, 20, 10, 12.0, 7, True]
            """, "edited.py")

    def test_inside_mpi(self) -> None:
        output = self.script("catch MPI_Barrier; run; wait; -set var label = 1; expect print label rank 0 = 'old'",
                             *self.job("edited.py", 1))
        self.assertIn("can be assigned only where its thread has stopped at a line", output)

    def test_re_execution_warns(self) -> None:
        output = self.script(with_lines("break @<mix them>; run; wait; set var factor = 8; next; next; undo; "
                                        "expect print factor rank 0 = 3"),
                             "--rewind", "rerun", *self.job("edited.py", 1))
        self.assertIn(with_lines("The assignment `factor = 8` on rank 0 at @<mix them> was dropped"), output)

    def test_waiting_thread(self) -> None:
        output = self.script(with_lines("break @<mix them>; run; wait; -set var factor = 8; continue; wait exited; "
                                        "output"), *self.job("edited.py spin", 1))
        self.assertIn("Another thread waits for the interpreter", output)
        self.assertIn("[0] old [3, 2, 1, 0.0, 0, True]", output)


if __name__ == "__main__":
    unittest.main()
