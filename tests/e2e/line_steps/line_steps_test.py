"""Steps on lines that loop. By single instructions, each of the large loops would take hours."""
import json
import re
import subprocess
import sys
import unittest
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[1] / "claims"))
from claims_case import ClaimsCase, job  # noqa: E402

PROGRAMS = Path(__file__).resolve().parent / "programs"


class Tests(ClaimsCase):
    def build(self, source, *options):
        self.source = PROGRAMS / source
        compiler = {".f90": "mpif90", ".cpp": "mpicxx", ".c": "mpicc"}[self.source.suffix]
        subprocess.run([compiler, "-g", self.source, *options, "-o", "app"], cwd=self.folder, check=True, timeout=120)

    def replies_of(self, verb, verbs, size):
        self.output = self.script("; ".join(verbs), "--json", *job("./app", size, ranks=1))
        found = [json.loads(one) for one in self.output.splitlines() if one.startswith("{")]
        return [reply["data"] for reply in found if reply["verb"] == verb]

    def lines_after(self, moves, size, stop="tbreak {}"):
        verbs = [stop.format(self.at("FIRST")), "run", "wait"]
        verbs += [verb for move in moves for verb in (move, "wait", "ranks")]
        return [data["ranks"][0]["location"]["line"] for data in self.replies_of("ranks", verbs, size)]

    def lines_of_plain_gdb(self):
        """The lines at which `next` stops with tiny loops, up to the last one."""
        commands = [f"break {self.at('FIRST')}", "run", "delete", *["next", "info line"] * 16]
        output = subprocess.run(["gdb", "-nx", "-batch", *(f"-ex={one}" for one in commands), "--args", "./app", "3"],
                                cwd=self.folder, env=self.environment, capture_output=True, text=True,
                                timeout=120).stdout
        lines = [int(one) for one in re.findall(r"^Line (\d+) of", output, re.M)]
        return lines[:lines.index(self.line("LAST")) + 1]

    def expect_stops_of_gdb(self, size):
        expected = self.lines_of_plain_gdb()
        self.assertEqual(self.lines_after(["next"] * len(expected), size), expected)
        return expected

    def test_array_statements(self):
        self.build("array.f90")
        self.assertEqual(len(self.expect_stops_of_gdb(2000)), 4)

    def test_step_into_array_statements(self):
        """The statements call only the maths library."""
        for options in ((), ("-O2",)):
            self.build("array.f90", *options)
            lines = self.lines_after(["step into"] * 4, 2000)
            self.assertEqual(lines, list(range(self.line("FIRST") + 1, self.line("LAST") + 1)))

    def test_step_into_enters_a_call_in_a_loop(self):
        self.build("loops.cpp")
        lines = self.lines_after(["step into"] * 3, 5_000_000)
        self.assertEqual(lines, [self.line("FIRST") + 1, self.line("CALLS"), self.line("if (value == limit)")])

    def test_long_lines(self):
        self.build("long_lines.c")
        self.assertEqual(len(self.expect_stops_of_gdb(3)), 9)
        output = self.script(f"tbreak {self.at('FIRST')}; run; wait; next; wait; expect print v[1] = 8; undo; "
                             "expect print v[1] = 0; next; wait; next; wait; ranks", *job("./app", 0, ranks=1))
        self.assertRegex(output, rf"SIGSEGV.*long_lines\.c:{self.line('FIRST') + 1}")

    def test_step_at_a_crash(self):
        """The rank neither enters MPI's handler of the signal, nor loses its place in a recording."""
        crashed = "expect state 0 stopped by signal; stack"
        verbs = f"next; wait; {crashed}; undo; {crashed}; redo; {crashed}"
        for level in ("-O0", "-O2"):
            self.build("long_lines.c", level)
            self.assertNotRegex(self.script(f"run; wait; {verbs}", *job("./app", 0, ranks=1)), "handler|warning")
        self.stopline("record", "--last", "60s", *job("./app", 0, ranks=1), code=139)
        output = self.script(f"-next; {crashed}; -continue; {crashed}", "open", "run.stopline")
        self.assertEqual(output.count("warning: The run of rank 0 has ended with this signal"), 2, output)

    def test_array_statement_counts_once(self):
        self.build("array.f90")
        output = self.script(f"break {self.at('LAST')}; run; wait; counts array.f90", *job("./app", 30, ranks=1))
        counts = {int(line): int(count) for count, line in re.findall(r"(?m)^ +(\d+) +(\d+)  ", output)}
        self.assertEqual([counts[self.line("FIRST") + i] for i in range(4)], [1] * 4)

    def test_statement_after_an_array_statement_in_a_region(self):
        self.build("region.f90", "-fopenmp")
        output = self.script(f"break {self.at('NEXT')} if i == 3; run; wait; expect where 0 {self.at('NEXT')}; delete; "
                             f"break {self.at('LAST')}; continue; wait; counts region.f90", *job("./app", ranks=1))
        counts = {int(line): int(count) for count, line in re.findall(r"(?m)^ +(\d+) +(\d+)  ", output)}
        self.assertEqual([counts.get(self.line(marker)) for marker in ("FIRST", "NEXT")], [4, 4])

    def test_optimised_array_statements(self):
        self.build("array.f90", "-O2")
        lines = self.lines_after(["next"] * 4, 2000)
        self.assertEqual(lines, list(range(self.line("FIRST") + 1, self.line("LAST") + 1)))

    def test_calls_exceptions_and_returns(self):
        self.build("loops.cpp")
        self.assertIn(self.line("CAUGHT"), self.expect_stops_of_gdb(5_000_000))

    def test_optimised_loops(self):
        """gdb also stops at the line of `catch`, which has no statement of its own."""
        self.build("loops.cpp", "-O2")
        expected = [line for line in self.lines_of_plain_gdb() if line != self.line("} catch")]
        self.assertIn(self.line("CAUGHT"), expected)
        self.assertEqual(self.lines_after(["next"] * len(expected), 5_000_000), expected)

    def test_undo_and_reverse_step(self):
        self.build("array.f90")
        moves = ["next", "next", "undo", "redo", "reverse-next"]
        self.assertEqual([line - self.line("FIRST") for line in self.lines_after(moves, 300)], [1, 2, 1, 2, 1])

    def test_from_a_conditional_breakpoint(self):
        self.build("array.f90")
        self.assertEqual(self.lines_after(["next"], 2000, stop="break {} if n > 1"), [self.line("FIRST") + 1])

    def test_breakpoint_in_a_call_ends_the_step(self):
        self.build("loops.cpp")
        verbs = [f"break {self.at('CALLS')}", "run", "wait", "break add if value == 900", "next", "wait", "print value"]
        self.assertEqual(self.replies_of("print", verbs, 1000)[0]["values"][0]["value"], "900")

    def test_threads(self):
        self.build("team.c", "-fopenmp")
        verbs = [f"tbreak {self.at('FIRST')}", "run", "wait", "print &own", "next", "wait", "next", "wait",
                 "print &own", "print own"]
        before, after, own = (one["values"][0]["value"] for one in self.replies_of("print", verbs, 5_000_000))
        self.assertEqual((after, own), (before, "5000000"))


if __name__ == "__main__":
    unittest.main()
