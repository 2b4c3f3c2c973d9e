"""Names that gdb's own lookup gets wrong, Fortran's reductions, and stops at optimised lines."""
import json
import re
import shutil
import subprocess
import sys
import unittest
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[1] / "checkpoints"))
from checkpoint_case import MPI, NO_RERUN, Case, job  # noqa: E402

SOURCES = Path(__file__).resolve().parent / "programs"
LINES = {mark: f"{path.name}:{number}" for path in SOURCES.iterdir()
         for number, line in enumerate(path.read_text().splitlines(), 1)
         for mark in re.findall(r"[*!] ([A-Z]+)(?: \*/)?$", line)}


def answer(reply):
    """The values of rank 0, or the error. A value with a doubt is a pair."""
    data = reply["data"]
    found = data.get("visits", [{}])[0].get("values") or data.get("values") or data.get("answers")
    if found and "doubt" in found[0]:
        return found[0]["value"], found[0]["doubt"]
    if found:
        return " ".join(one.get("value", one.get("error")).strip() for one in found)
    return reply["error"]["message"] if "error" in reply else "\n".join(reply["text"])


class Tests(Case):
    maxDiff = None

    def build(self, compiler, words):
        shutil.copytree(SOURCES, self.folder, dirs_exist_ok=True)
        subprocess.run([shutil.which(f"{compiler}.{MPI}") or compiler, "-g", *words.split()], cwd=self.folder,
                       check=True, timeout=120)

    def check(self, *steps, ranks=1):
        """A step is some verbs, or a verb with its answer. @MARK is a line."""
        verbs = "; ".join(step if isinstance(step, str) else f"-{step[0]}" for step in steps)
        output = self.script(re.sub(r"@([A-Z]+)", lambda mark: LINES[mark[1]], verbs), "--json", *NO_RERUN,
                             *job("./a.out", ranks=ranks))
        replies = zip(verbs.split("; "), map(json.loads, re.findall("^{.*", output, re.M)))
        self.assertEqual([(verb[1:], answer(reply)) for verb, reply in replies if verb[0] == "-"],
                         [step for step in steps if not isinstance(step, str)])
        return output

    def check_modules(self):
        self.check("break @ADVANCE if step == 2; run; wait",
                   ("print step", "2"), (r'printf "%d %d\n", step, n', "2 100"), ("whatis dt", "type = real(kind=8)"),
                   ("across n", "100"), ("print timers::n", "11"),
                   ("print twice", "twice is ambiguous. Write state::twice or timers::twice."),
                   "condition 1 dt > 0; continue; wait", ("print step", "3"),
                   "condition 1 n == 100 .and. step == 1; reverse-continue", ("print step", "1"),
                   "present; delete all; set var n = 5", ("print state::n", "5"), ("print timers::n", "13"))

    def test_modules(self):
        self.build("mpifort", "state.f90 solver.f90")
        self.check_modules()

    def test_module_in_a_library(self):
        self.build("mpifort", "-shared -fPIC state.f90 -o libstate.so")
        self.build("mpifort", f"solver.f90 {self.folder}/libstate.so")
        self.check_modules()
        self.check("run; wait exited", ("values n + step at @ADVANCE", "101 102 103"))

    def test_private_name_without_its_source(self):
        self.build("mpifort", "state.f90 solver.f90")
        self.check("run; wait exited", ("values n at @ADVANCE", "100 100 100"))
        (self.folder / "solver.f90").unlink()
        self.check("break @ADVANCE; run; wait", ("print step", "1"),
                   ("print n", "n is ambiguous. Write state::n or timers::n."))

    def test_function_in_a_condition(self):
        self.build("mpifort", "state.f90 solver.f90")
        output = self.script(f"start; wait; -break {LINES['ADVANCE']} if time > 2", *job("./a.out", ranks=1))
        self.assertIn('No symbol "time" is a variable at this line. Only a function has that name.', output)

    def test_reductions(self):
        self.build("mpifort", "state.f90 solver.f90")
        results = {"sum(u)": "-15", "maxval(abs(u))": "20", "minval(u(:,1))": "1", "sum(u(0:2:2,step) * dt)": "-9.5",
                   "sum(cells%mass)": "4.25", "maxval(cells(1:2)%id) + 1": "3", "sum(u(:,1) - u(:,2))": "21",
                   "maxval(u - minval(u))": "21", "sum(u(2:1,1))": "0"}
        self.check("break @ADVANCE if any(u < -15); run; wait",
                   *((f"print {text}", result) for text, result in results.items()),
                   ("print any(isnan(u))", ".FALSE."), ("whatis sum(cells%mass)", "type = real*4"),
                   ("print sum(never)", "never is not allocated."),
                   ("print sum(n)", "sum(n) cannot be computed: sum() takes one array."),
                   ("print sum(u(:,1) + u(0,:))",
                    "sum(u(:,1) + u(0,:)) cannot be computed: the arrays differ in shape."),
                   "delete all; continue; wait exited",
                   *((f"values step == 2 .and. {text} == {result} at @ADVANCE", "0 1 0")
                     for text, result in results.items()),
                   ("values sum(u(0:step,1)) at @ADVANCE", "2 3 subscript out of bounds"))

    def test_later_declaration(self):
        self.build("mpicxx", "-DOMPI_SKIP_MPICXX hidden.cpp")
        self.check("break @BEFORE if count == 100 && round == 2; run; wait",
                   ("print count", "100"), ("whatis count", "type = int"), "expect not locals contains count",
                   "expect thread apply 1 print count contains 100",
                   "delete all; continue; wait exited",
                   ("values count at @BEFORE", "100 100 100"), ("values count + ::count at @AFTER", "112 117 122"))

    def test_pending_store(self):
        """The structure is in registers, where gdb 13 aborts at a comparison of a member."""
        self.build("mpicxx", "-O2 -DOMPI_SKIP_MPICXX hidden.cpp")
        doubt = "the assignment at line 24 may still be pending"
        output = self.check("break @BEFORE if pair.second == 10; run; wait", ("across round", "2"),
                            "delete all; break @LOOP if count > 0; continue; wait",
                            ("across count", ("100", doubt)), ("across rounds", "3"),
                            (r'printf "%d\n", count', ("100\n", doubt)), ("print count", ("100", doubt)),
                            f"delete all; continue; wait exited; expect values count at @LOOP contains {doubt}")
        self.assertIn(f"can miss stops: {doubt}", output)

    def test_pending_allocation(self):
        self.build("mpif90", "-O2 -fno-inline allocated.f90")
        doubt = "the assignment at line 12 may still be pending"
        self.check("break @FRESH; break @SETTLED; run; wait",
                   f"expect print heap contains {doubt}; expect print ubound(heap, 1) contains {doubt}",
                   "continue; wait", ("print heap", "(3, 3)"), ("print ubound(heap, 1)", "5"))

    def test_marks_stay_out_of_values(self):
        self.build("mpicxx", "-O2 -DOMPI_SKIP_MPICXX optimised.cpp")
        first, second = (f"the assignment at line {number} may still be pending" for number in (47, 48))
        self.check('log @TALLY "sum {tally.sum}."; break @TALLY; run; wait',
                   ("logs", f"[0] sum 100.\n[0]     tally.sum: {first}"),
                   ("parts tally", f"[0] sum = 100  int\n[0]     {first}\n[0] other = 2  int"),
                   f"expect array totals contains {second}; expect across totals[1] contains {second}",
                   "delete all; break @STORED; continue; wait",
                   ("parts tally", "[0] sum = 2705  int\n[0] other = 2  int"),
                   "expect not array totals contains pending")

    def test_optimised_cxx(self):
        self.build("mpicxx", "-O2 -DOMPI_SKIP_MPICXX optimised.cpp")
        self.check("break @METHOD; break @FILLED if factor[5] > 5; break @INLINED if given == 37; run; wait",
                   ("print used[1]", "3"), "expect print unused contains the caller may not have stored unused",
                   ("print limit", "limit is optimised out: gdb finds no debug information for it here."),
                   "continue; wait", ("print 2 * factor[5]", "11"),
                   "continue; wait", ("print given", "37"), "expect locals contains given = 37")

    def test_past_at_an_inlined_call(self):
        """Only gdb has the operator &."""
        self.build("mpicxx", "-O2 -DOMPI_SKIP_MPICXX optimised.cpp")
        self.check("run; wait exited", ("values given & 7 at @FIRST", "5"), ("values number & 7 at @CALL", "5"),
                   "when turn == 3 at @STORED; break @FIRST if (given & 7) == 4; break @FILLED",
                   "reverse-continue; expect where 0 @FILLED")

    def test_rows_of_variable_length(self):
        self.build("mpicc", "rows.c")
        self.check("break @ELEMENT if u[j][i] == 13; run; wait", ("print 10 * j + i", "23"),
                   ("print u[2][3]", "13"), ("print u[2]", "{0, 0, 0, 13, 0}"))

    def test_statement_at_the_top_of_a_loop(self):
        self.build("mpicc", "-O2 rows.c")
        self.check('log @ELEMENT "{i}"; run; wait exited', ("logs", "\n".join(f"[0] {n % 5}" for n in range(20))))

    def test_statics_of_a_region(self):
        self.build("mpicc", "-fopenmp statics.c")
        self.check("break @REGION if calls == 103; run; wait", ("print seen[1]", "3.5"),
                   "expect locals contains seen = {0, 3.5}; break @HOST; continue; wait",
                   ("print calls", "103"), "delete all; continue; wait exited",
                   ("values calls + seen[1] at @REGION", "102.5 106.5 112.5"))

    def test_saved_variable_and_default_real(self):
        self.build("mpifort", "-fopenmp saved.f90")
        truths = {"dt == 0.2": True, "(-0.2.eq.-dt)": True, "dt > 0.2": False, "dt == 0.2d0": False,
                  "wide == 0.2": True}
        self.check("break @SAVED if dt == 0.2; run; wait", ("print calls", "103"),
                   *((f"print {text}", ".TRUE." if holds else ".FALSE.") for text, holds in truths.items()),
                   "continue; wait exited", ("values calls at @SAVED", "101 103 106"),
                   *((f"values i == 2 .and. {text} at @SAVED", f"0 {holds:d} 0") for text, holds in truths.items()))

    def test_stop_after_calls(self):
        self.build("mpifort", "-O2 stencil.f90")
        first = "abs(total - 133.33) < 0.01"
        self.check("break @REPORT; run; wait; focus 0", (f"across {first}", ".TRUE."),
                   ("across mod(7, 4)", "3"),  # the line's mod(...) == 0 is no assignment
                   "focus all; delete all; continue; wait exited; focus 0",
                   (f"values {first} at @REPORT", "1" + " 0" * 59), ranks=2)


if __name__ == "__main__":
    unittest.main()
