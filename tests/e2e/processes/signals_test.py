"""Signals to Stopline and to its agents have the effect that they have on the plain job."""
import os
import signal
import time
import unittest
from pathlib import Path

from process_case import STOPLINE, ProcessCase, job, state_of, text_of

RECORD = [STOPLINE, "record", "-o", "run.stopline"]
REAL_TIME = signal.SIGRTMIN + 2


def received(rank):
    return [int(number) for number in text_of(f"signals.{rank}").split()]


class Tests(ProcessCase):
    def start_job(self, *prefix, arguments=()):
        self.enter_new_folder()
        self.start(*prefix, *job(2, "counts_signals", *arguments))
        self.wait_until(lambda: text_of("parent"), "the job does not start")

    def deliver(self, send, number, ranks=(0, 1)):
        before = [len(received(rank)) for rank in ranks]
        send(number)
        self.wait_until(lambda: all(len(received(rank)) > count for rank, count in zip(ranks, before)),
                        f"signal {number} does not arrive")

    def to_group(self, number):
        os.killpg(self.process.pid, number)

    def finish_job(self):
        Path("finish").touch()
        return self.finish()

    def expect_whole_recording(self, calls="MPI_Finalize +2 "):
        self.assertRegex(self.stopline("info", "run.stopline"), rf"whole +yes(?s:.*){calls}")

    def outcome(self, prefix, number):
        """SIGUSR1 follows the signal, and shows whether the job has survived it."""
        self.start_job(*prefix)
        self.process.send_signal(number)
        time.sleep(0.5)  # the order of the two
        self.process.send_signal(signal.SIGUSR1)
        self.wait_until(lambda: self.process.poll() is not None or signal.SIGUSR1 in received(0), "no effect")
        if self.process.poll() is None:
            Path("finish").touch()
        self.finish(None)
        code = self.process.returncode
        return (128 - code if code < 0 else code), received(0) if code == 0 else []

    def test_record(self):
        self.start_job(*RECORD, arguments=["restart"])
        self.process.send_signal(signal.SIGUSR1)
        self.finish()
        self.assertEqual(text_of("restart.dat"), "10\n")
        self.expect_whole_recording()

    def test_check(self):
        self.start_job(STOPLINE, "check", arguments=["restart"])
        self.process.send_signal(signal.SIGUSR1)
        self.assertNotIn("interrupted", self.finish())
        self.assertEqual(text_of("restart.dat"), "10\n")

    def test_script(self):
        self.start_script("run; wait exited", *job(2, "counts_signals", "restart"))
        self.wait_until(lambda: text_of("parent"), "the job does not start")
        self.process.send_signal(signal.SIGUSR1)
        self.finish()
        self.assertEqual(text_of("restart.dat"), "10\n")

    def test_group(self):
        """The launcher is in the group, so it must not get the signal a second time."""
        numbers = [signal.SIGUSR1, signal.SIGUSR2, signal.SIGALRM, signal.SIGXCPU]
        self.start_job(*RECORD)
        for number in numbers:
            self.deliver(self.to_group, number)
        self.deliver(self.process.send_signal, signal.SIGURG)
        self.assertIn(self.finish_job().count("Forwarding signal"), (5, 0))  # Open MPI 5 does not say so
        self.assertEqual([received(0), received(1)], [[*numbers, signal.SIGURG]] * 2)
        self.expect_whole_recording()

    def test_agent(self):
        """Some launchers signal their child alone, and others its process group."""
        numbers = [signal.SIGUSR1, signal.SIGTERM, REAL_TIME, signal.SIGPWR]
        self.start_job(*RECORD)
        agent = int(text_of("parent"))
        for send in (lambda number: os.killpg(agent, number), lambda number: os.kill(agent, number)):
            for number in numbers:
                self.deliver(send, number, ranks=[0])
            time.sleep(0.2)  # the agent takes a repetition within 0.1 s for the same signal
        self.finish_job()
        self.assertEqual([received(0), received(1)], [numbers * 2, []])
        self.expect_whole_recording()

    def test_each_signal(self):
        for number in (signal.SIGUSR2, signal.SIGALRM, signal.SIGXCPU, signal.SIGURG, signal.SIGPWR, REAL_TIME):
            with self.subTest(number):
                self.assertEqual(*(self.outcome(prefix, number) for prefix in ([], RECORD)))
                self.expect_whole_recording("MPI_Barrier +2 ")

    def test_nohup(self):
        """MPICH's launcher goes on ignoring SIGHUP, and Open MPI's ends the job."""
        self.start_job("nohup", *RECORD)
        self.process.send_signal(signal.SIGHUP)
        if os.environ["TEST_MPI"] == "mpich":
            self.deliver(self.process.send_signal, signal.SIGUSR1)
            self.finish_job()
            self.assertEqual(received(0), [signal.SIGUSR1])
            self.expect_whole_recording()
        else:
            self.finish(1)
            self.expect_whole_recording("MPI_Barrier +2 ")

    def test_suspend(self):
        """MPICH's launcher stops itself, and Open MPI's stops the ranks. `check` must not see a hang in that."""
        for prefix in (RECORD, [STOPLINE, "check"]):
            self.start_job(*prefix)
            stops = self.process.pid if os.environ["TEST_MPI"] == "mpich" else int(text_of("parent"))
            self.process.send_signal(signal.SIGTSTP)
            self.wait_until(lambda: state_of(stops) == "T", "nothing is suspended")
            time.sleep(4)  # longer than `check` waits for a rank in one call
            self.process.send_signal(signal.SIGCONT)
            self.wait_until(lambda: state_of(stops) != "T", "it stays suspended")
            self.finish_job()


unittest.main()
