"""The questions with which a user goes on from an explanation: origins, writers of files, and the good run."""
import os
import subprocess
import unittest

from explain_case import NO_RERUN, REFERENCE, SOURCES, ExplainCase, job


def at(source, marker):
    """The place in the copy that is built."""
    lines = (SOURCES / "chains" / source).read_text().splitlines()
    name = source if source.endswith(".py") else "app" + os.path.splitext(source)[1]
    return f"{name}:{next(number for number, text in enumerate(lines, 1) if marker in text)}"


class Tests(ExplainCase):
    def command(self, source, *edits, options="-O2"):
        if source.endswith(".py"):
            return self.python(), SOURCES / "chains" / source
        return (self.build(f"chains/{source}", *edits, options=options),)

    def ask(self, verbs, command, *options, ranks=1):
        return self.script(f"run; wait exited; {verbs}", *NO_RERUN, *options, *job(*command, ranks=ranks))

    def expect_in_order(self, output, *texts):
        rest = output
        for text in texts:
            self.assertIn(text, rest, output)
            rest = rest.partition(text)[2]

    def test_merged_constants(self):
        for offset, statement in ("39", "*out = -1;"), ("-39", "*out = 1;"), ("3", "*out = 0;"):
            program = self.command("merged_store_names_other_branch.cpp", ("= 39", f"= {offset}"))
            output = self.ask('goto-output "side"; origin side[0]', program)
            self.assertIn(f"assigned to side[0]: {statement}", output)
            self.assertNotIn("note:", output)

    def test_running_maximum(self):
        output = self.ask('goto-output "dt"; origin dt', self.command("running_maximum_three_axes.c"))
        self.assertIn("cell[17].v = 50", output)
        self.assertNotIn("intermediate", output)

    def test_reused_slot(self):
        source = "unset_member_in_reused_slot.cpp"
        verbs = 'goto-output "stiffness"; origin bonds[0].length; operand auto'
        self.assertIn(f"{at(source, 'Bond bond;')}  0  uninitialised, as bond.length is not set",
                      self.ask(verbs, self.command(source)))
        for edit in ("Bond bond;", "Bond bond{};"), ("bond.to = i;", "bond.to = i, bond.length = 0;"):
            output = self.ask(verbs, self.command(source, edit))
            self.assertRegex(output, r"3\. \[0\] app\.cpp:2[23]  0  (assigned|a constant)")
            self.assertNotIn("uninitialised", output)

    def test_lost_subscript(self):
        output = self.ask('goto-output "done"; -print table[row][1]', self.command("vector_index_optimised_out.cpp"))
        self.assertIn("with the last values, table[2][1] = 2.5", output)
        self.assertIn("row is optimised out (last value 2,", output)

    def test_only_a_library_has_lines(self):
        source, library = "no_lines_beside_library_with_lines.c", self.folder / "libside.so"
        subprocess.run(["cc", "-g", "-shared", "-fPIC", "-DLIBRARY", SOURCES / "chains" / source, "-o", library],
                       check=True, timeout=300)
        program = self.command(source, options=f"-g0 -Wl,--no-as-needed {library}")
        output = self.script("catch MPI_Finalize; run; wait; -reverse-next", *NO_RERUN, *job(*program, ranks=1))
        self.assertIn("has no line information; compile the program with -g", output)

    def test_python_line_of_a_compiled_program(self):
        output = self.script("break loop.py:4; run; wait exited", *job(*self.command("cooling.c"), ranks=1))
        self.assertIn("Python breakpoints need a script that python3 runs", output)

    def test_numpy_sum(self):
        output = self.ask('goto-output "score"; origin scores[3]', self.command("numpy_row_sum_operands.py"))
        self.expect_in_order(output, "a sum of at least 2 terms", "model[3, 9] = 39")
        self.assertNotIn("result of", output)

    def test_python_flag_of_a_hang(self):
        output = self.script("run; findings wait; pause; origin team.needs_sync rank 1; operand 2", *NO_RERUN,
                             *job(*self.command("flags.py")))
        self.expect_in_order(output, f"[1] {at('flags.py', 'FLAG')}  True  assigned: self.needs_sync |=",
                             "operand 1: self.needs_sync = False", "operand 2: member = 'slow'",
                             f"{at('flags.py', 'LOOP')}  'slow'  assigned", "members = <list>")

    def test_python_integers(self):
        start = 'goto-output "own"'
        output = self.ask(f"{start}; origin own; operand 1; operand 1; {start}; origin counts[1]; {start}; "
                          "origin options['mode']; -origin total + 1", self.command("flags.py"))
        links = ("SHARE", 1001), ("CALL", 1001), ("TOTAL", 1001), ("ITEM", 1000), ("ENTRY", "'implicit'")
        self.expect_in_order(output, *(f"{at('flags.py', marker)}  {value}  assigned" for marker, value in links))
        self.assertIn("total + 1 is not stored data", output)

    def test_lines_of_files(self):
        show = "where; print step rank 1"
        output = self.ask(f'goto-output "step 7 " in table1.txt; {show}; goto-output converged 599 in table1.txt; '
                          f'{show}; goto-output "time 2.25" in log1.txt rank 1; {show}; -goto-output time in log0.txt; '
                          "-goto-output energy in log0.txt; -goto-output time in none.txt; "
                          "-goto-output include in app.cpp", self.command("tables.cpp"), ranks=2)
        self.expect_in_order(output, at("tables.cpp", "ROW"), "step = 7\n", at("tables.cpp", "EQUAL"), "step = 598\n",
                             at("tables.cpp", "STREAM"), "step = 9\n")
        for error in "each write such a line", "log0.txt has 0 such lines", "none.txt cannot be read", "no rank writes":
            self.assertIn(error, output)
        self.assertNotIn("may not be exact", output)

    def test_lines_of_fortran_and_python(self):
        for source in "tables.f90", "tables.py":
            output = self.ask('goto-output "4.5" in table.txt; where; print step', self.command(source, options="-O0"))
            self.expect_in_order(output, at(source, "ROW"), "step = 3\n")

    def warmer(self, good_ranks, options="-O0"):
        self.record(self.build("chains/cooling.c", name="good", options=options), ranks=good_ranks)
        return self.command("cooling.c", ("rate = 0.5", "rate = 0.25"), options=options)

    def test_good_run(self):
        output = self.script(
            f"break {at('cooling.c', 'COOL')} if step == 1 && i == 2; run; wait; focus 1; print u; good print u; "
            "good origin u[1]; good print i; good print u rank 0; focus all; delete 1; catch MPI_Allreduce; continue; "
            "wait; good print u rank 0; delete 2; continue; wait exited; goto-output clipped rank 0; "
            "-good print u rank 0; -good continue", *NO_RERUN, *REFERENCE, *job(*self.warmer(2)))
        self.expect_in_order(output, "[1] u = {8, 12, 64, 80}", "good run, rank 1 at good.c:16",
                             "[1] u = {32, 48, 128, 160}", "48  assigned to u[1]", "[1] i = 1",
                             "[0] u = {16, 32, 96, 128}", "[0] u = {16, 32, 48, 64}")
        self.assertIn(f"no corresponding place: the runs part at {at('cooling.c', 'TEST')}", output)
        self.assertIn("`continue` is no question", output)

    def test_good_run_optimised(self):
        output = self.ask('goto-output "step 1" rank 1; good print total', self.warmer(2, "-O3"), *REFERENCE, ranks=2)
        self.assertIn("[1] total = 48\n", output)

    def test_good_run_with_other_ranks(self):
        output = self.ask('goto-output "step 1" rank 0; -good print total; good goto-output "step 1"; '
                          "good print total; good values total at good.c:20; -good print total rank 1",
                          self.warmer(1), *REFERENCE, ranks=2)
        self.assertIn("it has another number of ranks", output)
        self.assertIn("the good run cannot be replayed", output)
        self.expect_in_order(output, "[0] total = 16\n", "good run:", "32", "16", "8")

    def test_good_run_in_python(self):
        command = self.command("tables.py")
        self.stopline("record", "--data=all", "-o", "good.stopline", *job(*command, ranks=1))
        output = self.script(f"break {at('tables.py', 'ROW')} if step == 3; run; wait; print mass; good print mass",
                             *NO_RERUN, *REFERENCE, *job(*command, "double", ranks=1))
        self.expect_in_order(output, "mass = 9.0", "mass = 4.5")


if __name__ == "__main__":
    unittest.main()
