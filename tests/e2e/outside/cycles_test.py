"""A replay repeats the readings of the cycle counter."""
import re
import unittest

from outside_case import FROM_START, NO_RERUN, OutsideCase, job


class Tests(OutsideCase):
    def repeats(self, kind: str, *options: str) -> None:
        self.build("cycles.c", *options)
        self.expect_exact_past(kind)
        self.expect_same_alone(self.record(kind))

    def test_readings(self) -> None:
        self.repeats("plain", "-O2")

    def test_readings_whose_jump_leads_to_the_heap(self) -> None:
        """At -O3, one reading is followed by bytes that allow only a forward jump."""
        self.environment["STOPLINE_JUMPS"] = "anywhere"
        self.repeats("plain", "-O3")

    def test_readings_at_fixed_addresses(self) -> None:
        self.environment["STOPLINE_JUMPS"] = "anywhere"
        self.repeats("plain", "-no-pie")

    def test_unlogged_readings_name_the_switch(self) -> None:
        self.build("cycles.c", "-no-pie")
        self.record("plain")
        self.assertIn("STOPLINE_JUMPS=anywhere", self.stopline("replay", "run.stopline", "--rank", 0, code=None))

    def test_planner_of_fftw(self) -> None:
        self.repeats("plain", "-O2", "-DFFTW", "-Wl,--no-as-needed", "-lfftw3_mpi", "-lfftw3")

    def test_plugin(self) -> None:
        self.build("cycles.c", "-DKERNEL", "-O2", "-shared", "-fPIC", "-s")
        (self.folder / "program").rename(self.folder / "libkernel.so")
        self.repeats("plugin", "-Wl,-rpath,$ORIGIN")

    def test_signals_and_children(self) -> None:
        self.build("cycles.c")
        self.assertEqual(len(re.findall(r"^(digest|other) \d+$", self.record("signals"), re.M)), 2)

    def test_reading_inside_mpi(self) -> None:
        self.build("timed_operator.c", "-O2")
        self.record()
        self.assertRegex(self.stopline("verify", "run.stopline"), r"\A(\[[-\d]+\] \w+ verified at MPI_Finalize\n)+\Z")

    def test_too_many_readings(self) -> None:
        """Only the busy place is given up: the later calls depend on the others."""
        self.build("cycles.c", "-O2")
        output = self.script(f"{self.to_end()}; rollback; expect print step rank 0 = 5; checkpoints 0; "
                             "expect ranks contains reads the cycle counter more often than the data log follows",
                             *NO_RERUN, *FROM_START, *job("./program", "often", ranks=1))
        self.assertRegex(output, r"; log \d\d(\.\d+)? MiB")

    def test_steps_and_breakpoints(self) -> None:
        self.build("cycles.c")
        first, between = self.line("FIRST"), self.line("BETWEEN")
        self.script(f"""break {first}; run; wait; delete all; next; wait; expect where 0 contains {between}
            next; wait; next; wait; next; wait; expect where 0 contains {first}; expect print i = 1
            break {between}; reverse-continue; delete all; expect where 0 contains {between}; expect print i = 0
            present; gdb 0 tbreak *($pc + 2); continue; wait; expect where 0 contains {first}
            expect gdb 0 bt contains __rdtsc
            continue; wait exited; expect state 0 exited""",
                    *NO_RERUN, *job("./program", "plain", ranks=1))


if __name__ == "__main__":
    unittest.main()
