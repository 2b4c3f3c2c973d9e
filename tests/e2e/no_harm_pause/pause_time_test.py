"""A pause fires no timer, interrupts no wait and delays no warning. The checkpoint signal stays the program's."""
import re
import subprocess
import time
import unittest

from pause_case import EXACT, HISTORY, PROGRAMS, PauseCase, job, line

TIMERS = PROGRAMS / "timers"
SIGNAL62 = PROGRAMS / "signal62"
ALARM, ITIMER, POSIX, TIMERFD, SLEEP, CONDITION, POLL = range(1, 8)
TOO_LATE = r"is given up, because .* would expire during the pause\. The job goes on\."
SEEN = ["blocked 1, pending 1, handled 0", "took 62 with 11", "took 62 with 12", "read 62",
        "handled 20 with 15, masked 1", "interrupted 1, reset 1", "sleeps interrupted 0"]


class Tests(PauseCase):
    def test_set_is_skipped_before_an_alarm(self):
        with self.running("--history", "8G", "--checkpoint-interval", "2s",
                          *job(TIMERS, f"watchdog={ALARM}", "mb=1100", "seconds=2", ranks=1)):
            self.await_text(r"A set of images is skipped, because its pause would take about \d+ ms, and an alarm of "
                            r"rank 0 allows only \d+ ms\.")

    def expect_timely_end(self, watchdog: int, *words: str) -> None:
        with self.running(*HISTORY, *job(TIMERS, f"watchdog={watchdog}", "mb=100", "seconds=3", *words)):
            self.stall_a_set()
            self.await_text(TOO_LATE)
            self.await_text(r"given up(.*\n)+.*(is complete|is skipped)")

    def test_alarm(self):
        self.expect_timely_end(ALARM)

    def test_setitimer(self):
        self.expect_timely_end(ITIMER)

    def test_timer_create(self):
        self.expect_timely_end(POSIX)

    def test_timerfd(self):
        self.expect_timely_end(TIMERFD)

    def test_sleeping_watchdog(self):
        self.expect_timely_end(SLEEP)

    def test_watchdog_with_a_condition(self):
        self.expect_timely_end(CONDITION)

    def test_polling_watchdog(self):
        self.expect_timely_end(POLL)

    def test_alarm_of_a_rank_that_waits(self):
        """Rank 1 has written its small image, and waits for rank 0 in MPI."""
        self.expect_timely_end(ALARM, "guarded=1")

    def test_watchdog_of_a_rank_that_waits(self):
        self.expect_timely_end(SLEEP, "guarded=1")

    def test_distant_timer_allows_sets(self):
        with self.running(*HISTORY, *job(TIMERS, f"watchdog={CONDITION}", "mb=20", "seconds=60")):
            self.await_text("Set 3 is complete")
        self.assertNotRegex(self.printed(), "given up|skipped")

    def test_profiler_allows_sets(self):
        with self.running(*HISTORY, *job(TIMERS, "profiler=1", "mb=100")):
            self.await_text("Set 3 is complete")
        self.assertNotRegex(self.printed(), "given up|skipped")

    def test_save_ends_before_an_alarm(self):
        """The final states of 3 GiB take more than the alarm's second."""
        output = self.record("--save-on", "nan", *job(TIMERS, f"watchdog={ALARM}", "mb=1500", "nan=5", "steps=100"),
                             budget="8G")
        self.assertIn("a timer of the program would have expired during the pause", output)
        self.assertIn("done after 100 steps", output)

    def expect_signal_ends_pause(self, takes: int, ranks: int = 1) -> None:
        """A stalled set would last for 30 s. The last rank gets the signal."""
        with self.running(*HISTORY, *job(TIMERS, f"takes={takes}", "mb=100", "guarded=1", ranks=ranks)):
            self.stall_a_set()
            begin = time.monotonic()
            self.warn(ranks - 1)
            self.await_file("warned")
            self.assertLess(time.monotonic() - begin, 3)
            self.await_text("has got a signal. The job goes on.")

    def test_sigwait(self):
        self.expect_signal_ends_pause(1)

    def test_sigwaitinfo(self):
        self.expect_signal_ends_pause(2)

    def test_signalfd(self):
        self.expect_signal_ends_pause(3)

    def test_polled_signalfd(self):
        self.expect_signal_ends_pause(4)

    def test_signal_to_a_rank_that_waits(self):
        self.expect_signal_ends_pause(1, ranks=2)

    def test_semaphore_under_history(self):
        with self.running(*HISTORY, *job(TIMERS, "guard=1")):
            self.await_text("is complete", 3)
        self.assertRegex(self.extract("--last", "100ms", "--save", "0"), EXACT)

    def test_semaphore_under_last(self):
        output = self.stopline("record", "--last", "1s", *job(TIMERS, "guard=1", "steps=80"))
        self.assertIn("done after 80 steps", output)

    def test_semaphore_in_the_debugger(self):
        output = self.script("break goesOn if step == 30; run; wait; delete all; continue; wait exited; "
                             "expect state 0 exited; output", *job(TIMERS, "guard=1", "steps=60"))
        self.assertIn("done after 60 steps", output)

    def expect_own_signal(self, run) -> None:
        for words in ("all=0",), ("all=1",):
            with self.subTest(words=words):
                output = run(*job(SIGNAL62, *words, ranks=1))
                self.assertEqual(re.findall(r"(?m)^(?:\[0\] )?((?:blocked|took|read|handled|inter|sleeps).*)", output),
                                 SEEN, output)

    def test_signal_62_plain(self):
        self.expect_own_signal(lambda *command: subprocess.check_output(list(map(str, command)), text=True, timeout=60))

    def test_signal_62_under_last(self):
        self.expect_own_signal(lambda *command: self.stopline("record", "--last", "1s", *command))

    def test_signal_62_under_history(self):
        self.expect_own_signal(lambda *command: self.record("--checkpoint-interval", "100ms", *command))

    def test_signal_62_in_the_debugger(self):
        self.expect_own_signal(lambda *command: self.script("run; wait exited; output", *command))

    def test_signal_62_in_the_past(self):
        for words in "all=0", "all=1":
            self.script(f"break {line('HANDLED', 'signal62.c')}; run; wait; watch handled; reverse-continue; "
                        "expect print step rank 0 = 23; delete all; present; expect print handled rank 0 = 20",
                        "--rewind", "checkpoint", *job(SIGNAL62, words, "threads=0", "values=0", ranks=1))


if __name__ == "__main__":
    unittest.main()
