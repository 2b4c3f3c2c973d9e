"""Going back without re-execution."""
import re
import unittest

from checkpoint_case import (FINISH, MEANWHILE, NO_RERUN, PYTHON_RING, RING, TO_END, Case, before_send, go_to, job,
                             line, values)

OFTEN = (*NO_RERUN, "--checkpoint-interval", "30events")


class Tests(Case):
    def back_and_finish(self, *arguments: object) -> None:
        output = self.script(f"{TO_END}; print sums[12]; {go_to(12)}; print sum; present; print sum; undo; "
                             f"expect print step rank 0 = 12; {FINISH}", *arguments)
        self.expect_true_past(output, "sums[12]")
        self.assertEqual(output.count(f"rank 0 sum {values(output, 'sum')[1]}\n"), 1, output)
        self.expect_steps_written_once(20)

    def test_openmp(self) -> None:
        self.environment["OMP_NUM_THREADS"] = "3"
        self.back_and_finish(*OFTEN, *job(RING, 20, 100))

    def test_large_messages(self) -> None:
        self.back_and_finish(*NO_RERUN, *job(RING, 20, 700_000))

    def test_wrapper_script(self) -> None:
        self.back_and_finish(*OFTEN, *job("sh", "-c", f"{RING} 20 10; true"))

    def test_fortran(self) -> None:
        output = self.script(f"break {line('LATE', 'ring.f90')}; run; wait; print sums(12); {go_to(12)}; print sum; "
                             f"{go_to(1)}; {FINISH}", *OFTEN, *job(f"{RING}_f08"))
        self.expect_true_past(output, "sums(12)")

    def test_python(self) -> None:
        output = self.script("break MPI_Barrier; run; wait; rollback; rollback; point 0 40 before; stopline past; go; "
                             f"expect checkpoints 0 contains in the past; {FINISH}", *NO_RERUN,
                             *job(self.python(), PYTHON_RING))
        self.assertEqual(output.count("rank 0 sum"), 1, output)

    def test_pause_in_loop(self) -> None:
        output = self.script(f"break oddity; run; wait; delete all; continue; {MEANWHILE}; pause; print spins; "
                             f"continue; {MEANWHILE}; pause; print spins; undo; print spins; redo; print spins",
                             *NO_RERUN, *job(RING, 20, 1, "spin"), meanwhile=self.let_rank_0_compute)
        first, second, undone, redone = values(output, "spins")
        self.assertNotEqual(first, second)
        self.assertEqual((undone, redone), (first, second), output)

    def test_step_and_break(self) -> None:
        """The live job waits in step 10. The second breakpoint lies beyond it."""
        self.script(f"break {line('STEP')} if step == 10; run; wait; delete all; {go_to(3)}; step; step; undo; undo; "
                    f"expect where 0 {line('SEND')}; break {line('STEP')} if step % 7 == 0; continue; wait; "
                    "expect print step = 7; expect checkpoints 0 contains in the past; continue; wait; "
                    "expect print step = 14; expect not checkpoints contains in the past; undo; "
                    f"expect print step = 7; {FINISH}", *NO_RERUN, *job(RING, 20, 10))
        self.expect_steps_written_once(20)

    def test_one_rank(self) -> None:
        self.script(f"{TO_END}; {before_send(4, 1)}; go alone; expect print step rank 1 = 4; "
                    f"expect print step rank 0 = 20; expect checkpoints 0 contains in the present; {FINISH}",
                    *NO_RERUN, *job(RING, 20, 10))

    def test_crash(self) -> None:
        self.script(f"run; wait stopped 1; pause; {go_to(2)}; continue; wait stopped 1; expect where 1 {line('CRASH')}",
                    *NO_RERUN, *job(RING, 20, 10, "crash"))

    def test_shadow(self) -> None:
        output = self.script(f'{TO_END}; checkpoints 0; expect checkpoints 0 contains 302 452 528 within 60; '
                             "checkpoints 0", *NO_RERUN, "--checkpoint-interval", "1000000events",
                             *job(RING, 100, 200_000))
        before, after = map(int, re.findall(r"(\d+); memory", output))
        self.assertEqual(before, 2)
        self.assertGreater(after, 500)

    def test_many_ranks(self) -> None:
        """In a large job, a rank in the past gets its gdb only when somebody needs it."""
        gdbs = []
        go = f"focus all; {before_send(12, 7)}; stopline past; go"
        output = self.script(
            f"{TO_END}; print sums[12] rank 7; {go}; expect checkpoints 5 contains in the past; "
            f"expect where 7 {line('SEND')}; {MEANWHILE}; print sum rank 7; {MEANWHILE}; "
            f"undo; break {line('STEP')} if step == 1; redo; focus 7; reverse-continue; expect print step rank 7 = 1; "
            f"{go}; focus 5; step; focus all; continue; wait; expect print step = 20; "
            f"{go}; continue; pause; {FINISH}", *NO_RERUN, *job(RING, 20, 10, ranks=10),
            meanwhile=lambda: gdbs.append(list(self.processes().values()).count("gdb")))
        live, past = re.findall(r"^\[7\] sum.* = (\d+)", output, re.M)[:2]
        self.assertEqual(past, live)
        self.assertIn(gdbs, ([10, 11], [11, 12]), "only the shown rank may be prepared")
        self.expect_steps_written_once(20)

    def test_many_ranks_between_calls(self) -> None:
        """Undo also leaves the ranks of a large job without gdbs."""
        gdbs = []
        self.script(
            f"break {line('STEP')} if step == 4; run; wait; delete all; break {line('LATE')}; continue; wait; undo; "
            f"expect where 6 {line('STEP')}; {MEANWHILE}; reverse-next; reverse-next; "
            "expect print step rank 3 = 3; undo; undo; expect print step rank 4 = 4; focus 5; step; "
            f"expect where 5 ring.c:{int(line('STEP').split(':')[1]) + 1}; undo; expect where 5 {line('STEP')}; "
            f"focus all; continue; wait; expect print step = 20; {FINISH}", *NO_RERUN, *job(RING, 20, 10, ranks=10),
            meanwhile=lambda: gdbs.append(list(self.processes().values()).count("gdb")))
        self.assertIn(gdbs, ([10], [11]), "only the shown rank may be prepared")
        self.expect_steps_written_once(20)

    def test_domino(self) -> None:
        output = self.script(f"{TO_END}; print sums[33]; domino; domino 0 203; {before_send(33)}; go alone; print sum; "
                             f"{go_to(17)}; {FINISH}", *OFTEN, "--data=domino", *job(RING, 40, 2000, ranks=3))
        self.expect_true_past(output, "sums[33]")
        self.assertLess(int(re.findall(r"kept (\d+) of 120 messages", output)[0]), 40)
        self.assertRegex(output, r"rank 2 events \d+-\d+")

    def test_domino_with_padding(self) -> None:
        total = sum(step + 3 for step in range(98))
        visit = f"point 1 395 before; go alone; expect print step rank 1 = 98; expect print total rank 1 = {total}"
        output = self.script(f"break {line('LATE', 'padded.c')}; run; wait; domino; {visit}; present; {visit}",
                             *NO_RERUN, "--checkpoint-interval", "100events", "--data=domino",
                             *job(RING.with_name("padded")))
        self.assertLess(int(re.findall(r"kept (\d+) of 150 messages", output)[0]), 20)
        self.assertIn("receives other data in MPI_Recv than it did live", output)


if __name__ == "__main__":
    unittest.main()
