"""Moves, questions and `explain` in an opened long history."""
import os
import re
import signal
import subprocess
import unittest

from ledger_case import MEANWHILE, PROGRAMS, REPLAYING, LedgerCase, event_of, go_to, job, line, stands, sum_before

QUESTION = "`extract` starts that replay, and goes on"


class Tests(LedgerCase):
    def test_move_and_undo(self):
        self.record_ledger(70)
        output = self.debug(f"{go_to(10)}; {stands(10, 0)}; {stands(10, 1)}; {go_to(60)}; {stands(60, 1)}; "
                            f"undo; {stands(10, 1)}")
        self.assertLessEqual(output.count(REPLAYING), 2)
        self.assertNotIn(REPLAYING, output.split("> undo")[1])

    def test_slider_keeps_the_line_without_a_wider_replay(self):
        self.record_ledger(200)
        output = self.debug(f"{go_to(150)}; focus 0; next; expect where 0 {line('SUM')}; echo ARRIVED; "
                            f"goto-time-step 149 same-line; expect where 0 {line('SUM')}; "
                            "expect print step rank 0 = 149")
        self.assertNotIn(REPLAYING + " 1,", output.split("ARRIVED")[-1])

    def test_further_rank_and_nearby_moment_need_no_replay(self):
        self.record_ledger(100, ranks=10)
        output = self.debug(f"{go_to(50)}; echo ARRIVED; {stands(50, 9, 10)}; show 5; {stands(50, 5, 10)}; "
                            f"{go_to(51)}; {stands(51, 9, 10)}; {stands(51, 3, 10)}")
        self.assertEqual(output.split("ARRIVED")[0].count(REPLAYING), 1)
        self.assertNotIn(REPLAYING, output.split("ARRIVED")[-1])

    def test_one_undo_takes_a_search_back(self):
        self.record_ledger(150)
        output = self.debug(f"{go_to(140)}; when allmax(step) > 20; expect print step rank 1 = 21; "
                            f"undo; {stands(140, 0)}; redo; expect print step rank 0 = 21")
        self.assertIn("first holds at the end of time step 20", output)

    def test_verify_compares_with_the_next_set(self):
        self.record_ledger(150)
        output = self.debug(f"{go_to(40)}; verify; {stands(40, 0)}; goto-time-step 45")
        self.assertEqual(re.findall(r"(?m)^\[(\d)\] is verified between", output), ["0", "1"], output)
        self.assertRegex(output, r"(?m)^\[0\] in time step 45$")

    def test_final_loop_is_not_the_time_loop(self):
        """The last interval has only the loop that follows the time steps."""
        self.environment["LEDGER_OUTPUT"] = "1"
        self.record_ledger(150)
        output = self.debug(f"goto-time-step 30; {stands(30, 0)}")
        self.assertEqual(output.count(REPLAYING), 1, output)
        self.debug(f"print step; goto-time-step 149; {stands(149, 1)}")

    def test_counter_that_starts_again_numbers_no_steps(self):
        """The last interval lies within one block, where `stp` looks like a counter."""
        self.record("--checkpoint-interval", "200ms", *job(PROGRAMS / "blocks"))
        output = self.debug("goto-time-step 47; expect print done rank 0 = 470; goto-time-step 159; "
                            "expect print done rank 1 = 1590; time-steps")
        self.assertIn("160 steps of the loop at blocks.c:11 in main: its passes 1 to 160", output)
        self.assertIn("8 steps of the loop at blocks.c:10 in main: `blk` from 1 to 8", output)

    def test_signal_leaves_no_span(self):
        self.record_ledger(70)

        def terminate() -> None:
            self.assertNotEqual(list(self.cache.iterdir()), [])
            os.kill(next(pid for pid, name in self.processes().items() if name == "stopline"), signal.SIGTERM)

        self.script(f"{go_to(10)}; {MEANWHILE}; shell sleep 60", "open", "--log-directory", self.cache,
                    "run.stopline", code=128 + signal.SIGTERM, meanwhile=terminate)
        self.assertEqual(list(self.cache.iterdir()), [])

    def test_bookmark_outlasts_its_span_in_the_cache(self):
        self.record_ledger(150)
        output = self.debug(f"{go_to(20)}; focus 0; break {line('SUM')}; continue; wait; delete all; focus all; "
                            f"bookmark early; {go_to(140)}; {stands(140, 0)}; goto-bookmark early; "
                            f"expect where 0 {line('SUM')}; {stands(20, 0)}; undo; {stands(140, 1)}; "
                            "present; expect print step rank 1 = 150", "--log-size", "1M")
        self.assertIn(REPLAYING, output.split("> goto-bookmark")[1].split("> undo")[0])

    def test_time_steps_of_the_whole_run(self):
        self.record_ledger(150)
        output = self.debug(f"goto-time-step 12; {stands(12, 0)}; {stands(12, 1)}; goto-time-step 130; "
                            f"{stands(130, 1)}; undo; {stands(12, 1)}; -goto-time-step 150; {stands(12, 0)}; "
                            f"extract step 80; {stands(80, 0)}; writes sum steps 33 rank 1")
        self.assertIn("the last time step of rank 0 is 149", output)
        self.assertIn(f"{sum_before(34, 1, 2)} at {line('SUM')}, time step 33", output)

    def test_questions_about_a_short_run_cover_all_of_it(self):
        self.record_ledger(100)
        output = self.debug(f"{go_to(90)}; writes early; values step at {line('EARLY')} rank 1; {stands(90, 0)}")
        self.assertIn(f"3021 at {line('EARLY')}, time step 7", output)
        self.assertNotIn("is not replayed", output)

    def test_reverse_execution_crosses_the_sets(self):
        self.record_ledger(150, 140, code=None)
        self.debug(f"focus 1; reverse-step; expect where 1 {line('ABORT')}; break {line('EARLY')}; reverse-continue; "
                   f"expect where 1 {line('EARLY')}; {stands(7, 1)}; undo; undo; expect state 1 stopped by signal; "
                   "expect print step = 140")

    def test_steps_cross_the_start_and_the_end_of_a_span(self):
        """The part ends after a call, so the first rollback stays in its step."""
        self.record_ledger(150)
        self.extract("--at", "set:3", "--last", "50ms", "--save", "0")
        step = int(re.findall(r"step = (\d+)", self.debug("print step rank 0", file="part.stopline"))[0])
        self.debug(f"focus 0; break {line('MINE')} if step == {step + 40}; continue; wait; {stands(step + 40, 0)}; "
                   f"delete all; undo; expect print step = {step}; "
                   + "rollback; " * 13 + f"expect print step = {step - 12}", file="part.stopline")

    def test_chain_keeps_its_start(self):
        self.record_ledger(150)
        self.extract("--at", "set:4", "--last", "100ms", "--save", "0")
        output = self.debug("print step rank 0; print got rank 0; origin got rank 0; extract; visit 2; "
                            "print step rank 0; undo; undo; print step rank 0; "
                            "origin early rank 0; extract; expect print step rank 0 = 7; undo; print step rank 0",
                            file="part.stopline")
        start, received, *back = map(int, re.findall(r"^\[0\] step = (\d+)", output, re.M)[:4])
        got = int(re.findall(r"got = (\d+)", output)[0])
        self.assertEqual(received, got - 2000)
        self.assertEqual([step for step in back if step != 7], [start] * len([step for step in back if step != 7]))
        self.assertEqual(int(re.findall(r"^\[0\] step = (\d+)", output, re.M)[-1]), start)
        self.assertRegex(output, rf"2\. \[0\] \S+  {got}  received by MPI_Sendrecv\n3\. \[1\] \S+  {got}  sent by "
                                 rf"MPI_Sendrecv\n4\. \[1\] {line('MINE')}  {got}  assigned to mine")
        self.assertIn(f"[0] {line('EARLY')}  3021  assigned to early", output)

    def test_long_wait_needs_consent(self):
        self.record_ledger(100)
        self.environment["STOPLINE_HISTORY_PATIENCE"] = "0"
        output = self.debug(f"point 0 {event_of(20)} before; -go nearest; echo REFUSED; extract; {stands(20, 1)}; "
                            f"origin early; extract; chain")
        self.assertIn(QUESTION, output.split("REFUSED")[0])
        self.assertNotIn(REPLAYING, output.split("REFUSED")[0])
        self.assertIn(f"[0] {line('EARLY')}  3021  assigned to early", output.split("> chain")[1])
        self.assertNotIn(QUESTION, self.debug(f"{go_to(20)}; {stands(20, 1)}", "--yes"))

    def launcher(self) -> str:
        """It notes its arguments, and then starts the real one."""
        path = self.gates / "site-launcher"
        path.write_text(f'#!/bin/sh\necho "$1 $2" >> {self.gates}/launched\nexec {job()[0]} "$@"\n')
        path.chmod(0o700)
        return str(path)

    def test_launcher_of_a_script(self):
        self.record_ledger(100, ranks=3)
        self.environment["STOPLINE_HISTORY_PATIENCE"] = "0"
        self.debug(f"{go_to(50)}; {stands(50, 2, 3)}", "--launcher", self.launcher(), "--launcher-args", "-n 2")
        self.assertEqual((self.gates / "launched").read_text(), "-n 2\n")

    def test_served_run_asks_before_a_launcher(self):
        self.record_ledger(100)
        self.environment["STOPLINE_HISTORY_PATIENCE"] = "0"
        self.serve("--launcher", self.launcher(), "run.stopline")
        self.assertIn("the launcher would be", self.stopline("do", "print step rank 1", code=1))
        self.assertFalse((self.gates / "launched").exists())
        self.assertIn("step = 100", self.stopline("do", "--yes", "print step rank 1"))
        self.assertEqual((self.gates / "launched").read_text(), "-n 1\n")
        self.stopline("do", "quit")

    def test_cancel_leaves_the_ranks(self):
        self.record("--checkpoint-interval", "1h", *job(PROGRAMS / "ledger", 60))
        self.environment["STOPLINE_HISTORY_PATIENCE"] = "0"
        queue = self.gates / "queue"
        queue.write_text(f"#!/bin/sh\ntouch {self.gates}/queued\nexec sleep 600\n")
        queue.chmod(0o700)
        self.serve("--launcher", queue, "run.stopline")
        self.stopline("do", f"point 0 {event_of(55)} before")
        self.assertIn("you can work on meanwhile", self.stopline("do", "--yes", "go nearest", code=1))
        self.assertIn("sleep", self.processes().values())
        self.assertIn("MPI_Sendrecv", self.stopline("do", "events 0"))
        self.stopline("do", "--wait", "1", "extract", code=3)
        self.stopline("do", "cancel")
        self.wait_until(lambda: "sleep" not in self.processes().values() and not list(self.folder.glob("*.span-*")))
        self.assertIn("nothing to undo", self.stopline("do", "undo", code=1))
        self.stopline("do", "quit")

    def serve(self, *arguments: object) -> str:
        self.environment["STOPLINE_RUNS"] = str(self.gates / "runs")
        self.addCleanup(self.end_processes)
        return self.stopline("serve", *arguments)

    def test_explain_uses_the_history(self):
        self.record(*job(PROGRAMS / "gain"), code=None)
        cause = r"(?s)Lead: .* on rank 1 grows from step 10 on, by a factor of about 2 .*\| level \*= gain;"
        self.assertRegex(self.debug("explain"), cause)
        self.assertRegex(self.stopline("explain", "run.stopline", code=1), cause)

    def test_explain_finds_an_early_blow_up(self):
        """The growth lasts longer than the time that `explain` searches without a hint."""
        self.record("--checkpoint-interval", "3s", *job(PROGRAMS / "slow_growth"), code=None)
        self.assertRegex(self.stopline("explain", "--yes", "run.stopline", code=1),
                         r"`u\[7\]` on rank 1 grows.* from step 100 on")

    def test_explain_of_a_good_run_starts_no_job(self):
        self.record_ledger(40)
        self.assertNotIn("re-executed", self.stopline("explain", "run.stopline"))

    def test_explain_in_an_early_part(self):
        self.record("--checkpoint-interval", "300ms", *job(PROGRAMS / "late_abort"), code=None)
        self.extract("--at", "set:2", "--last", "200ms", "--save", "all")
        output = self.debug("wait; explain", file="part.stopline")
        self.assertIn("The failure lies after this part", output)
        self.assertNotRegex(output, "has stopped here|led to the failure|Lead")

    def test_replaced_file_needs_no_consent(self):
        subprocess.run(list(map(str, job(PROGRAMS / "replaces_file"))), cwd=self.folder, env=self.environment,
                       capture_output=True, timeout=120)
        self.record(*job(PROGRAMS / "replaces_file"), code=None)
        self.extract()
        for file in ("part.stopline", "run.stopline"):
            output = self.serve(file)
            for verb in ("origin total rank 0", "extract", "quit"):
                output += self.stopline("do", verb)
            self.assertRegex(output, r"2\. \[0\] \S+  38  reduced by MPI_Allreduce")
            self.assertNotIn("may run the program again", output)
            self.wait_until(lambda: not self.processes())


if __name__ == "__main__":
    unittest.main()
