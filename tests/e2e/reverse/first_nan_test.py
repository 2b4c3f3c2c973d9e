"""Going to the operations that make NaNs and infinities."""
import re
import unittest

from reverse_case import ReverseCase, answers, at


def operations(answer):
    """The mark, rank, line and value of each."""
    return re.findall(r"^([* ]) operation \d+: \[(\d+)\] (\S+)  after event \d+  (\S+)", answer, re.M)


def line(marker):
    return at(marker, "exceptions.c")


class Tests(ReverseCase):
    def root(self, program, *options):
        root = at("ROOT", "nan_from_root.cpp")
        output = self.debug("run; wait exited; first-nan; operand 1; operand 1", program, *options, ranks=3)
        answer = answers(output, "first-nan")[0]
        self.assertEqual(operations(answer), [("*", "2", root, "-nan")])
        self.assertRegex(answer, r"after event 604 .*\n(.*\n)+    operand 1: (energy|u.cells\[500\] in main) = -6\n")
        self.assertRegex(output, rf"{at('SPOIL', 'nan_from_root.cpp')}  -6  assigned")

    def test_root(self):
        self.root("nan_from_root_cpp", "--checkpoint-interval", "500events")

    def test_optimised_root(self):
        self.root("nan_from_root_O2")

    def test_origin_leaves_the_final_sum_in_one_link(self):
        output = self.debug("run; wait exited; goto-output total; origin total rank 0; operand; operand",
                            "nan_from_root_cpp", ranks=3)
        self.assertRegex(answers(output, "operand")[0],
                         r"mine \+= u\(i\);\n.*\n(.*\n)?  \* operand \d: u.cells\[\d+\] = -nan")

    def lines(self, program):
        output = self.debug(f"""run; wait exited; first-nan; expect where 1 {line('HARMLESS')}; first-nan next
            expect where 0 {line('OVERFLOW')}; first-nan next; expect where 1 {line('LOGARITHM')}; -first-nan next
            first-nan 2; -first-nan 4""", f"{program} lines", "--checkpoint-interval", "16events", ranks=2, exact=False)
        found = answers(output, "first-nan")
        self.assertEqual(operations(found[4]),
                         [(" ", "1", line("HARMLESS"), "-nan"), ("*", "0", line("OVERFLOW"), "inf"),
                          (" ", "1", line("LOGARITHM"), "-nan")])
        self.assertIn("invalid operation, 0 / 0", found[0])
        self.assertIn("operand 1: huge = 1e+200\n", found[1])
        self.assertIn("operand 1: negative = -2\n", found[2])
        self.assertIn("no further line has made a NaN or an infinity", output)
        self.assertIn("the list has no operation 4", output)

    def test_lines(self):
        self.lines("exceptions_c")

    def test_optimised_lines(self):
        self.lines("exceptions_O2")

    def test_worker(self):
        for program, index in ("exceptions_c", "6"), ("exceptions_O2", "<optimized out>"):
            output = self.debug(f"run; wait exited; first-nan; expect print i rank 1 = {index}", f"{program} worker",
                                "--checkpoint-interval", "16events", ranks=2, exact=False)
            self.assertEqual(operations(output), [("*", "1", line("WORKER"), "inf")])
            self.assertIn("operand 1: cells[6] = 0\n", output)

    def test_cleared_flags(self):
        output = self.debug("run; wait exited; -first-nan; first-nan all", "exceptions_c cleared",
                            "--checkpoint-interval", "16events", ranks=2)
        self.assertRegex(output, "no operation was found .* use `first-nan all`")
        self.assertEqual(operations(output), [("*", "1", line("OVERFLOW"), "inf")])

    def test_the_future_is_not_searched(self):
        output = self.debug(f"break {line('OVERFLOW')}; run; wait stopped 1; pause; -first-nan",
                            "exceptions_c cleared", ranks=2)
        self.assertIn("no operation was found", output)


unittest.main()
