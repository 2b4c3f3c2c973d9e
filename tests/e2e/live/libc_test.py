"""The functions that the preload library interposes behave as libc's do."""
import subprocess
import unittest

from live_case import MODES, STOPLINE, LiveCase
from resident_memory import expect_plain_memory

OFTEN = ("--checkpoint-interval", "6events")
# The stack that one of our functions may add to libc's.
EXTRA_STACK = 6 << 10


class Tests(LiveCase):
    def random_calls(self, mode, seed, turns):
        """Returns the ranks' calls, the stack that each has used, the files afterwards, and the output."""
        self.prepare()
        (self.work / "folder").mkdir()
        (self.work / "folder/inner").write_text("inner\n")
        (self.work / "link").symlink_to("old2")
        (self.work / "dangling").symlink_to("new0")
        deep = self.work.joinpath(*(f"{level:0200}" for level in range(6)))
        deep.mkdir(parents=True)
        (deep / "file").write_text("deep\n")
        output = self.launch(mode, seed, turns, self.folder / "calls", options=OFTEN if mode == "debugger" else ())
        lines = [line.rsplit(" stack ", 1) for rank in (0, 1)
                 for line in (self.folder / f"calls.{rank}").read_text(errors="replace").splitlines()]
        self.assertEqual(len(lines), 8 * turns)
        return [call for call, _ in lines], [int(stack) for _, stack in lines], self.tree(), output

    def compare(self, seed, modes, turns=150):
        calls, stacks, files, output = self.random_calls("plain", seed, turns)
        self.assertTrue(any("locks 1" in call for call in calls) and any("cancelled" in call for call in calls))
        for mode in modes:
            with self.subTest(seed=seed, mode=mode):
                our_calls, our_stacks, our_files, our_output = self.random_calls(mode, seed, turns)
                for number, (plain, ours) in enumerate(zip(calls, our_calls)):
                    self.assertEqual(plain, ours, f"call {number}")
                self.assertEqual(files, our_files)
                expect_plain_memory(self, output, our_output)
                extra, call = max((ours - plain, call) for plain, ours, call in zip(stacks, our_stacks, calls))
                self.assertLessEqual(extra, EXTRA_STACK, call)

    def test_random_calls(self):
        self.build("libc_calls.c")
        for seed, mode in enumerate(MODES):
            self.compare(seed, [mode])

    def test_random_calls_of_more_seeds(self):
        self.build("libc_calls.c")
        for seed in range(10, 14):
            self.compare(seed, MODES, turns=250)

    def test_random_calls_alone(self):
        """Threads that were cancelled inside a call are cancelled there again."""
        self.build("libc_calls.c")
        for seed in (1, 5):
            self.random_calls("data", seed, 60)
            for rank in ("0", "1"):
                done = subprocess.run([STOPLINE, "replay", self.folder / "run.stopline", "--rank", rank], timeout=120,
                                      env=self.environment, stdin=subprocess.DEVNULL, capture_output=True, text=True)
                self.assertEqual((done.returncode, done.stderr), (0, ""), f"seed {seed}, rank {rank}")

    def test_record_locks(self):
        self.build("habits.c")
        self.expect_line("locked locked locked locked locked", "keeps-locks", modes=("record", "debugger"))

    def test_closing_releases_flock(self):
        self.build("habits.c")
        self.expect_line("refused 0", "relocks", modes=("debugger",), options=("--checkpoint-interval", "2events"))

    def test_small_stack(self):
        self.build("habits.c")
        self.expect_line("saved", "small-stack", modes=("record", "debugger"))

    def test_clock_in_a_signal_handler(self):
        self.build("habits.c")
        self.expect_line("read 4000", "timer-handler", modes=("data",))

    def test_timed_wait(self):
        self.build("habits.c")
        self.expect_line("posted", "timed-wait", modes=("debugger",), options=OFTEN)


if __name__ == "__main__":
    unittest.main()
