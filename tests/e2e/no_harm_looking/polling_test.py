"""`check` ends a job that polls only if nothing else can end its loop."""
import unittest

from looking_case import SOURCES, LookingCase, job

WARNING = ("warning: Possible deadlock, unless a file, a clock, a counter, a thread or a signal ends the polling: "
           "rank 0 polls in MPI_Iprobe")


class Tests(LookingCase):
    def expect_survival(self, *arguments: object, warnings: int = 1) -> None:
        (self.folder / "ready").unlink(missing_ok=True)
        output = self.stopline(*arguments)
        self.assertIn("finished\n", output, arguments)
        self.assertEqual(output.count("Possible deadlock"), warnings, output)
        self.assertEqual(WARNING.removeprefix("warning: ") in output, warnings > 0, output)
        self.assertIn("no findings" if arguments[0] == "check" else "", output)

    def test_spins_with_other_exits(self) -> None:
        """A spinning loop without one is ended after about 4 s."""
        self.expect_survival("check", *job(self.compile("waits.c"), "socket", 7), warnings=0)

    def test_spins_with_further_exits(self) -> None:
        program = self.compile("waits.c")
        for cause in ("stream", "thread", "signal", "times", "shared", "timer"):
            self.expect_survival("check", *job(program, cause, 8), warnings=0)

    def test_file(self) -> None:
        self.expect_survival("check", *job(self.compile("waits.c"), "file", 22))

    def test_clock(self) -> None:
        self.expect_survival("check", *job(self.compile("waits.c"), "clock", 22))

    def test_counters(self) -> None:
        program = self.compile("waits.c")
        for cause in ("counter", "static"):
            self.expect_survival("check", *job(program, cause, 25))

    def test_fortran_inquire(self) -> None:
        self.expect_survival("check", *job(self.compile("inquires.f90")))

    def test_python(self) -> None:
        self.expect_survival("check", *job(self.python(), SOURCES / "waits.py"))

    def test_memory_check_and_explain(self) -> None:
        launch = job(self.compile("waits.c"), "file", 36)
        self.expect_survival("check", "--memory", *launch)
        (self.folder / "ready").unlink()
        self.assertIn("finished\n", self.stopline("explain", *launch))

    def test_thread_that_sends_late(self) -> None:
        program = self.compile("late_helper.c")
        self.assertRegex(self.stopline("check", *job(program, 20)),
                         r"(?s)warning: Deadlock, unless another thread calls MPI.*finished.*no findings")
        output = self.stopline("check", "--timeout", 60, *job(program, 0), code=1)
        self.assertIn("error: Deadlock, unless another thread calls MPI", output)
        self.assertNotIn("time limit", output)

    def test_time_limit(self) -> None:
        output = self.stopline("check", "--timeout", 20, *job(self.compile("waits.c"), "signal", 1000), code=1)
        self.assertIn(WARNING, output)
        self.assertRegex(output, r"(?s)error: The time limit ended the job.*warning: Possible deadlock at the time")

    def test_real_deadlocks(self) -> None:
        program = self.compile("waits.c")
        for command in ((program, "nothing", 0), (program, "idle_thread", 0),
                        (self.python(), SOURCES / "waits.py", "forever")):
            output = self.stopline("check", "--timeout", 60, *job(*command), code=1)
            self.assertIn("error: Probable deadlock: rank 0 polls in MPI_Iprobe", output, command)


if __name__ == "__main__":
    unittest.main()
