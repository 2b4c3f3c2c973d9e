"""The rank checks the peer, the tag and the ignore count of `catch`."""
import unittest

from condition_case import FINISH, NO_RERUN, ConditionCase, at

TWO_STOPS = "wait; print step; continue; wait; print step"


class Tests(ConditionCase):
    def expect_steps(self, verbs, steps):
        output = self.debug(f"{verbs}; {FINISH}", "many_calls", "--verbose", *NO_RERUN)
        self.expect_values(output, step=steps)
        self.assertIn(f"sum {sum(range(120000, 200000))}", output)
        self.assertNotIn("hits per second", output)

    def test_arguments_in_registers(self):
        self.expect_steps(f"catch MPI_Send peer 0 tag 7; run; {TWO_STOPS}", "149999 199999")

    def test_arguments_on_the_stack(self):
        self.expect_steps(f"catch recv peer 0 tag 7; run; {TWO_STOPS}", "149999 199999")

    def test_ignore_count(self):
        self.expect_steps(f"catch MPI_Send ignore 123456; run; {TWO_STOPS}", "123456 123457")

    def test_ignore_count_of_several_functions(self):
        self.expect_steps(f"catch message tag 7 ignore 3; run; {TWO_STOPS}", "99999 149999")

    def test_condition_after_the_filter(self):
        self.expect_steps(f"catch MPI_Send tag 7 ignore 1 if step > 60000; run; {TWO_STOPS}", "149999 199999")

    def test_the_past(self):
        self.expect_steps(f"break {at('END', 'many_calls.c')}; run; wait; point 0 3 before; stopline past; go; "
                          f"catch send tag 7; continue; {TWO_STOPS}; undo; print step; verify; present",
                          "49999 99999 49999")

    def test_backwards(self):
        self.expect_steps(f"break {at('END', 'many_calls.c')}; run; wait; catch MPI_Send tag 7; reverse-continue; "
                          "print step; reverse-continue; print step; present", "199999 149999")

    def test_reason_for_gdb(self):
        output = self.debug("catch MPI_Send if step == 5100; run; wait; print step", "many_calls", "--verbose")
        self.expect_values(output, step="5100")
        self.assertRegex(output, r"MPI_Send slows rank 0 to \d+ hits per second.*only the peer and the tag")


if __name__ == "__main__":
    unittest.main()
