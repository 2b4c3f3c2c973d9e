"""Jobs with a limited address space, or with another layout of it."""
import re
import unittest

from foreign_case import FINISH, Case, job, line

GO_BACK = (f"break {line('hungry.c', 'END')}; run; wait; point 0 13 before; stopline past; go; "
           f"expect print step rank 0 = 5; {FINISH}")


def limited(mib):
    return ("sh", "-c", f'ulimit -v {mib << 10} && exec "$@"', "sh")


class Tests(Case):
    def setUp(self):
        super().setUp()
        self.build("hungry", "hungry.c")

    def nearly_all_memory(self, prefix, calls, spare=32):
        """A command that needs all but `spare` MiB of what is left to a plain run."""
        room = re.search(r"room: (\d+)", self.call(*job(*prefix, "./hungry", 1, calls, ranks=1)))[1]
        return job(*prefix, "./hungry", int(room) - spare, calls, ranks=1)

    def test_limit(self):
        self.prefix = limited(1000)
        command = self.nearly_all_memory((), 10)
        for output in (self.stopline("record", *command), self.stopline("check", *command),
                       self.script(GO_BACK, "--rewind", "checkpoint", *command)):
            self.assertEqual(self.results(output), ["sum 45, allocated"])

    def test_limit_of_a_wrapper_script(self):
        output = self.stopline("check", "--deep", *self.nearly_all_memory(limited(1000), 10, spare=40))
        self.assertEqual(self.results(output), ["sum 45, allocated"])

    def test_limit_in_a_long_run(self):
        """Exact times fill more than the whole trace buffer."""
        self.prefix = limited(1000)
        self.environment["STOPLINE_TIME_TOLERANCE_NS"] = "0"
        output = self.stopline("record", *self.nearly_all_memory((), 30_000_000))
        self.assertEqual(self.results(output), ["sum 449999985000000, allocated"])
        self.assertNotIn("stops here", output)

    def goes_back(self):
        output = self.script(GO_BACK, "--rewind", "checkpoint", *job("./hungry", 100, 10))
        self.assertEqual(self.results(output), 2 * ["sum 90, allocated"])
        self.assertEqual(self.results(self.stopline("check", *job("./hungry", 100, 10))), 2 * ["sum 90, allocated"])

    def test_legacy_layout(self):
        self.prefix = ("setarch", "-L")
        self.goes_back()

    def test_unlimited_stack(self):
        self.prefix = ("sh", "-c", 'ulimit -s unlimited && exec "$@"', "sh")
        self.goes_back()


if __name__ == "__main__":
    unittest.main()
