"""Undo returns to a Python line that was reached by a step in the past."""
import unittest

from python_case import PythonCase

STEP_IN_THE_PAST = """
    > break @<add twice>
    > run
    > wait
    > rn
    > where 0
    [0] @<add once> add_two
    > c
    > wait
    > n
    > wait
    > rn
    > where 0
    [0] @<add twice> add_two
    """
UNDO = """
    > undo
    > where 0
    [0] @<return the sum> add_two
    > print k, once, twice
    [0] k, once, twice = (1, 2, 3)
    """


class Tests(PythonCase):
    def test_from_checkpoints(self) -> None:
        self.dialogue(STEP_IN_THE_PAST + UNDO + """
            > redo
            > where 0
            [0] @<add twice> add_two
            > print once
            [0] once = 2
            """, "short_function.py", ranks=1)

    def test_by_re_execution(self) -> None:
        undo = UNDO.replace("> undo", "> undo\nwarning: If the program starts commands or contacts a server, a "
                                      "re-execution really does so, and such commands can change your files.")
        self.dialogue(STEP_IN_THE_PAST + "> kill\n...\n" + undo, "short_function.py", rewind="auto", ranks=1)


if __name__ == "__main__":
    unittest.main()
