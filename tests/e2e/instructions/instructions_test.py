"""Chains and checks follow the lanes that the source uses, whatever else the instructions do."""
import re
import subprocess
import sys
import unittest
from pathlib import Path

HERE = Path(__file__).resolve().parent
sys.path += [str(HERE.parent / folder) for folder in ("checkpoints", "compilers")]
from checkpoint_case import Case, job  # noqa: E402
from compilers import command, toolchain  # noqa: E402

AVX2 = "-O3 -march=haswell"
AVX512 = "-O3 -march=skylake-avx512"


class Tests(Case):
    def setUp(self):
        super().setUp()
        needed = {"avx2": "avx2", "avx512": "avx512vl"}.get(self.id().rpartition("_")[2], "sse2")
        if needed not in Path("/proc/cpuinfo").read_text().split():
            self.skipTest(f"the processor lacks {needed}")

    def build(self, name, options, family="gcc"):
        self.source = HERE / "programs" / name
        subprocess.run(command(family, "-g", "-w", self.source, *options.split(), "-o", "app"), cwd=self.folder,
                       check=True, timeout=300)

    def place(self, text):
        number = next(i for i, line in enumerate(self.source.read_text().splitlines(), 1) if text in line)
        return f"{self.source.name}:{number}"

    def run_app(self, words, *arguments, code=0, ranks=1):
        return self.stopline(*words.split(), *job("./app", *arguments, ranks=ranks), code=code)

    def origins(self, *expressions):
        verbs = "; undo; ".join(f"origin {one}" for one in expressions)
        output = self.script(f"break {self.place('END')}; run; wait; delete all; {verbs}", *job("./app", ranks=1))
        self.assertNotRegex(output, "may be|unknown")
        answers = re.split(r"^2\. ", output, flags=re.M)[1:]
        self.assertEqual(len(answers), len(expressions), output)
        return answers

    def expect_origin(self, answer, statement, operands):
        self.assertIn(self.place(statement) + " ", answer.splitlines()[0], answer)
        self.assertEqual(set(re.findall(r"operand \d+: (.*) = \S+$", answer, re.M)), set(operands), answer)

    def check_filter(self, family):
        self.build("evex_index.c", AVX512, family)
        for index, answer in zip((37, 65), self.origins("out[37]", "out[65]")):
            listed = [int(one) for one in re.findall(r": u\[(\d+)\]", answer)]
            self.assertIn("40 of 42 operands", answer)
            self.assertLessEqual(set(listed), set(range(index, index + 21)), answer)
            self.assertGreaterEqual(len(listed), 19, answer)

    def test_filter_avx512(self):
        self.check_filter("gcc")

    def test_filter_of_clang_avx512(self):
        self.check_filter("clang")

    def test_gather_avx512(self):
        self.build("gather.c", AVX512 + " -mtune=rocketlake")
        answer, = self.origins("to[21]")
        self.expect_origin(answer, "2 * from", ["from[19]"])
        self.assertIn("map[21] = 19  (index)", answer)
        self.assertIn("`from` (512 bytes): at offset 512", self.run_app("check --memory", "64", code=1))

    def test_wild_gather_avx512(self):
        self.build("gather.c", AVX512 + " -mtune=rocketlake")
        self.assertRegex(self.run_app("explain", "900000000", code=1), "1. traced .0. " + self.place("atoi"))

    def check_lanes(self, options):
        self.build("lanes.c", options + " -fopenmp")
        for search in ("--memory", "--threads"):
            self.assertIn("no findings", self.run_app(f"check {search}"))
        self.assertRegex(self.run_app("check --memory", "mask", code=1), "writes outside .* at offset 24,")
        self.assertIn("table[8]", self.run_app("check --memory", "index", code=1))
        self.assertRegex(self.run_app("check --threads", "race", code=1), r"(to|four)\[2\]")
        kept, moved = self.origins("three[1]", "four[0]")
        self.assertIn(self.place("KEPT"), kept.splitlines()[0], kept)
        self.assertIn("table[7] = 8.5", moved)

    def test_lanes_avx2(self):
        self.check_lanes(AVX2)

    def test_lanes_avx512(self):
        self.check_lanes(AVX512)

    def check_gaps(self, options, family="gcc"):
        self.build("race_vector_gaps.c", options + " -fopenmp", family)
        self.environment["OMP_NUM_THREADS"] = "2"
        self.assertIn("no findings", self.run_app("check --threads"))

    def test_gaps_of_vectors(self):
        self.check_gaps("-O3")
        self.assertRegex(self.run_app("check --threads", "columns", code=1), r"error: .*u\[3[12]\]")

    def test_gaps_avx512(self):
        self.check_gaps(AVX512)

    def test_speculated_load(self):
        self.build("speculated_load.c", "-O2 -fopenmp")
        self.assertIn("that it then discards", self.run_app("check --threads"))
        self.assertRegex(self.run_app("check --threads", "both", code=1), "error: .*limit")

    def check_branches(self, options):
        self.build("vector_loop.c", options)
        even, odd = self.origins("out[36]", "out[37]")
        self.expect_origin(even, "a[i] - c[i]", ["a[36]", "c[36]"])
        self.expect_origin(odd, "a[i] * b[i]", ["a[37]", "b[37]"])

    def test_taken_branch(self):
        self.check_branches("-O3")

    def test_taken_branch_avx512(self):
        self.check_branches(AVX512)

    def test_masked_nan_of_flang_avx512(self):
        self.build("masked_nan.f90", AVX512, "clang")
        output = self.run_app("explain", code=1)
        self.assertIn("sqrt(-", output.replace("sqrt(-sum", ""))
        self.assertNotIn("0 / 0", output)

    def check_logarithm(self, options, family):
        self.build("vector_log.c", options, family)
        output = self.run_app("explain", code=1)
        self.assertRegex(output, r"(density|rho)\[37\] = -52.5")
        self.assertIn(self.place("-= 100"), output)

    def test_logarithm_avx512(self):
        self.check_logarithm(AVX512 + " -ffast-math -mprefer-vector-width=512", "gcc")

    def test_logarithm_of_icx_avx512(self):
        self.check_logarithm("-O2", "icx")
        self.check_logarithm("-O3 -march=skylake-avx512", "icx")

    def test_negated(self):
        self.build("negated.c", "-O0")
        self.assertRegex(self.run_app("explain", code=1), self.place("1.5 + argc") + r".* 2\.5 assigned")

    def test_saved_register(self):
        self.build("saved_register.f90", "-O0")
        output = self.run_app("explain", code=1, ranks=2)
        self.assertIn(self.place("4 - rank"), output)
        self.assertNotRegex(output, "written by ompi_allreduce|argument 5")
        parted = self.script("run; expect findings contains different collectives within 60; -pause; wait; why",
                             *job("./app"))
        self.assertIn(f"[1] {self.place('MPI_Allreduce')} did not run", parted)

    def test_calls_of_mkl(self):
        prefix = toolchain("mkl")
        self.build("mkl_calls.c", f"-I{prefix}/include -L{prefix}/lib -Wl,-rpath,{prefix}/lib,--no-as-needed "
                                  "-lmkl_intel_lp64 -lmkl_sequential -lmkl_core")
        scaled, product = self.origins("y[7]", "product[7]")
        self.assertRegex(scaled, self.place("daxpy") + r"  214  written by cblas_daxpy(?s:.*)x\[7\] = 107")
        self.assertRegex(product, self.place("dgemm") + r"  10700  written by cblas_dgemm(?s:.*)m\[7\] = 107")
        self.assertNotIn("error:", self.run_app("check --memory"))
        output = self.run_app("check --memory", "short", code=1)
        for text in (self.place("daxpy"), "at offset 288", self.place("dgemm"), "at offset 10944", "mkl_malloc"):
            self.assertIn(text, output)


if __name__ == "__main__":
    unittest.main()
