"""Searches that reach the edge of a part of a history, and go on in the rest of it."""
import re
import sys
import unittest
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[1] / "checkpoints"))
from checkpoint_case import job  # noqa: E402
from history_case import EXACT, OFTEN, OPEN, STEPS, HistoryCase, line, value  # noqa: E402

SPOILT = 20 << 40


class Tests(HistoryCase):
    def record_late_crash(self) -> None:
        """The job stands still for each set, so even a slow one has several between the cause and the crash."""
        self.record("--checkpoint-interval", "200ms", *job(STEPS, "cause=20", "crash=150", ranks=3), code=None)

    def parts(self) -> list[str]:
        return sorted(path.name for path in self.folder.glob("run-part*"))

    def test_chain_goes_on(self):
        self.record_late_crash()
        self.extract("--last", "100ms", "--save", "1")
        output = self.script("origin slot rank 1; extract; operand auto; extract; chain", *OPEN)
        chain = output.split("> chain")[1]
        self.assertRegex(chain, rf"1\. \[1\] {line('CRASH')}  {SPOILT}  value of slot\n"
                                rf"2\. \[1\] {line('TAKE')}  {SPOILT}  assigned to slot.*\n"
                                rf"3\. \[1\] .*received by MPI_Sendrecv\n4\. \[0\] .*sent by MPI_Sendrecv\n"
                                rf"5\. \[0\] {line('SPOIL')}  {SPOILT}  assigned to out.index", output)
        self.assertNotIn("was not searched", output)
        self.assertEqual(self.parts(), [])

    def test_chain_from_the_first_saved_call(self):
        self.record_late_crash()
        self.extract("--last", "100ms", "--save", "1")
        first = re.findall(r"saved time of rank 1 is events (\d+) ", self.script("focus 1; time-steps", *OPEN))[0]
        output = self.script(f"point 1 {first} before; go alone; origin slot rank 1", *OPEN)
        self.assertIn(f"[1] {line('TAKE')}  {SPOILT}  assigned to slot", output)

    def test_earlier_writes(self):
        """A question in a part is about the part's time."""
        self.record_late_crash()
        self.extract("--last", "100ms", "--save", "1")
        own, earlier = self.script("writes slot rank 1; extract", *OPEN).split("> extract")
        self.assertIn("slot was not written in that part", own)
        self.assertIn("`extract` lists the writes in the earlier time", own)
        self.assertIn(f"{SPOILT} at {line('TAKE')}", earlier)

    def test_from_the_final_states(self):
        self.record("--checkpoint-interval", "1h", *job(STEPS, "cause=20", "crash=30", ranks=3), code=None)
        output = self.script("origin slot rank 1; extract; expect print step rank 1 = 20", "open", "run.stopline")
        self.assertIn(f"[1] {line('TAKE')}  {SPOILT}  assigned to slot", output)

    def test_value_from_before_the_history(self):
        self.record_late_crash()
        self.extract("--last", "100ms", "--save", "2")
        output = self.script("origin slot rank 2; extract", *OPEN)
        self.assertIn("has no write to it in its history, which starts at MPI_Init", output)
        self.assertIn("no command waits for a further replay", output)

    def test_first_nan(self):
        self.record("--checkpoint-interval", "200ms", *job(STEPS, "nan=40", "steps=150", ranks=3))
        self.extract("--last", "100ms", "--save", "0")
        output = self.script("first-nan; extract; expect print step rank 2 = 40", *OPEN)
        self.assertRegex(output, r"note: no image up to \S+ has the flag of a floating-point exception, and at \S+ "
                                 r"those of rank 2 have one")
        self.assertRegex(output, rf"\[2\] {line('NAN')}  -?nan")

    def test_time_steps(self):
        self.record(*OFTEN, *job(STEPS, "steps=200"))
        output = self.extract("--at", "step:60", "--last", "500ms", "--save", "0")
        self.assertIn("Time step 60 of the loop at steps.c:", output)
        self.script("goto-time-step 60; expect print step rank 0 = 60", *OPEN)
        self.assertLess(int(value(self.script("print step rank 0", *OPEN), 0, "step")), 100)
        self.script("extract step 150; expect print step rank 0 = 150", *OPEN)
        self.assertIn("its last time step is 199", self.extract("--at", "step:200", "--save", "0", code=1))

    def test_steps_of_a_short_part(self):
        """The part has no complete time step, but the counter gives its number."""
        self.record("--checkpoint-interval", "1h", *job(STEPS, "cause=2", "crash=9", "ms=300", ranks=3), code=None)
        self.extract("--last", "1ms", "--save", "1")
        self.assertRegex(self.script("focus 1; time-steps", *OPEN), r"in time step 9 of 9\n")

    def test_slow_sender(self):
        """Rank 1 waits 12 s for a message, while its sender logs other calls."""
        self.record("--checkpoint-interval", "1h", *job(STEPS, "steps=1", "late=12"))
        self.assertRegex(self.extract("--at", "3s", "--save", "1"), EXACT)

    def test_verify_against_the_next_set(self):
        self.record(*OFTEN, *job(STEPS, "steps=150"))
        self.assertRegex(self.extract("--at", "set:3", "--save", "all"), r"(?s)from set 2,.*" + EXACT)
        output = self.script("verify all; rollback; present", *OPEN)
        self.assertEqual(re.findall(r"^\[(\d)\] is verified between events", output, re.M), ["0", "1"])
        self.extract("--at", self.sets()[3], "--last", "100ms", "--save", "0")
        self.assertIn("has no two images of the live run", self.script("verify all 0", *OPEN, code=1))
        self.assertIn("has no images of set 999", self.extract("--at", "set:999", "--save", "0", code=1))
        self.assertIn("begins with set 1", self.extract("--at", "set:1", "--save", "0", code=1))

    def test_log_ends_at_the_set(self):
        """A set is due during each sleep, so rank 1 writes its last image on entry to the call that hangs."""
        self.record("--checkpoint-interval", "100ms", "--hang", "5", *job(STEPS, "hang=2", "ms=2000"), code=None)
        self.assertRegex(self.extract("--at", f"set:{max(self.sets())}", "--save", "1"), EXACT)
        self.script("focus 1; expect print step = 2; rollback; expect print step = 1; present; expect print step = 2",
                    *OPEN)

    def test_verify_finds_another_value(self):
        """The halo has the thread's id, which no replay repeats."""
        self.record(*OFTEN, *job(STEPS, "steps=150", "noise=1"))
        self.extract("--at", "set:3", "--save", "0")
        self.assertRegex(self.script("verify all 0", *OPEN, code=1), r"\[0\]   (in|out)\.noise")

    def test_part_within_one_series_of_polls(self):
        self.environment["OMPI_MCA_mpi_yield_when_idle"] = "0"  # on a busy machine, each poll would wait for a core
        with self.recording(*OFTEN, *job(STEPS, "gate=1", "polls=10000000")):
            self.await_text("Set 3 is complete")
        for length in ["--last", "0"], []:
            self.extract("--at", "set:3", *length, "--save", "0")
            self.script("expect print step rank 0 = 0; expect print polls rank 0 = 10000000", *OPEN)

    def test_history_is_gone(self):
        self.record_late_crash()
        self.extract("--last", "100ms", "--save", "1")
        self.files("set1-host0.images")[0].write_bytes(b"")
        self.assertRegex(self.script("origin slot rank 1", *OPEN), r"cannot be searched there: .*set1-host0.images")
        self.files("index")[0].unlink()
        self.assertRegex(self.script("origin slot rank 1", *OPEN), r"because \S+/index does not exist")


if __name__ == "__main__":
    unittest.main()
