"""The rank is the process that calls MPI_Init, whatever a wrapper script has run before."""
import re
import unittest

from process_case import LAUNCHER, PROGRAMS, ProcessCase, job, line_of

APP = PROGRAMS / "versioned"
EXEC = f"{APP} --version; exec {APP}"
STAYS = f"v=$({APP} --version); {APP} --version | cat; {APP}; echo over"
DRIVER = f"exec {APP} --run {APP}"
BACK = "point 0 9 before; stopline past; go; expect print step rank 0 = 3; print started rank 0"


def wrapped(script):
    return [LAUNCHER, "-n", "2", "sh", "-c", script]


class Tests(ProcessCase):
    def go_back(self, mode, script):
        """The clock reading shows that the past has the rank's values, and not those of the earlier process."""
        printed = self.script(f"run; wait exited; output; {BACK}; checkpoints", "--rewind", mode, *wrapped(script))
        self.assertEqual(printed.count("] result 2\n"), 2, printed)
        repeats_a_command = mode == "rerun"  # the wrapper runs again
        self.assertEqual(re.findall(r"warning[^,\n]*", printed),
                         ["warning: If the program starts commands or contacts a server"] * repeats_a_command, printed)
        self.assertEqual("in the past" in printed, mode == "checkpoint", printed)
        return printed

    def expect_same_clock(self, printed):
        live, past = re.findall(r"^\[0\] started (?:= )?(\d+)$", printed, re.M)
        self.assertEqual(past, live)

    def test_checkpoints(self):
        self.expect_same_clock(self.go_back("checkpoint", EXEC))

    def test_reexecution(self):
        self.expect_same_clock(self.go_back("rerun", EXEC))

    def test_wrapper_stays(self):
        for mode in ("checkpoint", "rerun"):
            self.expect_same_clock(self.go_back(mode, STAYS))

    def test_driver_stays(self):
        """The earlier process is still alive when the rank calls MPI_Init."""
        for mode in ("checkpoint", "rerun"):
            self.go_back(mode, DRIVER)

    def test_breakpoint_before_init(self):
        early = line_of("versioned.c", "EARLY")
        self.script(f"break {early}; run; wait; expect where 0 {early}; expect print argc rank 0-1 = 1; continue; "
                    "wait exited; expect output 1 contains result 2", *wrapped(EXEC))

    def test_record(self):
        printed = self.stopline("record", "-o", "run.stopline", *wrapped(EXEC))
        self.assertRegex(self.stopline("info", "run.stopline"), r"whole +yes(?s:.*)MPI_Allreduce +20 ")
        past = re.search(r"started = (\d+)", self.script(BACK, "open", "run.stopline"))[1]
        self.assertIn(f"started {past}\n", printed)

    def test_check(self):
        for script in (EXEC, STAYS, DRIVER):
            self.assertEqual(self.stopline("check", *wrapped(script)).count("result 2\n"), 2)

    def test_no_rank_follows(self):
        printed = self.script("run; wait exited", *wrapped(f"{APP} --version; exit 0"))
        self.assertIn("Rank 0 exited with code 0 without calling MPI_Init.", printed)

    def test_nothing_recorded(self):
        printed = self.stopline("record", "-o", "run.stopline", *job(2, "versioned", "--version"))
        self.assertIn("stopline: No rank has called MPI_Init, so run.stopline holds no calls.", printed)


unittest.main()
