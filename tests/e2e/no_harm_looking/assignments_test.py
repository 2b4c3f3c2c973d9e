"""Only `set var`, `call` and a `print` of a whole assignment may assign."""
import unittest

from looking_case import SOURCES, LookingCase, job, line


class Tests(LookingCase):
    def expect_refusals(self, before: str, refused: list[str], after: str, *command: object) -> str:
        verbs = "; ".join([before, *(f"-{verb}" for verb in refused), after])
        output = self.script(verbs, "--rewind", "checkpoint", *job(*command, ranks=1))
        for verb in refused:
            answer = output.split(f"> -{verb}\n" if f"> -{verb}\n" in output else f"> {verb}\n")[1].split("\n> ")[0]
            self.assertRegex(answer, "would change the program|would take the keyword", verb)
        return output

    def test_keyword_arguments(self) -> None:
        loop, barrier = line("LOOP", "keyword.f90"), line("BARRIER", "keyword.f90")
        output = self.expect_refusals(
            f"break {loop} if turn == size(a, dim=1) - 2; log {barrier} \"upper {{ubound(a, dim=2)}}\"; "
            "run; wait; "
            "expect print turn = 2; expect print size(a, dim=1) = 4; expect print lbound(dim=2, array=a) = 2; "
            "expect print size(a, kind=8) = 20; expect across ubound(a, DIM = 2) contains [0] 6; "
            "expect display size(a, dim=2) contains = 5; expect print/x size(a, dim=2) contains 0x5; "
            "set var a(2, 2) = size(a, dim=2); expect print a(2, 2) = 5; expect print dim /= 3 = .FALSE.",
            ["print a(dim=1, 2)", "across dim = 1", "set var turn = a(dim=1, 2)", "print size(a(dim=1, :))",
             "gdb 0 print size(a, dim=1)", "array a(dim=1, :)", f"break {barrier} if dim = 1",
             f"break {barrier} if size(a(dim=1, :)) > 0"],
            "continue; wait exited; expect logs contains upper 6; output", self.compile("keyword.f90"))
        self.assertIn("[0] corners 8 7\n", output)

    def test_c_expressions(self) -> None:
        start, work, end = (line(marker, "counts.c") for marker in ("START", "WORK", "END"))
        output = self.expect_refusals(
            f"break {start}; run; wait",
            ["print table[calls++]", "print (calls = 1) > 0", "print ++calls + 1", "print calls = 1, 2",
             "print AFTER_NEXT", "print/x table[--calls]", "print/x NEXT", 'printf "%d", calls += 2',
             "across calls = 1", "across ++calls", "across NEXT", "display calls++", "parts table[calls++]",
             "array table[calls++]@2", "watch table[calls++]", "watch wanted if calls = 1",
             "expect print calls++ = 10", "expect print calls = 4 contains 4", "gdb 0 output calls++",
             f"break {work} if calls = 1", f"break {work} if AFTER_NEXT > 20", "break work if calls /= 2",
             "condition 1 calls <<= 1", f'log {work} "{{calls++}}"', f"values calls++ at {start}"],
            f"break {end}; continue; wait; expect print calls = 10; print wanted = 2; print wanted++; "
            "set var wanted *= table[2]; call wanted += 10; continue; wait exited; output",
            self.compile("counts.c", "-g3"))
        self.assertIn("[0] calls 10 wanted 16\n", output)

    def test_condition_before_the_launch(self) -> None:
        output = self.script(f"-break {line('WORK', 'counts.c')} if calls = 1; -break work if calls++ > 20; run; "
                             "wait exited; output", *job(self.compile("counts.c"), ranks=1))
        self.assertEqual(output.count("would change the program. To compare, write ==."), 4, output)
        self.assertIn("[0] calls 10 wanted 0\n", output)

    def test_python_expressions(self) -> None:
        start, end = line("START", "counts.py"), line("END", "counts.py")
        output = self.expect_refusals(
            f"break {start}; run; wait",
            ["print (calls := 1)", "across calls = 1", "across [calls := 1]", "display calls += 1",
             "array [(calls := 1)]", f"break {end} if (calls := 1)", f'log {end} "{{(calls := 1)}}"'],
            "expect print dict(calls=1) = {'calls': 1}; print calls += 2; continue; wait exited; output",
            self.python(), SOURCES / "counts.py")
        self.assertIn("[0] calls 12\n", output)


if __name__ == "__main__":
    unittest.main()
