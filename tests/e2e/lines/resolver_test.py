"""Breakpoints and the questions agree about a line, and lost operands get their true values or none."""
import re
import unittest

from lines_test import EXITED, NO_RERUN, LineCase, counts, job, rows, written


class Tests(LineCase):
    def agreed_counts(self, source, flags, *markers):
        """By marker: the count of the line, which its logpoint, `why` and `values` must have too."""
        self.compile(source, *flags.split())
        logpoints = "".join(f'log {self.at(one)} "passed {one}"; ' for one in markers)
        questions = "".join(f"; why {self.at(one)}; values 0 at {self.at(one)} summary" for one in markers)
        program = "env", "OMP_NUM_THREADS=2", "OMP_WAIT_POLICY=passive", "./app"
        messages = self.script(logpoints + "run; wait exited; logs", *NO_RERUN, *job(*program, ranks=1))
        lines, *answers = self.replies(EXITED + f"counts {source}" + questions, *program)
        found = {}
        for marker, why, values in zip(markers, answers[::2], answers[1::2], strict=True):
            line, reason, visits = self.line(marker), why["data"]["reasons"][0], values["data"]["visits"][0]
            found[marker] = counts(lines)[line]
            self.assertEqual((reason["line"], visits["location"]["line"]), (line, line), marker)
            self.assertEqual([reason["runs"], visits["count"], len(re.findall(rf"passed {marker}$", messages, re.M))],
                             [found[marker]] * 3, marker)
        return found

    def test_agreement_in_a_template(self):
        self.assertEqual(self.agreed_counts("energy.cpp", "-O2", "SQUARE", "ADD"), {"SQUARE": 5, "ADD": 5})

    def test_agreement_in_optimised_fortran(self):
        self.assertEqual(self.agreed_counts("sweeps.f90", "-O2 -fno-inline", "FORWARD", "BACKWARD", "BUFFERED",
                                            "WHOLE", "ALLOCATE"),
                         {"FORWARD": 20, "BACKWARD": 10, "BUFFERED": 20, "WHOLE": 1, "ALLOCATE": 1})

    def test_work_before_its_condition(self):
        self.assertEqual(self.agreed_counts("sweeps.f90", "-O2 -fno-inline", "HOISTED"), {"HOISTED": 5})

    def test_agreement_about_misplaced_rows(self):
        self.assertEqual(self.agreed_counts("sweeps.f90", "-O0", "FORWARD", "GENERIC"), {"FORWARD": 20, "GENERIC": 2})
        self.assertEqual(self.agreed_counts("schemes.f90", "-O0", "DEFAULT"), {"DEFAULT": 0})
        self.assertEqual(self.agreed_counts("branches.c", "-fopenmp", "CLIP", "CASE"), {"CLIP": 0, "CASE": 1})

    def test_last_test_of_an_optimised_loop(self):
        for level in "-O0", "-O2":
            self.compile("sweeps.f90", level, "-fno-inline")
            lines, = self.replies(EXITED + "counts forward")
            self.assertEqual(counts(lines)[self.line("HEAD")], 4 * (5 + 1), level)

    def values_by_level(self, *questions):
        shown = []
        for level in "-O0", "-O2":
            self.compile("sweeps.f90", level, "-fno-inline")
            verbs = "; ".join(f"values {text} at {self.at(marker)}" for text, marker in questions)
            replies = self.replies(EXITED + verbs, options=["--debug-log", "log"])
            shown.append([list(rows(one).values()) for one in replies])
        return shown

    def test_lost_counters(self):
        true, shown = self.values_by_level(("100 * j + i", "FORWARD"), ("u(i - 1, j)", "FORWARD"),
                                           ("100 * j + i", "BACKWARD"), ("100 * j + i", "ACROSS"),
                                           ("line(2, i - 1)", "BUFFERED"))
        self.assertEqual(shown, true)
        self.assertNotIn("gdb evaluates", (self.folder / "log").read_text())

    def test_counters_that_cannot_be_derived(self):
        (pairs, outer), (vector_pairs, lost_outer) = self.values_by_level(("i", "PAIRS"), ("j", "SHRINKING"))
        self.assertLessEqual(set(vector_pairs), {None, *pairs[::2]})
        self.assertEqual([one or true for one, true in zip(lost_outer, outer, strict=True)], outer)

    def test_counters_with_false_locations(self):
        self.compile("sweeps.f90", "-O2", "-fno-inline", "-fopenmp")  # with which no counter is derived
        replies = self.replies(EXITED + f"values j at {self.at('BACKWARD')}; values j at {self.at('ACROSS')}")
        for values, true in zip(replies, (["2"] * 5 + ["4"] * 5, list("1234") * 5), strict=True):
            if list(rows(values).values()) not in (true, [None] * len(true)):
                self.assertIn("may not keep the counter j up to date", str(values["data"]["notes"]))

    def test_removed_first_assignment(self):
        self.compile("sweeps.f90", "-O2", "-fno-inline")
        values, = self.replies(EXITED + f"values width at {self.at('HALVED')}")
        self.assertIn(f"at line {self.line('HALVED') - 1} may still be pending", str(values["data"]["notes"]))

    def test_lost_counter_at_a_stop(self):
        self.compile("sweeps.f90", "-O2", "-fno-inline")
        shown, chain, writes = self.replies(
            f"break {self.at('BACKWARD')} if i == 3 .and. j == 4; run; wait; print 100 * j + i; origin w(i, j); "
            "present; writes w(i, j)")
        self.assertEqual(shown["data"]["values"][0]["value"], "403")
        self.assertEqual(chain["data"]["links"][1]["location"]["line"], self.line("FORWARD"))
        self.assertEqual(written(writes), [("1", self.line("FORWARD"))])

    def test_lost_pointer(self):
        self.compile("rows.cpp", "-O2")
        lost, shown, writes, chain = self.replies(
            f"break {self.at('LATE')}; run; wait; print entries; print entries[1]; writes entries[1]; "
            "origin entries[1]")
        self.assertEqual([one["data"]["values"][0]["value"] for one in (lost, shown)], ["<optimized out>", "6"])
        self.assertEqual(written(writes), [("6", self.line("DOUBLE"))])
        self.assertEqual(chain["data"]["links"][1]["location"]["line"], self.line("DOUBLE"))


if __name__ == "__main__":
    unittest.main()
