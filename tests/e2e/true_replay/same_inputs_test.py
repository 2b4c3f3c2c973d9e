"""A re-execution gets the recorded process ids and processor times, and its sent data is sampled."""
import re
import unittest

from replay_case import SOURCES, ReplayCase, job, printed

DOUBT = "The re-execution may show other values than the recorded run"
OTHER_PID = "reads its process id, and gets another one than in the recording"


class Tests(ReplayCase):
    def record_sums(self, use=""):
        self.build("pid_seed.c")
        self.environment["USE"] = use
        output = self.stopline("record", "-o", "run.stopline", *job("./app"))
        return re.findall(r"step \d sum (\d+)", output)

    def replay_to_last(self):
        return self.script(f"break {self.at('LAST')}; replay; wait; print sum rank 0; print worked; compared",
                           "open", "run.stopline")

    def expect_same_run(self, use, worked):
        sums = self.record_sums(use)
        output = self.replay_to_last()
        self.assertEqual(printed(output, "sum"), sums[3:], output)
        self.assertEqual(printed(output, "worked") + printed(output, "worked", 1), [worked, worked], output)
        self.assertNotIn(DOUBT, output)
        self.assertIn("[0] identical through event", output)

    def expect_real_ids(self, use):
        self.record_sums(use)
        output = self.replay_to_last()
        self.assertEqual(printed(output, "worked") + printed(output, "worked", 1), ["1", "1"], output)
        self.assertEqual(output.count(OTHER_PID + "."), 1, output)
        self.assertIn("because the job can pass ids to other processes", output)
        self.assertNotIn("identical", output)

    def test_pid_seed(self):
        sums = self.record_sums()
        output = self.script("point 0 call 4 after; go nearest; print sum rank 0; compared", "open", "run.stopline")
        self.assertEqual(printed(output, "sum"), sums[3:], output)
        self.assertIn("[0] identical through event 10", output)
        self.assertNotIn(DOUBT, output)

    def test_explain_finds_the_printed_sum(self):
        sums = self.record_sums()
        output = self.stopline("explain", "--number", "step 3 sum", "run.stopline", code=None)
        self.assertIn(sums[3], output)
        self.assertNotIn(DOUBT, output)

    def test_added_data_log_has_the_same_sums(self):
        sums = self.record_sums()
        again = self.stopline("replay", "run.stopline", "--data=all", "-o", "again.stopline")
        self.assertEqual(re.findall(r"step \d sum (\d+)", again), sums, again)
        alone = self.stopline("replay", "again.stopline", "--rank", "0")
        self.assertEqual(re.findall(r"step \d sum (\d+)", alone), sums, alone)

    def test_own_pid_is_translated(self):
        self.expect_same_run("self", "3")

    def test_pid_in_a_command_stays_real(self):
        self.expect_real_ids("command")

    def test_pid_of_a_peer_stays_real(self):
        self.expect_real_ids("peer")

    def test_unrecorded_command_is_refused(self):
        self.record_sums()
        self.environment["USE"] = "command"
        output = self.replay_to_last()
        self.assertEqual(printed(output, "worked"), ["0"], output)
        self.assertIn("was refused a signal, a command or a file in /proc that names a process", output)

    def test_other_data(self):
        self.record_sums()
        self.environment["OFFSET"] = "1"
        got = self.ask(f"break {self.at('LAST')}; replay; wait; print sum rank 0; compared", "open", "run.stopline")
        reason = f"sends other data than in the recording at event 7 ({self.at('SUM')})"
        self.assertRegex(self.output, f"{DOUBT}: rank [01] {re.escape(reason)}")
        self.assertEqual(got["print"]["data"]["trust"], {"state": "different", "rank": 0, "reason": reason})
        self.assertEqual(got["compared"]["text"][0], f"[0] makes the same calls through event 10, but {reason}")

    def test_stripped_export_has_no_samples(self):
        self.record_sums()
        self.stopline("export", "--format", "stripped", "-o", "public.stopline", "run.stopline")
        self.environment["OFFSET"] = "1"
        output = self.script("replay; wait exited", "open", "public.stopline", "--yes")
        self.assertNotIn("sends other data", output)

    def expect_same_output(self, pattern, count, *command, ranks):
        recorded = re.findall(pattern, self.stopline("record", "-o", "run.stopline", *job(*command, ranks=ranks)))
        self.assertEqual(len(recorded), count)
        output = self.script("replay; wait exited; output 0", "open", "run.stopline")
        self.assertEqual(re.findall(pattern, output)[-count:], recorded, output)
        self.assertNotIn(DOUBT, output)

    def test_fortran(self):
        self.build("processor_time.f90")
        self.expect_same_output(r"used \d+ +[\d.]+", 3, "./app", ranks=1)

    def test_python(self):
        self.expect_same_output(r"ids \[\((\d+), \1, True\), \((\d+), \2, True\)\]", 1, self.python(),
                                SOURCES / "pid_seed.py", ranks=2)


if __name__ == "__main__":
    unittest.main()
