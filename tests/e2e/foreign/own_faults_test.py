"""A fault inside the preloaded library is reported as Stopline's, and the program's own faults are not."""
import unittest

from foreign_case import Case, job, line

IN_LOG = "Rank 0 crashed inside Stopline's data log, not in the program."
IN_TRACING = "Rank 0 crashed inside Stopline's tracing library, not in the program."


def faults(kind):
    return job("./faults", kind, ranks=1)


class Tests(Case):
    def setUp(self):
        super().setUp()
        self.build("faults", "faults.c")

    def test_record_and_check(self):
        output = self.stopline("record", "--data=all", *faults("log"), code=None)
        self.assertIn(f"{IN_LOG} To avoid the log, use `--rewind rerun` in the debugger, and omit `--data`", output)
        output = self.stopline("check", *faults("trace"), code=1)
        self.assertRegex(output, rf"error: {IN_TRACING} .*\[stopline-fault\]")
        self.assertNotIn("[crash]", output)

    def test_debugger(self):
        output = self.script("run; wait; expect state 0 SIGSEGV; findings", *faults("log"))
        self.assertRegex(output, f"error: {IN_LOG}.*--rewind rerun")
        self.assertIn("[stopline-fault]", output)
        self.assertNotIn("[crash]", output)
        self.script("run; wait exited; expect state 0 exited with code 0", "--rewind", "rerun", *faults("log"))

    def is_the_programs(self, kind):
        output = self.stopline("check", "--deep", *faults(kind), code=1)
        self.assertRegex(output, rf"{line('faults.c', kind.upper())}: error: Rank 0 was killed by SIGSEGV.*\[crash\]")
        output += self.script("run; wait; expect findings contains [crash]", *faults(kind))
        self.assertNotIn("inside Stopline", output)

    def test_faults_of_the_program(self):
        self.is_the_programs("request")

    def test_further_faults_of_the_program(self):
        for kind in ("buffer", "callback", "path"):
            with self.subTest(kind):
                self.is_the_programs(kind)


if __name__ == "__main__":
    unittest.main()
