"""An expression is judged by the rules of its frame's language."""
import unittest

from reverse_case import ReverseCase, answers, at


class Tests(ReverseCase):
    def test_fortran_comparison(self) -> None:
        """After an assignment, the searches would be refused."""
        look = "print n /= 0; print n /= 3; gdb 0 output n /= 2"
        output = self.debug(f"break walk.f90:10; run; wait; {look}; continue; wait; {look}; "
                            f"reverse-continue; {look}; reverse-next", "walk_f90", ranks=2)
        seen = [answer.splitlines()[0] for answer in answers(output, "print")]
        self.assertEqual(seen, ["[0] n /= 0 = .TRUE.", "[0] n /= 3 = .TRUE.", "[0] n /= 0 = .TRUE.",
                                "[0] n /= 3 = .FALSE.", "[0] n /= 0 = .TRUE.", "[0] n /= 3 = .TRUE."])
        self.assertEqual([".TRUE." in answer for answer in answers(output, "gdb")], [False, True, False])

    def test_fortran_assignment(self) -> None:
        output = self.debug(f"break {at('SECTION', 'walk.f90')}; run; wait; reverse-next; print total = 7; "
                            "-reverse-next", "walk_f90", ranks=2, exact=False)
        self.assertIn("a variable has been assigned to", output)

    def test_only_print_assigns(self) -> None:
        output = self.debug(f"break {at('SECTION', 'walk.f90')}; run; wait; -array field(turn = 2, :); "
                            "-watch field(turn = 3, 1); -origin field(turn = 2, 1); print turn", "walk_f90",
                            ranks=2, exact=False)
        for text in ("field(turn = 2, :)", "field(turn = 3, 1)", "field(turn = 2, 1)"):
            self.assertIn(f"{text} would change the program", output)
        self.assertEqual(answers(output, "print"), ["[0] turn = 1\n[1] turn = 1\n"])


if __name__ == "__main__":
    unittest.main()
