"""Steps in and over the user's own functions, where the compiler has inlined them."""
import unittest

from reverse_case import ReverseCase, answers, at


def line(marker: str) -> str:
    return at(marker, "stages.c")


class Tests(ReverseCase):
    def walk(self, start: str, *moves: tuple[str, str, str]) -> str:
        """Each move has its verbs, and the marker and the function at which it ends."""
        output = self.debug(f"tbreak {line(start)}; run; wait; " + "".join(f"{move[0]}; where; " for move in moves)
                            + "continue; wait exited; output", "stages_O2")
        self.assertEqual(answers(output, "where"), [f"[0] {line(marker)} {name}\n" for _, marker, name in moves])
        self.assertIn(f"{2 ** 9 + 2} calls", output)
        return output

    def test_next(self) -> None:
        self.walk("BEGIN", *(("next", marker, "advance") for marker in ("FIRST", "EXCHANGE", "SECOND", "LAST")),
                  ("next", "AFTER", "main"))

    def test_into_and_out(self) -> None:
        self.walk("BEGIN", ("next; s", "COUNT", "smooth"), ("finish", "EXCHANGE", "advance"),
                  ("undo", "COUNT", "smooth"), ("redo", "EXCHANGE", "advance"),
                  (f"until {line('LAST')}", "LAST", "advance"), ("finish", "AFTER", "main"))

    def test_back_after_entering(self) -> None:
        self.walk("BEGIN", ("next; s; next; reverse-next", "COUNT", "smooth"))

    def test_breakpoint_and_the_present(self) -> None:
        """The last step begins in the past, and the live process completes it."""
        self.walk("BEGIN", (f"tbreak {line('MEET')}; next 3", "MEET", "exchange"), ("undo", "EXCHANGE", "advance"),
                  ("delete; next", "SECOND", "advance"))

    def test_recursion(self) -> None:
        """The inner calls hit the step's breakpoints so often that gdb's own step takes over."""
        output = self.walk("LEFT", ("next; stack", "RIGHT", "descend"))
        self.assertEqual(answers(output, "stack")[0].count("descend"), 1)

    def test_other_thread(self) -> None:
        """The step waits at a barrier while the other thread runs a long loop in the same function."""
        self.environment["OMP_WAIT_POLICY"] = "passive"
        self.walk("WAIT", ("next", "MET", "share._omp_fn.0"))


if __name__ == "__main__":
    unittest.main()
