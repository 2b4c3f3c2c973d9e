"""Every command gives the values that a random program logs.

`SCOPE_SEEDS=FIRST-LAST truth_test.py Tests.sweep` tries further programs. LOOP_SEEDS chooses the seeds of the loops,
and SLICE_SEEDS those of the slices.
"""
import collections
import json
import os
import re
import shutil
import subprocess
import sys
import unittest
from pathlib import Path

from agreement import Agreement
from loop_agreement import LoopAgreement
from random_c import RandomC, RandomCxx
from random_fortran import RandomFortran
from random_loops import LoopsInC, LoopsInFortran
from random_slices import SlicesInC, SlicesInFortran

sys.path.append(str(Path(__file__).resolve().parents[1] / "checkpoints"))
sys.path.append(str(Path(__file__).resolve().parents[1] / "compilers"))
from checkpoint_case import MPI, NO_RERUN, Case, job  # noqa: E402
from compilers import command  # noqa: E402

GENERATORS = [RandomFortran, RandomCxx, RandomFortran, RandomC]
KERNELS_IN_PROGRAM = 10
# Otherwise equal functions become one, and each root gets a branch on its argument.
AS_WRITTEN = ("-fno-ipa-icf", "-fno-math-errno")


class Tests(Case):
    maxDiff = None

    def build(self, program, name, level, for_mpi):
        compiler = program.COMPILERS[for_mpi]
        compiler = shutil.which(f"{compiler}.{MPI}") or compiler
        files = program.write(self.folder / name, for_mpi)
        subprocess.run([compiler, "-g", level, "-w", "-fopenmp", *files, "-o", "app"],
                       cwd=self.folder / name, check=True, timeout=120)
        return self.folder / name / "app"

    def check(self, seed, *levels):
        self.environment.update(STOPLINE_GDB_RANKS="0", OMP_WAIT_POLICY="passive")
        program = GENERATORS[seed % len(GENERATORS)](seed)
        log = subprocess.check_output([self.build(program, str(seed), "-O0", False)], env=self.environment, timeout=60)
        truth = {(int(site), program.sites[int(site)].expressions[int(index)], int(turn)): float(value)
                 for site, index, turn, value in map(bytes.split, log.splitlines()) if int(site) >= 0}
        for level in levels:
            with self.subTest(seed=seed, level=level):
                agreement = Agreement(program, truth, seed, level != "-O0")
                output = self.script("; ".join(step[0] for step in agreement.steps), "--json", *NO_RERUN,
                                     *job(self.build(program, f"{seed}{level}", level, True)))
                agreement.judge([json.loads(line) for line in re.findall("^{.*", output, re.M)])
                print(f"seed {seed} {level}: {len(agreement.wrong)} wrong, {len(agreement.refused)} refused, "
                      f"right {dict(agreement.right)}", flush=True)
                self.assertEqual(len(agreement.wrong), 0, "\n".join(["", *agreement.wrong]))
                self.assertGreater(agreement.right.total() - agreement.right["marked"], len(agreement.steps) / 4)

    def test_fortran(self):
        self.check(0, "-O0")

    def test_cxx(self):
        self.check(1, "-O2")

    def test_c(self):
        self.check(3, "-O2")

    def test_work_before_its_statement(self):
        self.check(5, "-O2")  # a conversion before the stores of the preceding lines
        self.check(11, "-O2")  # all of the line's code before its mark

    def test_rare_names(self):
        self.check(145, "-O0")  # ::index beside an argument and another file's static of that name
        self.check(46, "-O2")  # an unused argument whose name the next module has too
        self.check(345, "-O0")  # an inherited member in a lambda, with a name of libc

    def test_rare_frames(self):
        self.check(78, "-O2")  # a reverse condition where an inlined procedure begins
        self.check(140, "-O2")  # an array of a region's host, which has no frame
        self.check(221, "-O2")  # a line of a region that begins with the code of an inlined call

    def test_rare_operands(self):
        self.check(165, "-O2")  # an operand in a register, which an inlining caller calls by the same name
        self.check(174, "-O2")  # a delayed assignment without a store of its own line
        self.check(357, "-O2")  # an operand that was loaded before two assignments to it

    def check_seeds(self, level, *seeds):
        for seed in seeds:
            self.check(seed, level)

    def test_unoptimised_fortran_seeds(self):
        self.check_seeds("-O0", 2, 4, 6, 8, 10)

    def test_optimised_fortran_seeds(self):
        self.check_seeds("-O2", 0, 2, 4, 6, 8, 10)

    def test_unoptimised_c_seeds(self):
        self.check_seeds("-O0", 3, 7, 11)

    def test_unoptimised_cxx_seeds(self):
        self.check_seeds("-O0", 1, 5, 9)

    def test_optimised_c_and_cxx_seeds(self):
        self.check_seeds("-O2", 7, 9)

    def sweep(self):
        first, last = map(int, os.environ["SCOPE_SEEDS"].split("-"))
        for seed in range(first, last + 1):
            self.check(seed, "-O0", "-O2")

    def ask_about_loops(self, program, family, options):
        folder = self.folder / f"loops{program.kernels[0].seed}"
        subprocess.run(command(family, "-g", "-w", *options, *program.write(folder), "-o", "app"),
                       cwd=folder, check=True, timeout=300)
        agreement = LoopAgreement(program)
        output = self.script("; ".join(agreement.verbs()), "--json", *NO_RERUN, *job(folder / "app", ranks=1))
        agreement.judge([json.loads(line) for line in re.findall("^{.*", output, re.M)], output)
        print(*agreement.remarks, sep="\n", flush=True)
        return agreement.totals

    def check_loops(self, family, *options, languages=(LoopsInC, LoopsInFortran), seeds="20-45"):
        first, last = map(int, os.environ.get("LOOP_SEEDS", seeds).split("-"))
        totals = collections.Counter()
        for number, language in enumerate(languages):
            own = [seed for seed in range(first, last + 1) if seed % len(languages) == number]
            for start in range(0, len(own), KERNELS_IN_PROGRAM):
                totals += self.ask_about_loops(language(own[start:start + KERNELS_IN_PROGRAM]), family, options)
        for verb in ("origin", "log"):
            print(f"{family} {verb}: {totals[verb, 'complete']} complete, {totals[verb, 'marked']} marked, "
                  f"{totals[verb, 'wrong']} unmarked wrong", flush=True)
        self.assertEqual((totals["origin", "wrong"], totals["log", "wrong"]), (0, 0))
        self.assertGreaterEqual(totals["origin", "complete"], 9 * totals["origin", "marked"])

    def test_loops_of_gcc(self):
        self.check_loops("gcc", "-O3", "-march=native")

    def test_loops_of_gcc15(self):
        self.check_loops("gcc15", "-Ofast", "-flto", "-march=native")

    def test_rare_loops(self):
        for seeds in ("1030-1030", "1039-1039", "2004-2004"):  # branches with one line, and regrouped products
            self.check_loops("gcc15", "-Ofast", "-flto", "-march=native", seeds=seeds)
        self.check_loops("gcc15", "-Ofast", "-flto", "-march=native", seeds="5017-5017")  # a branch at the line of `if`
        self.check_loops("gcc", "-O3", "-march=native", seeds="5031-5031")  # vector code with scalar stores

    def test_branch_at_the_line_of_use(self):
        self.check_loops("gcc15", "-Ofast", "-flto", "-march=native", seeds="7001-7019")

    def test_loops_of_clang(self):
        self.check_loops("clang", "-O3", "-march=native")

    def test_loops_of_icx(self):
        self.check_loops("icx", "-O3", "-march=native", languages=[LoopsInC])

    def test_wide_loops_of_icx(self):
        self.check_loops("icx", "-O3", "-march=native", "-mprefer-vector-width=512", languages=[LoopsInC])

    def check_slices(self, seeds, *options):
        self.environment.update(OMP_NUM_THREADS="4", OMP_WAIT_POLICY="passive")
        first, last = map(int, os.environ.get("SLICE_SEEDS", seeds).split("-"))
        for seed in range(first, last + 1):
            with self.subTest(seed=seed):
                program = (SlicesInC, SlicesInFortran)[seed % 2](seed)
                (self.folder / program.FILE).write_text("\n".join(program.lines) + "\n")
                subprocess.run(command("gcc", "-g", "-w", *AS_WRITTEN, *options, program.FILE, "-o", "app"),
                               cwd=self.folder, check=True, timeout=120)
                output = self.stopline("explain", "--json", "--number", "result", *job(self.folder / "app"), code=1)
                reply = json.loads(re.findall('^{".*', output, re.M)[0])
                found = {one["location"]["line"]: one["kind"] == "value" for one in reply["dependences"]
                         if one["location"]["line"] in program.assignments}
                if "-march=native" in options:  # GCC gives a masked copy no line, so only its branch has one
                    found.update({line: True for line in found if line in program.guarded_copies})
                self.assertEqual(found, {**dict.fromkeys(program.truth.choices, False),
                                         **dict.fromkeys(program.truth.values, True)})
                self.assertEqual([one["claim"] for one in reply["verdicts"]],
                                 ["The number is computed here, from these inputs."])

    def test_slices(self):
        self.check_slices("0-1", "-O2")

    def test_unoptimised_slices(self):
        self.check_slices("2-7", "-O0")

    def test_native_slices(self):
        self.check_slices("8-15", "-O3", "-march=native")

    def test_element_that_a_masked_store_skips(self):
        if "avx2" not in Path("/proc/cpuinfo").read_text():
            self.skipTest("the processor lacks AVX2")
        self.check_slices("11-11", "-O3", "-mavx2", "-mtune=znver1")

    def test_address_that_statements_share(self):
        if "avx512vl" not in Path("/proc/cpuinfo").read_text():
            self.skipTest("the processor lacks AVX-512")
        self.check_slices("11-11", "-O3", "-march=znver3", "-mavx512f", "-mavx512vl", "-mavx512dq", "-mavx512bw")

    def test_slices_with_threads(self):
        self.check_slices("16-19", "-O2", "-fopenmp")


if __name__ == "__main__":
    unittest.main()
