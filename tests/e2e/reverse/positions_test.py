"""Undo returns to the thread and the visit of a stop, and reports an arrival elsewhere."""
import unittest

from reverse_case import ReverseCase, answers, at
from checkpoint_case import values


def line(marker: str) -> str:
    return at(marker, "positions.c")


# A re-execution drops an assignment at a watchpoint, and so takes another way.
CHOOSE = f"break {line('START')}; run; wait; watch ready; continue; wait; print choice = 1; delete all"


class Tests(ReverseCase):
    def rewind(self, mode: str, verbs: str, command: str, code: int = 0) -> str:
        return self.script(verbs, "--rewind", mode, *self.command(command, 1), code=code)

    def expect_quiet_undos(self, output: str) -> None:
        self.assertEqual(set(answers(output, "undo")), {""}, output)

    def second_thread(self, mode: str) -> None:
        output = self.rewind(mode, f"""break {line('SECOND')}; run; wait; break {line('COUNT')}
            continue; wait; continue; wait; next; wait; continue; wait
            undo; print self; print total; undo; expect where 0 contains {line('COUNT')}
            print self; print total; expect print round = 1""", "positions_c threads")
        self.assertEqual(values(output, "self"), ["2", "2"])
        self.assertEqual(values(output, "total"), ["7", "5"])
        self.expect_quiet_undos(output)

    def test_second_thread(self) -> None:
        self.second_thread("checkpoint")

    def test_second_thread_by_re_execution(self) -> None:
        self.second_thread("rerun")

    def parallel_loop(self, mode: str) -> None:
        """The threads hit the breakpoint in another order each time."""
        output = self.rewind(mode, f"break {line('ITERATION')}; run; wait; " + "print i; continue; wait; " * 6 +
                             "undo; print i; " * 6, "positions_c parallel")
        seen = values(output, "i")
        self.assertEqual(len(seen), 12, output)
        self.assertEqual(seen[6:], seen[5::-1], output)
        self.expect_quiet_undos(output)

    def test_parallel_loop(self) -> None:
        self.parallel_loop("checkpoint")

    def test_parallel_loop_by_re_execution(self) -> None:
        self.parallel_loop("rerun")

    def inlined_calls(self, mode: str) -> None:
        output = self.rewind(mode, f"break {line('BEFORE')}; run; wait; continue; wait; delete all; " +
                             "next; wait; print total; " * 2 + "next; wait; " + "undo; print total; " * 2,
                             "positions_O2 inlined")
        self.assertEqual(values(output, "total"), ["11", "13", "13", "11"], output)
        self.expect_quiet_undos(output)

    def test_inlined_calls(self) -> None:
        self.inlined_calls("checkpoint")

    def test_inlined_calls_by_re_execution(self) -> None:
        self.inlined_calls("rerun")

    def test_crash_elsewhere(self) -> None:
        output = self.rewind("rerun", f"{CHOOSE}; continue; wait; expect where 0 contains {line('CHOSEN')}; "
                             "rollback; undo", "positions_c crash", code=1)
        self.assertIn(f"rank 0 stopped at {line('USUAL')} instead of line {line('CHOSEN').split(':')[1]}", output)

    def test_other_thread(self) -> None:
        output = self.rewind("rerun", f"{CHOOSE}; break {line('COUNT')}; continue; wait; print self; "
                             "continue; wait; undo; print self; expect print round = 0", "positions_c choice")
        self.assertEqual(values(output, "self"), ["2", "1"])
        self.assertIn("rank 0: another thread has come to the old place\n", output)


if __name__ == "__main__":
    unittest.main()
