"""A time step has the number of the program's own counter, and begins at the head of its loop."""
import json
import re
import subprocess
import sys
import unittest
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[1] / "claims"))
from claims_case import BUILD, ClaimsCase, job  # noqa: E402

HERE = Path(__file__).resolve().parent
DRIVER = HERE.parents[1] / "suite/printed_steps.py"
ALONE = job("./app", ranks=1)


def steps_in(output):
    return [int(one) for one in re.findall(r"^\[0\] in time step (\d+) of", output, re.M)]


class Tests(ClaimsCase):
    def build(self, source, *options):
        super().build(HERE / "programs" / source, *options)

    def test_borders_in_optimised_code(self):
        self.build("retune.c", "-O2")
        line = self.at("gain = 2")
        output = self.script(f"catch MPI_Finalize; run; wait; writes gain rank 0; writes gain steps 3 rank 0; "
                             f"why {line} steps 3 rank 0; writes gain steps 2 rank 0; writes gain steps 4 rank 0",
                             *job("./app"))
        self.assertEqual(re.findall(r"gain was (not written|written once)", output),
                         ["written once"] * 2 + ["not written"] * 2, output)
        self.assertEqual(output.count(f"2 at {line}, time step 3\n"), 2, output)
        self.assertNotIn("never called", output)
        runs = []
        for reply in self.script("catch MPI_Finalize; run; wait; " + "; ".join(
                f"why {line} steps {step} rank 0" for step in range(1, 9)), "--json", *job("./app")).splitlines():
            if reply.startswith("{") and json.loads(reply)["verb"] == "why":
                runs.append("did not run" not in "".join(json.loads(reply)["text"]))
        self.assertEqual(runs, [step == 3 for step in range(1, 9)])

    def test_before_the_first_call_of_a_pass(self):
        for options in (["-O2", "-fno-inline"], []):
            self.build("lags.f90", *options)
            output = self.script("run; wait exited; goto-time-step 20; locals; origin dt; time-steps; up; "
                                 "expect print n = 20", *ALONE)
            self.assertEqual(steps_in(output), [20, 20], output)
            self.assertEqual(sorted(re.findall(r"(?m)^\W*(?:\[0\] )?(n|t|dt|aa|bb|cc) = ", output)[:3]),
                             ["dt", "n", "t"], output)

    def test_solver_inside(self):
        self.build("sweeps.c")
        output = self.script("run; wait; time-steps; goto-time-step 101; expect print step = 101; "
                             "expect print sweep = 0", *ALONE)
        self.assertIn(f"* 1: 900 steps of the loop at {self.at('for (int step')} in main: `step` from 1 to 900", output)
        self.assertEqual(steps_in(output), [900, 101], output)

    def test_flight_recording(self):
        self.build("sweeps.c")
        self.stopline("record", "--last", "100ms", "-o", "run.stopline", *job("./app", "barrier", ranks=1), code=None)
        output = self.script("time-steps search; goto-time-step 899; expect print step = 899", "open", "run.stopline")
        self.assertEqual(steps_in(output), [900, 899], output)
        self.assertNotIn("counted", output)

    def test_many_checkpoints(self):
        self.build("sweeps.c")
        output = self.script("break sweeps.c:14 if step == 160; run; wait; time-steps; delete all; " + "; ".join(
            f"goto-time-step {step}; expect print step = {step}; expect print sweep = 0" for step in (37, 130, 100, 1)),
            "--checkpoint-interval", "200ms", *job("./app", "barrier", ranks=1))
        self.assertEqual(steps_in(output), [160, 37, 130, 100, 1], output)

    def test_counter_in_a_structure(self):
        for options in (["-O2"], []):
            self.build("counters.c", *options)
            output = self.script("catch MPI_Finalize; run; wait; time-steps; writes touched; "
                                 "writes touched steps 42-43; writes touched steps 56; "
                                 "goto-time-step 46; time-steps; goto-time-step 48", *ALONE)
            self.assertIn("`state.cycle` from 41 to 56", output)
            self.assertEqual(re.findall(r"visit \d+: (-?\d+) at counters.c:\d+(?:, time step (\d+))?", output),
                             [(str(step), str(step)) for step in range(41, 57)] + [("-1", "")] +
                             [(step, step) for step in ("42", "43", "56")], output)
            self.assertIn("at the head of time step 46 of 56", output)
            self.assertEqual(steps_in(output), [46, 48], output)

    def test_named_counter(self):
        self.build("counters.c")
        output = self.script("run; wait exited; -time-steps counter state.cells; time-steps counter frames; "
                             "goto-time-step 107; expect print state.cycle = 48; time-steps search", *ALONE)
        self.assertIn("`state.cells` is no integer that grows by one in each pass", output)
        self.assertEqual(re.findall(r"\* 1: .*: (.*)", output),
                         ["`frames` from 100 to 115", "`state.cycle` from 41 to 56"])
        self.assertEqual(steps_in(output), [107, 48], output)

    def test_counted_passes(self):
        self.build("uncounted.c", "-O2")
        output = self.script("run; wait; time-steps; goto-time-step 17; expect print now = 17", *ALONE)
        self.assertIn("in main: its passes 1 to 1500", output)
        self.assertNotIn("note:", output.split("> time-steps")[1])
        self.stopline("record", "--last", "500ms", "-o", "run.stopline",
                      *job("./app", "slowly", ranks=1), code=None)
        self.assertIn("its passes count from the start of the history of rank 0",
                      self.script("time-steps", "open", "run.stopline"))

    def test_peeled_pass(self):
        self.build("peeled.c", "-O2")
        self.assertIn("`k` from 1 to 7", self.script("catch MPI_Finalize; run; wait; time-steps", *ALONE))

    def test_peeled_branch(self):
        self.build("peeled_branch.c", "-O2")
        self.assertRegex(self.script("catch MPI_Finalize; run; wait; time-steps", *ALONE), r"7 steps .* 1 to 7\n")

    def test_removed_counter(self):
        self.build("unrolled.c", "-O2")
        output = self.script("catch MPI_Finalize; run; wait; time-steps; values now at unrolled.c:11 steps 0", *ALONE)
        self.assertIn("its passes 0 to 39", output)
        self.assertEqual(re.findall(r"visit \d+: (\S+)", output), ["100"], output)

    def test_inner_loop_comes_first(self):
        """The counter is optimised out, and the first lines of the body run many times in each pass."""
        self.build("inner_first.c", "-O2")
        output = self.script("run; wait; time-steps; goto-time-step 17; expect print done = 17", *ALONE)
        self.assertIn("30 steps of the loop", output)

    def test_copied_head(self):
        self.build("copied_head.f90", "-O2")
        output = self.script("run; wait; time-steps; goto-time-step 3; expect print q(2) = 7.5; "
                             "goto-time-step 1; expect print q(2) = 3.5", *ALONE)
        self.assertIn("`it` from 1 to 3", output)
        self.assertIn(f"note: a step begins at line {self.line('MPI_Barrier')},", output)

    def test_unrolled_loop(self):
        self.build("unrolled.f90", "-O2", "-funroll-loops")
        output = self.script("run; wait; -time-steps; -goto-time-step 5", *ALONE)
        self.assertEqual(output.count(f"the compiler has unrolled or peeled the loop at {self.at('do it')}"), 2, output)
        self.build("unrolled.f90", "-O1")
        output = self.script("run; wait; time-steps; goto-time-step 5; expect print x = 5", *ALONE)
        self.assertIn("20 steps of the loop", output)
        self.assertNotIn("a step begins at line", output)

    def test_repeated_calls_of_a_pass(self):
        self.build("repeats.f90")
        output = self.script("run; wait; time-steps; goto-time-step 4; expect print now = 4", *ALONE)
        self.assertIn(f"* 1: 5 steps of the loop at {self.at('do while')}", output)

    def test_all_ranks_enter_the_step(self):
        self.build("halves.c")
        output = self.script("run; wait; goto-time-step 17; expect print iter rank 0 = 17; "
                             "expect print iter rank 1 = 17; goto-time-step 5", *job("./app", "skip"))
        self.assertEqual(re.findall(r"note: (.*) cannot stand at a call of time step (\d+)", output), [("rank 1", "5")])

    def test_reversed_range(self):
        self.build("retune.c")
        output = self.script("catch MPI_Finalize; run; wait; -writes gain steps 3-1", *ALONE)
        self.assertIn("the range of steps 3-1 is reversed; write `steps 1-3`", output)

    def test_without_debug_information(self):
        self.build("retune.c", "-g0")
        output = self.script("run; wait exited; -time-steps; iterations 0", *ALONE)
        self.assertIn("the time steps are unknown, because rank 0 has no source lines", output)
        self.assertIn("8 iterations", output)

    def test_restart(self):
        self.build("restart.c")
        self.record_good()
        self.stopline("record", "--data=all", "-o", "bad.stopline", *job("./app", "restart"))
        output = self.stopline("diff", "good.stopline", "bad.stopline", code=1)
        # The set-up makes the first exchange, so the fifth one of the good run is that of step 4.
        self.assertRegex(output, r"Restart: iteration 2 of restart.c:\d+ on rank 0 is iteration 5 of the good run")
        self.assertRegex(output, r"First difference: rank \d, restart.c:\d+, iteration 2: MPI_Sendrecv")
        self.assertNotIn("all iterations agree", output)
        output = self.stopline("explain", "--reference", "good.stopline", *job("./app", "restart"), code=1)
        self.assertIn("Lead: The restart has not restored top;", output)
        self.assertNotIn("MPI_Barrier", output)
        output = self.script("run; wait exited; time-steps; diff; diff-origin; time-steps",
                             "--reference", "good.stopline", *job("./app", "restart"))
        self.assertIn("`step` from 4 to 10", output)
        self.assertIn("The restart sets in at time step 4.\nThe first difference lies in time step 4.", output)
        self.assertEqual(re.findall(r"in time step (\d+) of", output), ["4"], output)

    def test_driver(self):
        """The judge of real programs accepts the true counter, and rejects another one."""
        self.build("counters.c", "-O2")
        for options, code, score in (([], 0, "6 of 6"), (["--choose", "counter frames"], 1, "0 of 6")):
            done = subprocess.run([sys.executable, DRIVER, "--stopline", BUILD / "bin/stopline", "--places", "3",
                                   "--pattern", r"cycle (\d+)", "--prints", "end", *options, "--", *map(str, ALONE)],
                                  cwd=self.folder, env=self.environment, text=True, capture_output=True, timeout=400)
            self.assertEqual(done.returncode, code, done.stdout + done.stderr)
            self.assertIn(f"{score} places are right", done.stdout)


if __name__ == "__main__":
    unittest.main()
