"""Stops, origins and races in the code of Clang, Flang, icx and GCC."""
import collections
import re
import subprocess
import sys
import unittest
from pathlib import Path

from compilers import command, toolchain

sys.path.append(str(Path(__file__).resolve().parents[1] / "checkpoints"))
from checkpoint_case import NO_RERUN, Case, job  # noqa: E402

PROGRAMS = Path(__file__).resolve().parent / "programs"
APP = job("./app", ranks=1)


class Tests(Case):
    def build(self, family, source, *options):
        self.source = PROGRAMS / source
        subprocess.run(command(family, "-g", self.source, *options, "-o", "app"), cwd=self.folder, check=True,
                       timeout=300)

    def at(self, marker):
        lines = enumerate(self.source.read_text().splitlines(), 1)
        return f"{self.source.name}:{next(number for number, text in lines if text.endswith(' ' + marker))}"

    def debug(self, verbs):
        return self.script(verbs, *NO_RERUN, *APP)

    def origin(self, expression):
        return self.debug(f"break {self.at('END')}; run; wait; origin {expression}")

    def races(self, *arguments):
        output = self.stopline("check", "--threads", *APP, *arguments, code=None)
        self.assertIn("has covered the whole history", output)
        return re.findall(r"([\w.]+:\d+): error: .*?`(\w+)", output)

    def check_unrolled(self, family):
        self.build(family, "time_loop.c", "-O2")
        call = self.at("CALL")
        output = self.debug(f'log {call} "step {{step}}"; break {call} if step == 2; run; wait; expect where 0 {call}; '
                            f"expect print step = 2; continue; wait exited; logs; values step at {call}")
        self.assertEqual(re.findall(r"^\[0\] step (.*)", output, re.M), list("0123"), output)
        self.assertEqual(re.findall(r"visit \d: (.*)", output), list("0123"), output)
        self.assertNotRegex(output, "warning|up to date")

    def test_unrolled_by_gcc(self):
        self.check_unrolled("gcc")

    def test_unrolled_by_clang(self):
        self.check_unrolled("clang")

    def test_unrolled_calls_of_clang(self):
        if "fma" not in Path("/proc/cpuinfo").read_text():
            self.skipTest("the processor lacks FMA")
        self.build("clang", "unrolled_calls.c", "-O3", "-mfma", "-mtune=znver4")
        output = self.debug(f'log {self.at("SINE")} "sine {{i}}"; log {self.at("PRODUCT")} "product {{i}}"; '
                            "run; wait exited; logs")
        self.assertEqual(re.findall(r"^\[0\] sine (.*)", output, re.M), list("01234567"), output)
        # This counter has a location only after the increment.
        self.assertEqual(re.findall(r"^\[0\] product (.*)", output, re.M), ["<optimized out>"] * 8, output)

    def check_single_stops(self, family):
        self.build(family, "statements.cpp", "-O2")
        markers = re.findall(r"// ([A-Z]+)$", self.source.read_text(), re.M)
        output = self.debug("".join(f'log {self.at(one)} "{one}"; ' for one in markers) + "run; wait exited; logs")
        self.assertEqual(collections.Counter(re.findall(r"^\[0\] ([A-Z]+)$", output, re.M)),
                         dict.fromkeys(markers, 3), output)

    def test_single_stops_of_gcc(self):
        self.check_single_stops("gcc")

    def test_single_stops_of_clang(self):
        self.check_single_stops("clang")

    def check_vector_loop(self, family):
        self.build(family, "vector_loop.c", "-O2")
        body, doubt = self.at("BODY"), "the assignment at line 5 may not keep the counter i up to date"
        output = self.debug(f'break {body} ignore 3; break {body} if i >= 40 && i < 80; run; wait; print i')
        self.assertIn(f"i = 0\n[0]     {doubt}\n", output)
        self.assertIn(f"{body} can miss stops: {doubt}.", output)
        self.assertIn(f"{body} can miss stops: line 6 of vector_loop.c is vectorised",
                      self.debug(f'log {body} "here"; run; wait exited'))

    def test_vector_loop_of_clang(self):
        self.check_vector_loop("clang")

    def test_vector_loop_of_icx(self):
        self.check_vector_loop("icx")

    def test_region_of_clang(self):
        self.build("clang", "clang_region.c", "-O2", "-fopenmp")
        self.assertEqual(self.races(), [(self.at("RACE"), "count")])
        self.assertRegex(self.origin("b[150]"), rf"{self.at('DOUBLE')}  300  assigned .*\n.* a\[150\] = 150\n")

    def check_where(self, level):
        self.build("gcc", "where.f90", level)
        output = self.origin("ratio(36); present; origin ratio(35)")
        self.assertIn(f"{self.at('DRY')}  1008  assigned to ratio(36): ratio = 3 * b\n", output)
        self.assertRegex(output, rf"{self.at('WET')}  0.4029\d+  assigned to ratio\(35\): ratio = a / b\n")
        self.assertNotIn("line table", output)

    def test_where(self):
        self.check_where("-O0")

    def test_optimised_where(self):
        self.check_where("-O1")

    def test_where_with_equal_results(self):
        self.build("gcc", "where.f90", "-O0")
        self.assertRegex(self.origin("twice(36)"), rf"{self.at('SUM')}  672 (.*\n)+note: link 2 may be at line "
                                                   rf"{self.at('PRODUCT').split(':')[1]} instead: .* cannot tell")

    def test_eigen(self):
        self.build("gcc", "eigen_origin.cpp", "-O2", "-DNDEBUG", "-isystem", toolchain("eigen") / "include")
        output = self.origin("out[37]")
        self.assertIn(f"{self.at('COMBINE')}  45632  assigned to out[37]", output)
        self.assertCountEqual(re.findall(r"operand \d: (.*)", output), ["a[37] = 137", "b[37] = 337", "c[37] = 537"])

    def test_race_and_nan_of_flang(self):
        self.build("clang", "flang_basics.f90", "-O0", "-fopenmp")
        self.assertEqual(self.races(), [(self.at("RACE"), "total")])
        self.assertRegex(self.stopline("explain", *APP, code=None),
                         rf"traced .*{self.at('ROOT')} .* with x\(3\) = -5\n(.*\n)+.* input .*{self.at('LOWER')} ")

    def check_variables(self):
        self.build("clang", "flang_basics.f90", "-O0", "-fopenmp")
        output = self.debug(f"break {self.at('ROOT')} if x(3) < 0; run; wait; expect print x(3) = -5; "
                            "expect print size(o) = 8; locals; modules state")
        self.assertIn("argument x = (4, 4, -5, 4, 4, 4, 4, 4)", output)
        self.assertEqual(re.findall(r"^\[0\] (\w+) = .*  real", output, re.M), ["depth", "speed", "total"])

    def test_variables_of_flang(self):
        self.check_variables()

    def test_variables_of_flang_in_gdb_18(self):
        self.environment["STOPLINE_GDB"] = str(toolchain("gdb18") / "bin/gdb")
        self.check_variables()

    def test_stack_argument_of_flang(self):
        self.build("clang", "stack_argument.f90", "-O2", "-mllvm", "-inline-threshold=-1000")
        self.assertIn("another value for g, whose place Flang describes wrongly\n",
                      self.debug(f"break {self.at('SUM')}; run; wait; print g"))

    def check_numbers(self, *labels):
        for label in labels:
            self.assertRegex(self.stopline("explain", "--number", f"{label} =", *APP, code=None),
                             rf"(traced|input) +\[0\] {self.at(label.upper())} ")

    def test_rounded_number(self):
        self.build("gcc", "rounded.c", "-O0")
        self.check_numbers("mass", "steps")

    def test_numbers_of_flang(self):
        self.build("clang", "printed.f90", "-O0")
        self.check_numbers("cells", "ratio", "root", "fluxes", "text")

    def test_unseen_atomics(self):
        self.build("gcc", "race_unseen_atomics.cpp", "-O0", "-fopenmp", "-latomic")
        self.assertEqual(self.races(), [])
        self.assertEqual([name for _, name in self.races("late")], ["payload"])


if __name__ == "__main__":
    unittest.main()
