"""A rank has both the control block for Python and the table of its windows."""
import unittest

from python_case import PythonCase, with_lines


class Tests(PythonCase):
    def test_origin_through_a_put(self) -> None:
        output = self.script(with_lines("break @<show cells>; run; wait; origin cells[2] rank 0; "
                                        "expect where 1 @<fill outgoing>"),
                             "--rewind", "checkpoint", *self.job("put.py"))
        self.assertIn(with_lines("[1] @<put>  8.5  sent by MPI_Put"), output)


if __name__ == "__main__":
    unittest.main()
