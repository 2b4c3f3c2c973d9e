"""A replay repeats the order of atomic instructions, and neither the job nor the debugger notices their detours."""
import os
import re
import subprocess
import sys
import unittest
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[1] / "checkpoints"))
import checkpoint_case  # noqa: E402
from checkpoint_case import MPI, NO_RERUN, Case, job, values  # noqa: E402

SOURCES = Path(__file__).resolve().parent / "programs"
RECORD = ("record", "--data=all", "-o", "run.stopline")
FIXED = ("-fno-pie", "-no-pie")
BUSY = "has an atomic operation that ran too often for its order to be logged"
OFTEN = ("--checkpoint-interval", "6events")


def line(marker):
    return Path(checkpoint_case.line(f"{marker} ", str(SOURCES / "atomics.c"))).name


def differences(output):
    return [BUSY if BUSY in text else text for text in output.splitlines() if "differ" in text]


class Tests(Case):
    def build(self, source, *options, compiler="gcc", output="program"):
        wrapper = {".f90": "mpifort", ".cpp": "mpicxx"}.get(Path(source).suffix, "mpicc")
        compilers = {"OMPI_CC": compiler, "OMPI_CXX": {"gcc": "g++", "clang": "clang++"}[compiler]}
        subprocess.run([f"{wrapper}.{MPI}", "-gdwarf-4", "-fopenmp", "-DOMPI_SKIP_MPICXX", SOURCES / source, *options,
                        "-o", self.folder / output], env=os.environ | compilers, check=True, timeout=120)
        return job(self.folder / output, ranks=1)

    def debug(self, verbs, *command):
        output = self.script(verbs, *NO_RERUN, *command)
        self.assertNotIn("differ", output)
        return output

    def expect_same_alone(self, *command, warnings=()):
        digest = re.search(r"^digest .*\n", self.stopline(*RECORD, *command), re.M)[0]
        alone = self.stopline("replay", "run.stopline", "--rank", 0)
        self.assertIn(digest, alone)
        self.assertEqual(differences(alone), list(warnings), alone)
        return alone

    def expect_exact(self, *command):
        self.assertIn("[0] is verified between event 0 and the exit\n",
                      self.debug("run; wait exited; rollback; ranks; verify all 0", *command))
        return self.expect_same_alone(*command)

    def expect_exact_builds(self, source, compiler):
        for options in ("-O0",), ("-O0", *FIXED), ("-O1",), ("-O2", *FIXED), ("-O3", "-march=native"):
            self.environment["STOPLINE_JUMPS"] = "anywhere" if "-no-pie" in options else ""
            with self.subTest(options):
                self.expect_exact(*self.build(source, *options, compiler=compiler))

    def test_reductions_and_queue(self):
        self.expect_exact(*self.build("atomics.c", "-O2"))

    def test_shared_random_numbers(self):
        self.expect_exact(*self.build("shared_rand.c", "-O2"))

    def test_reverse_steps_replay_the_history_once(self):
        source = SOURCES.parents[1] / "verify/programs/paused.c"
        self.debug("run; wait events 0 80; pause; rollback; reverse-step; reverse-next", "--debug-log", "log",
                   "--checkpoint-interval", "1000000events", *self.build(source, "-O2", "-Dchance=clock"))
        starts = re.findall(r"probe \d+ goes from call (\d+)", (self.folder / "log").read_text(errors="replace"))
        self.assertEqual(starts.count("1"), 1, starts)

    def test_gcc(self):
        self.expect_exact_builds("atomics.c", "gcc")

    def test_clang(self):
        self.expect_exact_builds("atomics.c", "clang")

    def test_fortran(self):
        self.expect_exact_builds("atomics.f90", "gcc")

    def test_std_atomic(self):
        """At a fixed address, the spin lock's exchange can be too short for a detour."""
        for compiler in "gcc", "clang":
            for level in "-O0", "-O3":
                self.expect_exact(*self.build("atomics.cpp", level, "-fPIE", "-pie", compiler=compiler))

    def test_libraries(self):
        self.build("atomics.c", "-O2", "-shared", "-fPIC", "-s", "-Wl,-Bsymbolic", output="libatomics.so")
        self.expect_exact(*self.build(self.folder / "libatomics.so"))
        (self.folder / "host.c").write_text("""#include <dlfcn.h>
            int main(int argc, char** argv) {
                return ((int (*)(int, char**))dlsym(dlopen(argv[1], RTLD_NOW), "main"))(1, argv);
            }""")
        self.expect_exact(*self.build(self.folder / "host.c", "-Wl,--no-as-needed"), self.folder / "libatomics.so")

    def test_hot_site(self):
        """Only the busy place is given up. All of its steps would take 61 MiB."""
        command = (*self.build("atomics.c", "-O2"), "hot")
        self.assertIn("busy 2000000,", self.expect_same_alone(*command, warnings=[BUSY]))
        # The order of a floating-point sum can change its result, so only the time before it has no warning.
        early, late = self.script("run; wait exited; point 0 3 before; go nearest; ranks; present; rollback; "
                                  "verify all 0", *NO_RERUN, *command).split("> present")
        self.assertEqual((differences(early), differences(late)), ([], [BUSY, BUSY]), early + late)
        self.assertIn(f"{BUSY} ({line('HOT')})", late)
        self.assertIn("[0] is verified between event 0 and the exit\n", late)
        self.assertRegex(self.debug("run; wait exited; checkpoints 0", *command), r"; log \d(\.\d+)? MiB")

    def test_busy_sites_get_their_instructions_back(self):
        """The first two bytes of the last one cannot change in one store."""
        command = self.build("busy_sites.c", "-O2")
        self.assertIn("jjjjjjjj 0\noooooooj 9600000\n", self.stopline(*RECORD, *command))
        self.assertIn("oooooooj 9600000\n", self.debug("break MPI_Finalize; run; wait; output", *command))

    def test_mutexes_keep_their_order_without_that_of_atomics(self):
        command = self.build("atomics.cpp", "-O2")
        self.expect_same_alone(*command, "hot", warnings=[BUSY])
        self.expect_same_alone(*command, "astray")

    def test_effects_and_switch(self):
        command = self.build("atomic_effects.c", "-O2")
        expected = "count 240000, guarded 14, exact faults 2, leaf 4124, "
        self.assertIn(expected + "patched\n", self.stopline(*RECORD, *command))
        self.environment["STOPLINE_ATOMICS"] = "off"
        self.assertIn(expected + "original\n", self.stopline(*RECORD, *command))

    def test_program_without_threads_is_not_patched(self):
        command = self.build("atomic_effects.c", "-O2", "-fno-openmp", "-lgomp")
        self.assertIn("count 120000, guarded 12, exact faults 2, leaf 4124, original\n",
                      self.stopline(*RECORD, *command))

    def test_steps(self):
        at = {name: f"expect where 0 {line(name)}" for name in ("PART", "ADD", "ADDED", "TAKE", "PUT")}
        output = self.debug(
            f"break {line('PART')} if step == 3 && me == 2; run; wait; focus 0; delete; next; {at['ADD']}; step; "
            f"{at['ADDED']}; reverse-next; {at['ADD']}; reverse-next; {at['PART']}; expect print me = 2; next; next; "
            f"{at['ADDED']}; break {line('TAKE')} if i == 14; continue; wait; delete; next; {at['PUT']}; "
            f"print slot; reverse-step; {at['TAKE']}; next; {at['PUT']}; print slot; ranks",
            *self.build("atomics.c", "-O0"))
        live, past = values(output, "slot")
        self.assertEqual(past, live)

    def test_watchpoints(self):
        """Live, gdb can report a change of `total` for a thread whose attempt has just failed in our library.
        So gdb's own frame is checked at `counters`, which only one thread changes."""
        for level in "-O0", "-O2":
            output = self.debug(
                f"break {line('SEND')} if step == 3; run; wait; focus 0; delete; watch total; reverse-continue; "
                f"expect where 0 {line('ADD')}; print total; reverse-continue; expect where 0 {line('ADD')}; "
                f"print total; continue; wait; expect where 0 {line('ADD')}; gdb 0 bt 1; present; continue; wait; "
                f"expect print total = 0; continue; wait; expect where 0 {line('ADD')}; delete; "
                "watch counters[4]; continue; wait; expect print counters[4] = 1; gdb 0 bt 1; delete; "
                "continue; wait exited; verify all 0", *self.build("atomics.c", level))
            self.assertEqual([bin(int(value)).count("1") for value in values(output, "total")[:2]], [4, 3], output)
            self.assertEqual(re.findall(r"#0 +(?:0x\S+ in )?(\w+)", output), ["accumulate", "count"], output)

    def test_origin(self):
        """Each thread adds another bit, so the chain has to pass through all four."""
        output = self.debug(f"break {line('SEND')} if step == 3; run; wait; focus 0; delete; origin total; "
                            "operand 2; operand 2; operand 2", *self.build("atomics.c", "-O0"))
        totals = re.findall(rf"{line('ADD')}  (\d+)  assigned to total", output)
        self.assertEqual([bin(int(total)).count("1") for total in totals], [4, 3, 2, 1], output)
        self.assertEqual(sorted(re.findall(r"operand 1: parts.\d. = (\d)", output)), list("1248"), output)

    def test_origin_of_a_reduction(self):
        output = self.debug(f"break {line('REDUCED')} if step == 3; run; wait; focus 0; delete; origin sum",
                            *self.build("atomics.c", "-O0"))
        result = re.findall(rf"{line('REDUCE')}  (\S+)  assigned", output)[-1]
        first, second = map(float, re.findall(r"operand \d: .* = (\S+)", output))
        self.assertEqual(first + second, float(result), output)

    def test_origin_of_a_counter(self):
        output = self.debug(f"break {line('PUT')} if step == 3 && slot == 9; run; wait; focus 0; delete; "
                            "origin slot; operand 1", *self.build("atomics.c", "-O0"))
        self.assertEqual(re.findall(r"operand 1: used = (\d+)", output), ["9", "8"], output)

    def test_fast_condition(self):
        for level in "-O0", "-O2":
            output = self.debug(f"break {line('HOT')} if i == 1900000; run; wait; expect print i rank 0 = 1900000; "
                                "delete; continue; wait exited; output; verify all 0",
                                *self.build("atomics.c", level), "hot")
            self.assertIn("busy 2000000,", output)
            self.assertNotIn("because", output)

    def test_crash(self):
        command = (*self.build("atomics.c", "-O0"), "crash")
        at_crash = f"focus 0; expect where 0 {line('COUNT')}; expect print counter contains 0x0; expect print step = 9"
        self.assertIn(f"{line('COUNT')}  0x0  loaded from counter\n",
                      self.debug(f"run; wait; {at_crash}; origin", *command))
        self.stopline("record", "--last", "1s", "-o", "last.stopline", *command, code=None)
        self.assertNotIn("differ", self.script(f"{at_crash}; rollback; expect where 0 {line('SEND')}; ranks",
                                               "open", "last.stopline"))

    def test_memory_check(self):
        command = self.build("atomics.c", "-O2")
        self.assertIn("the whole history of rank 0.\nstopline: no findings.\n",
                      self.stopline("check", "--memory", *command))
        output = self.debug(f"run; wait exited; check-memory; goto-finding 1; expect where 0 {line('COUNT')}; "
                            "expect print step rank 0 = 11", *command, "overrun")
        self.assertIn(f"{line('COUNT')}: error: Rank 0 writes outside `counters` (44 bytes): at offset 44", output)


if __name__ == "__main__":
    unittest.main()
