"""The live job of an OpenMP program behaves as a plain run does, and its replays repeat it.

OPENMP_SEEDS=FIRST-LAST chooses other seeds for the test `more_random_programs`.
"""
import os
import re
import subprocess
import sys
import unittest
from pathlib import Path

from random_program import Program

sys.path.append(str(Path(__file__).resolve().parents[1] / "checkpoints"))
from checkpoint_case import MPI, NO_RERUN, Case, job, values  # noqa: E402

sys.path.append(str(Path(__file__).resolve().parents[1] / "live"))
from resident_memory import expect_plain_memory  # noqa: E402

SOURCES = Path(__file__).resolve().parent / "programs"
GCC, CLANG, GCC_ON_LIBOMP = ["gcc"], ["clang"], ["gcc", "-l:libomp.so.5", "-Wl,--as-needed"]
RECORD = ("record", "--data=all", "-o", "run.stopline")
OFTEN = ("--checkpoint-interval", "6events")
EXTRA_STACK = 384  # for each level of tasks
VERIFIED = "[0] is verified between event 0 and the exit\n"


def line(marker, source="long_region.c"):
    lines = (SOURCES / source).read_text().splitlines()
    return f"{source}:{next(i for i, text in enumerate(lines, 1) if f'/* {marker} */' in text)}"


class Tests(Case):
    def setUp(self):
        super().setUp()
        self.environment["STOPLINE_REPORT_TIMEOUTS"] = "1"

    def build(self, source, toolchain, *options, output="program"):
        compiler, *libraries = toolchain
        subprocess.run([f"mpicc.{MPI}", "-gdwarf-4", "-O2", "-fopenmp", "-I", SOURCES, SOURCES / source, *options,
                        *libraries, "-o", self.folder / output],
                       env=dict(os.environ, OMPI_CC=compiler, MPICH_CC=compiler), check=True, timeout=120)
        return job(self.folder / output, ranks=1)

    def expect(self, expected, output):
        self.assertIn(expected, output)
        self.assertNotRegex(output, "stopline: time-out|differ")
        return output

    def plain(self, command):
        return subprocess.run(list(map(str, command)), env=self.environment, check=True, timeout=120, text=True,
                              stdin=subprocess.DEVNULL, stdout=subprocess.PIPE).stdout

    def alone(self, code=0):
        return self.stopline("replay", "run.stopline", "--rank", 0, code=code)

    def debug(self, verbs, *arguments):
        return self.script(f"run; wait exited; expect state 0 exited; output; {verbs}", *NO_RERUN, *arguments)

    def expect_in_every_mode(self, expected, command, *options):
        self.expect(expected, self.plain(command))
        self.expect(expected, self.stopline("record", "--last", "1s", "-o", "last.stopline", *options, *command))
        self.expect(expected, self.stopline(*RECORD, *options, *command))
        self.expect(expected, self.alone())
        self.expect(VERIFIED, self.expect(expected, self.debug("verify all 0", *options, *command)))

    def test_copyprivate(self):
        self.expect_in_every_mode("sums 36 36 36 36; threads in the taskloop: 4\n",
                                  self.build("copyprivate_tasks.c", GCC))

    def test_copyprivate_with_our_scheduler(self):
        for toolchain in GCC, CLANG, GCC_ON_LIBOMP:
            self.expect_in_every_mode("sums 36 36 36 36; threads in the taskloop: 4\n",
                                      self.build("copyprivate_tasks.c", toolchain), "--schedule-tasks")

    def test_wrappers_leave_the_callers_frame_alone(self):
        """See openmp_words.h. No function with its eleven words may store above its frame pointer."""
        library = Path(os.environ["STOPLINE_TEST_BUILD"]) / f"bin/libstopline-mpi-{MPI}.so"
        code = self.plain(["objdump", "-dC", "--no-show-raw-insn", library]).split("\n\n")
        wrappers = [text for text in code if re.match(r"\w+ <(GOMP_|__kmpc_|.*\((long, ){10}long)", text)]
        # GOMP_task always has a seventh argument.
        wrappers = [text.replace(",0x10(%rbp)", "") if "startGnuTask(" in text[:80] else text for text in wrappers]
        self.assertGreater(len(wrappers), 100)
        self.assertEqual([text.partition("\n")[0] for text in wrappers
                          if re.search(r"\t(?!cmp|test).*,0x\w+\(%rbp\)$", text, re.MULTILINE)], [])

    def test_tasks_write_to_the_frame_of_a_barrier(self):
        for toolchain in GCC, CLANG:
            self.expect("cells: 0 lost\n", self.stopline(*RECORD, *self.build("shared_frame.c", toolchain)))

    def test_untied_polling(self):
        self.expect_in_every_mode("rounds 3\n", self.build("untied_polling.c", CLANG))

    def test_yield_to_untied(self):
        self.expect_in_every_mode("received 10\n", self.build("yield_to_untied.c", CLANG))

    def test_yield_in_a_final_task(self):
        self.expect_in_every_mode("order 21\n", self.build("final_yield.c", CLANG))

    def test_throttling_off(self):
        self.environment["KMP_ENABLE_TASK_THROTTLING"] = "0"
        self.expect_in_every_mode("last 399\n", self.build("throttling_off.c", CLANG))

    def test_tasks_in_a_reduction(self):
        self.environment["KMP_DETERMINISTIC_REDUCTION"] = "true"
        self.expect_in_every_mode("4 of 4 threads ran tasks\n", self.build("reduction_tasks.c", CLANG))

    def test_loops_without_wait(self):
        for toolchain in CLANG, GCC_ON_LIBOMP:
            self.expect_in_every_mode("cell 1890\n", self.build("nowait_loops.c", toolchain))

    def test_ordered_on_libomp(self):
        self.expect_in_every_mode("10 hits\n", self.build("ordered_on_libomp.c", GCC_ON_LIBOMP))
        self.expect("[0] is verified at MPI_Finalize\n", self.stopline("verify", "run.stopline"))

    def test_lock_of_a_critical_section_is_no_variable(self):
        self.expect_in_every_mode("count 2\n", self.build("critical.c", CLANG))
        self.expect("[0] is verified at MPI_Finalize\n", self.stopline("verify", "run.stopline"))

    def test_late_plugin(self):
        for toolchain in GCC, CLANG:
            self.build("late_plugin_tasks.c", toolchain, "-shared", "-fPIC", "-DLIBRARY", output="plugin.so")
            command = (*self.build("late_plugin_tasks.c", toolchain), self.folder / "plugin.so")
            for options in (), ("--schedule-tasks",):
                self.expect("total 5050\n", self.stopline(*RECORD, *options, *command))
                alone = self.alone()
                self.assertIn("total 5050\n", alone)
                self.assertIn("its OpenMP tasks repeat only with --serial-threads", alone)
                self.expect("total 5050\n", self.debug("ranks", *options, *command))

    def test_region_in_a_constructor(self):
        self.build("constructor_region.c", GCC, "-shared", "-fPIC", "-DLIBRARY", output="plugin.so")
        self.expect("loaded\n", self.stopline(*RECORD, *self.build("constructor_region.c", GCC), "./plugin.so"))

    def test_heap_keeps_its_room(self):
        for toolchain, *options in (CLANG,), (GCC, "-fno-pie", "-no-pie"):
            command = self.build("heap_room.c", toolchain, *options)
            expect_plain_memory(self, self.plain(command), self.stopline(*RECORD, *command))

    def test_stack_of_nested_tasks(self):
        for toolchain, depth in (GCC, 14000), (CLANG, 100):
            command = (*self.build("nested_tasks.c", toolchain), depth)
            plain, ours = (re.search(rf"visited {depth + 100}, bytes (\d+) (\d+)", output).groups()
                           for output in (self.plain(command), self.stopline(*RECORD, *command)))
            for before, after in zip(plain, ours):
                self.assertLessEqual(int(after) - int(before), EXTRA_STACK, (toolchain, plain, ours))

    def expect_stops_in_tasks(self, toolchain):
        """A live stop is found again at the same address of the stack, however its task was begun."""
        command = self.build("long_region.c", toolchain, "-O0")
        for kind in range(1, 6):
            show = f"expect where 0 {line('STORE')}; expect print item = {kind}05; print &me; print me"
            output = self.script(f"break {line('STORE')} if item == {kind}05; run; wait; focus 0; {show}; delete; "
                                 f"next; undo; {show}; reverse-next; expect where 0 {line('ASK')}; next; {show}; ranks",
                                 *NO_RERUN, *OFTEN, *command)
            self.assertEqual([len(set(values(output, name))) for name in ("&me", "me")], [1, 1], output)
            self.assertNotRegex(output, "differ|another (one|iteration)")

    def test_stops_in_tasks(self):
        self.expect_stops_in_tasks(GCC)

    def test_stops_in_tasks_of_libomp(self):
        self.expect_stops_in_tasks(CLANG)
        self.expect_stops_in_tasks(GCC_ON_LIBOMP)

    def test_stacks_of_a_new_team_of_libomp(self):
        """A replay starts these threads again, and must put their stacks at the same addresses."""
        steps = "".join(f"; print stacks[{me}]; origin stacks[{me}]; print (unsigned long)&me; reverse-next; "
                        f"reverse-next; expect where 0 {line('ASK', 'large_team.c')}; present" for me in (7, 15))
        output = self.script(f"break {line('END', 'large_team.c')}; run; wait; focus 0{steps}", *NO_RERUN,
                             *self.build("large_team.c", CLANG, "-O0"))
        self.assertEqual(values(output, "(unsigned long)&me"),
                         values(output, "stacks[7]") + values(output, "stacks[15]"), output)

    def test_origin_of_private_data(self):
        for toolchain in GCC, CLANG:
            self.script(f"break {line('USE')} if own[0] == 5; run; wait; focus 0; origin own[1]; "
                        f"expect where 0 {line('CHANGE')}; expect print own[0] = 5",
                        *NO_RERUN, *OFTEN, *self.build("long_region.c", toolchain, "-O0"))

    def test_run_on_after_an_undo(self):
        output = self.script(f"break {line('STEP')} if step == 3; run; wait; delete; "
                             f"break {line('STEP')} if step == 9; "
                             "continue; wait; print history[7] rank 0; verify all 0; undo; delete; "
                             f"expect print step rank 0 = 3; break {line('STEP')} if step == 8; continue; wait; "
                             "print history[7] rank 0; ranks",
                             *NO_RERUN, *OFTEN, *self.build("long_region.c", GCC, "-O0"))
        live, past = values(self.expect("[0] is verified between events 0 and", output), "history[7]")
        self.assertEqual(past, live)

    def test_mark_names_our_scheduler(self):
        """No replay passes an assignment, so the later ones start inside the region."""
        command = self.build("long_region.c", GCC, "-O0")
        script = (f"break {line('STEP')} if step == 1; run; wait; focus 0; set var history[0] = 1; delete; "
                  f"break {line('END')}; continue; wait; print history[30]; rollback; ranks; print history[30]")
        options = (*NO_RERUN, "--checkpoint-interval", "100s")
        self.assertIn("from this checkpoint, its OpenMP tasks repeat only with --schedule-tasks",
                      self.script(script, *options, *command))
        output = self.script(script, *options, "--schedule-tasks", *command)
        live, past = values(self.expect("history[30]", output), "history[30]")
        self.assertEqual(past, live)

    def expect_random_program(self, program, toolchain):
        (self.folder / "random.c").write_text(program.source)
        command = self.build(self.folder / "random.c", toolchain, program.optimisation, *program.placement)
        plain = self.plain((*command, "memory"))
        result = re.match(r"result \w+\n", plain)[0]
        expect_plain_memory(self, plain, self.expect(result, self.stopline(*RECORD, *command, "memory")))
        if program.placement:
            self.environment["STOPLINE_JUMPS"] = "anywhere"
        recorded = self.expect(result, self.stopline(*RECORD, *command))
        repeats = program.logs_tasks and (toolchain == GCC or "OMP_MAX_ACTIVE_LEVELS" not in program.settings)
        debugged = self.expect(result, self.debug("verify all 0" if repeats else "ranks", *command))
        if repeats:
            self.expect(result + re.search(r"schedule \w+\n", recorded)[0], self.alone())
            self.assertIn(VERIFIED, debugged)

    def expect_random_programs(self, seeds):
        environment = self.environment
        for seed in seeds:
            program = Program(seed)
            for toolchain in GCC, CLANG:
                self.environment = environment | program.settings
                with self.subTest(seed=seed, toolchain=toolchain):
                    self.expect_random_program(program, toolchain)

    def test_random_programs(self):
        self.expect_random_programs(range(1, 4))

    def test_more_random_programs(self):
        first, last = map(int, os.environ.get("OPENMP_SEEDS", "4-15").split("-"))
        self.expect_random_programs(range(first, last + 1))


if __name__ == "__main__":
    unittest.main()
