"""The past has the values and places of the live run, or a mark."""
import re
import unittest

from replay_case import SOURCES, ReplayCase, job, printed

TO_PAST = "break MPI_Finalize; run; wait; print seen[2]; rollback; rollback; print seen[2]"


class Tests(ReplayCase):
    def test_race_is_marked(self):
        self.build("racing_sum.c", "-fopenmp")
        output = self.script(TO_PAST + "; echo DONE", *job("./app", ranks=1))
        self.assertRegex(output.split("DONE")[0], "The past may not be exact: rank 0 .*(`?hits|seen)")

    def test_each_answer_after_a_race_is_marked(self):
        self.assert_each_answer_is_marked("racing_sum.c")

    def test_each_answer_after_a_race_that_ends_alike_is_marked(self):
        self.assert_each_answer_is_marked("staggered_sum.c")

    def assert_each_answer_is_marked(self, source):
        self.build(source, "-fopenmp")
        later = f"print hits; rollback; print hits; values hits at {self.at('MPI_Barrier')}; display hits; forward"
        output = self.script(f"{TO_PAST}; {later}", *job("./app", ranks=1))
        answers = [one for one in output.split("> rollback", 1)[1].split("\n> ") if re.search("= |visit", one)]
        self.assertEqual(["may not be exact" in one or "data race" in one for one in answers], [True] * 6, output)

    def test_threads_without_a_race_have_no_mark(self):
        self.build("racing_sum.c", "-fopenmp", "-DORDERED")
        output = self.script(TO_PAST, *job("./app", ranks=1))
        self.assertEqual(printed(output, "seen[2]"), ["12000000"] * 2, output)
        self.assertNotIn("warning", output.lower())

    def test_threads_that_cannot_be_verified_are_marked(self):
        self.build("racing_sum.c", "-fopenmp", "-DORDERED")
        output = self.script(TO_PAST, "--data=domino", *job("./app", ranks=1))
        self.assertEqual(output.count("was recomputed with threads and is not verified"), 1, output)

    def test_redo_returns_to_a_pause_in_the_past(self):
        """The replay spends nearly all its time in the wrapper of usleep."""
        self.build("long_steps.c")
        look = "where; print step"
        output = self.script(f"break {self.at('MPI_Finalize')}; run; wait; delete; point 0 call 5 before; go alone; "
                             f"continue; sleep 0.3; pause; {look}; undo; redo; {look}", *job("./app", ranks=1))
        before, after = re.findall(r"^\[0\] (\S+ \w+)\n> print step\n\[0\] step = (\d+)", output, re.M)
        self.assertEqual(after, before, output)

    def test_gdb_attaches_while_a_helper_gets_a_signal(self):
        self.build("restless_helpers.c", "-pthread")
        moves = "".join(f"; rollback; expect print step = {step}" for step in range(19, 7, -1))
        self.script(self.to_last() + moves, "--rewind", "checkpoint", *job("./app", ranks=1))

    def test_cancelled_values_are_not_saved(self):
        self.build("one_long_loop.c")
        output = self.script(f"catch MPI_Finalize; run; wait; -values sum at {self.at('MPI_Barrier')} within 0.05; "
                             "cancel; save-values rows.csv", *job("./app", ranks=1), code=1)
        self.assertIn("there are no values to save, because the search has not reached the end on rank 0", output)
        self.assertFalse((self.folder / "rows.csv").exists())

    def test_python_array_is_allocated_at_its_line(self):
        self.source = SOURCES / "bins.py"
        output = self.script(f"{self.to_last()}; writes bins[1]", *job(self.python(), self.source, ranks=1))
        self.assertIn(f"since its allocation at {self.at('ALLOCATE')}", output)


if __name__ == "__main__":
    unittest.main()
