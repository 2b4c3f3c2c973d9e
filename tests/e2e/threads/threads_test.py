"""The past of a rank with threads has the values of the live run, whatever their schedule was."""
import os
import re
import subprocess
import sys
import unittest
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[1] / "checkpoints"))
from checkpoint_case import BUILD, FINISH, MPI, NO_RERUN, Case, job, values  # noqa: E402

SOURCES = Path(__file__).resolve().parent / "programs"
PROGRAMS = BUILD / "tests/e2e/threads" / MPI
RARELY = ("--checkpoint-interval", "100s")
OFTEN = ("--checkpoint-interval", "14events")


def line(marker, source):
    lines = (SOURCES / source).read_text().splitlines()
    return f"{source}:{next(i for i, text in enumerate(lines, 1) if re.search(rf'[*!] {marker}', text))}"


class Tests(Case):
    def build(self, name, *options, compiler="gcc"):
        source, = SOURCES.glob(f"{name}.c*")
        subprocess.run([f"mpicc.{MPI}", "-g", "-O2", "-fopenmp", source, "-o", self.folder / name, *options],
                       env=dict(os.environ, OMPI_CC=compiler, MPICH_CC=compiler), check=True, timeout=120)
        return self.folder / name

    def expect_history(self, stop, command, events, *options):
        """At each event, `history` starts as it does at the end of the live run, and is longer than before."""
        visits = "".join(f"point 0 {event} before; stopline past; go; print history rank 0; ranks; "
                         for event in events)
        output = self.script(f"break {stop}; run; wait; print history rank 0; {visits}present; {FINISH}",
                             *NO_RERUN, *options, *job(*command))
        live, *past = (re.findall(r"\b\d{4,}", text) for text in values(output, "history"))
        self.assertEqual(len(past), len(events), output)
        for numbers in past:
            self.assertEqual(numbers, live[:len(numbers)], output)
        self.assertEqual([len(numbers) for numbers in past], sorted({len(numbers) for numbers in past} - {0}), output)
        self.assertFalse("may differ" in output, output)

    def expect_same_alone(self, *command, options=()):
        recorded = self.stopline("record", "--data=all", "-o", "run.stopline", *options, *job(*command))
        alone = self.stopline("replay", "run.stopline", "--rank", 0)
        self.assertIn(re.search(r"^(hash|order) .*\n", alone, re.M)[0], recorded)
        self.assertNotIn("differ", alone)
        return alone

    def test_schedules(self):
        self.expect_history(line("LATE", "schedules.c"), [PROGRAMS / "schedules"], [11, 27], *RARELY)
        self.expect_same_alone(PROGRAMS / "schedules")

    def test_schedules_optimised(self):
        self.expect_history(line("LATE", "schedules.c"), [PROGRAMS / "schedules_O3"], [11, 27], *OFTEN)

    def test_libomp(self):
        program = self.build("schedules", compiler="clang")
        self.expect_history(line("LATE", "schedules.c"), [program], [11, 27], *RARELY)
        self.expect_same_alone(program)
        self.expect_serial(self.build("reductions", compiler="clang"))

    def test_runtime_from_dlopen(self):
        self.environment["OMP_WAIT_POLICY"] = "passive"
        program = self.build("plug_in", "-fno-openmp", "-ldl").rename(self.folder / "host")
        for binding in "-Wl,-z,lazy", "-Wl,-z,now", "-fno-plt":
            with self.subTest(binding):
                self.expect_same_alone(program, self.build("plug_in", "-DPLUG_IN", "-shared", "-fPIC", binding))

    def test_calls_between_turns(self):
        self.expect_same_alone(self.build("timed_chunks"))

    def test_other_locks_keep_the_order(self):
        recorded = self.stopline("record", "--data=all", "-o", "run.stopline", *job(self.build("maximum")))
        alone = self.stopline("replay", "run.stopline", "--rank", 0)
        self.assertIn(re.search(r"^hash .*\n", alone, re.M)[0], recorded)
        self.assertRegex(alone, r"it has a thread that takes other locks or work than it did live, at maximum\+0x\w+; "
                                "its threads probably share a variable without a lock")

    def test_wait_without_a_loop(self):
        self.stopline("record", "--data=all", "-o", "run.stopline", *job(self.build("bare_wait")))
        for rank in 0, 1:
            alone = self.stopline("replay", "run.stopline", "--rank", rank)
            self.assertIn("done\n", alone)
            self.assertIn("takes other locks or work than it did live", alone)

    def expect_tasks(self, program):
        for interval in RARELY, OFTEN:
            self.expect_history(line("LATE", "task_graph.c"), [program], [11, 27], *interval)
            self.expect_history(line("LATE", "task_graph.c"), [program, "calls"], [31, 71], *interval)
        self.expect_same_alone(program, "calls")

    def test_tasks(self):
        self.expect_tasks(self.build("task_graph"))

    def test_tasks_of_libomp(self):
        self.expect_tasks(self.build("task_graph", compiler="clang"))

    def test_tasks_alone(self):
        self.expect_same_alone(self.build("task_graph"), "calls")

    def expect_steps_in_tasks(self, *command):
        output = self.script(f"break {line('LATE', 'task_graph.c')}; run; wait; focus 0; verify all 0; "
                             "print owner[17]; origin owner[17]; expect print i = 17; print 1500 + me; reverse-next; "
                             f"reverse-next; expect where 0 {line('CELL', 'task_graph.c')}; expect print i = 17; "
                             "print 1500 + me",
                             *NO_RERUN, *OFTEN, *job(*command))
        self.assertEqual(values(output, "1500 + me"), 2 * values(output, "owner[17]"), output)
        self.assertNotIn("differ", output)

    def test_steps_in_tasks(self):
        self.expect_steps_in_tasks(self.build("task_graph", "-O0"))

    def test_steps_in_tasks_with_calls(self):
        self.expect_steps_in_tasks(self.build("task_graph", "-O0"), "calls")

    def test_steps_in_tasks_of_libomp(self):
        self.expect_steps_in_tasks(self.build("task_graph", "-O0", compiler="clang"))

    def test_steps_reach_the_start_of_a_line_that_others_run(self):
        start = f"break {line('LATE', 'task_graph.c')}; run; wait; focus 0"
        steps = "".join(f"; origin owner[{i}]; reverse-next; reverse-next; expect print i = {i}; "
                        f"expect where 0 {line('CELL', 'task_graph.c')}; print $pc; present" for i in range(5, 23, 2))
        output = self.script(start + steps, *NO_RERUN, *OFTEN, *job(self.build("task_graph", "-O0")))
        self.assertEqual(len(set(values(output, "$pc"))), 1, output)

    def test_step_back_among_like_tasks(self):
        self.script(f"break {line('COUNT', 'alike.c')} if done * *&done == 3600; run; wait; focus 0; reverse-finish; "
                    "expect print done = 60", *NO_RERUN, *job(self.build("alike", "-O0"), ranks=1))

    def expect_task_clauses(self, compiler, *options, scheduler=()):
        program = self.build("task_clauses", "-DOMPI_SKIP_MPICXX", *options, compiler=compiler)
        expected = ("wrong 0\nfibonacci 610\ndependences 382\nloops 13733 103 3628800\ninherited 8, nested 9\n"
                    "seen 350, objects 0\n")
        self.assertIn(expected, self.stopline("record", "--data=all", *scheduler, "-o", "run.stopline",
                                              *job(program, ranks=1)))
        alone = self.stopline("replay", "run.stopline", "--rank", 0)
        self.assertIn(expected, alone)
        self.assertNotIn("differ", alone)

    def test_task_clauses(self):
        self.expect_task_clauses("g++")
        self.expect_task_clauses("g++", scheduler=["--schedule-tasks"])

    def test_task_clauses_of_libomp(self):
        for toolchain in ["clang++"], ["g++", "-l:libomp.so.5", "-Wl,--as-needed"]:
            self.expect_task_clauses(*toolchain, "-DUNTIED=")
            self.expect_task_clauses(*toolchain, scheduler=["--schedule-tasks"])

    def test_tasks_are_named_as_the_cause(self):
        self.environment["OMP_MAX_TASK_PRIORITY"] = "1"
        self.stopline("record", "--data=all", "-o", "run.stopline", *job(self.build("tasks"), ranks=1))
        self.environment["SLOW_WORKER"] = "1"
        self.assertIn("; its OpenMP tasks repeat only with --serial-threads",
                      self.stopline("replay", "run.stopline", "--rank", 0))

    def test_divergence_beside_a_spinning_thread(self):
        self.stopline("record", "--data=all", "-o", "run.stopline", *job(self.build("spinning"), ranks=1))
        self.environment["ASTRAY"] = "1"
        alone = self.stopline("replay", "run.stopline", "--rank", 0, code=1)
        self.assertIn("diverged after event 2: it calls MPI_Bcast, and the log has MPI_Barrier", alone)

    def test_fortran_timers(self):
        self.expect_history(line("LATE", "timers.f90"), [PROGRAMS / "timers"], [11, 25], *RARELY)
        self.expect_same_alone(PROGRAMS / "timers")

    def test_pool(self):
        self.expect_history(line("LATE", "pool.cpp"), [PROGRAMS / "pool"], [7, 15, 25], *OFTEN)
        self.expect_same_alone(PROGRAMS / "pool")

    def test_polling_thread(self):
        for interval in RARELY, OFTEN:
            self.expect_history(line("POLLED", "callers.c"), [PROGRAMS / "callers", "polling"], [31, 71], *interval)
        self.expect_same_alone(PROGRAMS / "callers", "polling")

    def test_concurrent_calls(self):
        for interval in RARELY, ("--checkpoint-interval", "70events"):
            self.expect_history(line("LATE", "callers.c"), [PROGRAMS / "callers", "concurrent"], [201, 502, 803],
                                *interval)
        self.expect_same_alone(PROGRAMS / "callers", "concurrent")

    def test_calls_in_tasks(self):
        for interval in RARELY, OFTEN:
            self.expect_history(line("LATE", "callers.c"), [PROGRAMS / "callers", "tasks"], [31, 71], *interval)

    def test_verify_beside_blocked_calls(self):
        output = self.script("run; wait exited; verify all 0", *NO_RERUN, "--checkpoint-interval", "4events",
                             *job(self.build("task_graph"), "calls"))
        self.assertIn("[0] is verified between event 0 and the exit\n", output)

    def test_undo_beside_a_blocked_call(self):
        output = self.script(f"break {line('STEP', 'callers.c')} if step % 10 == 5; run; wait; print hash rank 0; "
                             "continue; wait; expect print step rank 0 = 15; undo; expect print step rank 0 = 5; "
                             f"print hash rank 0; {FINISH}", *NO_RERUN, *job(PROGRAMS / "callers", "concurrent"))
        live, past = values(output, "hash")
        self.assertEqual(past, live, output)

    def test_futures(self):
        command = (self.python(), SOURCES / "futures.py")
        output = self.script("break futures.py:15; run; wait; print order rank 0; point 0 21 before; stopline past; "
                             f"go; continue; wait; print order rank 0; {FINISH}", *NO_RERUN, *job(*command, ranks=3))
        live, past = values(output, "order")
        self.assertEqual(past, live, output)

    def test_allocator_thread(self):
        """jemalloc's thread starts before `main`, with all signals blocked."""
        self.environment["MALLOC_CONF"] = "background_thread:true"
        program = self.build("schedules", "-Wl,--no-as-needed", "-l:libjemalloc.so.2")
        self.expect_history(line("LATE", "schedules.c"), [program], [11, 27], *OFTEN)

    def test_steps_in_a_dynamic_loop(self):
        """The last write of `owner[17]` is found in the thread that made it live."""
        output = self.script(f"break {line('LATE', 'schedules.c')}; run; wait; focus 0; print owner[17]; "
                             "origin owner[17]; expect print i = 17; print me + 1; reverse-next; "
                             "expect print i = 17; print me + 1",
                             *NO_RERUN, *job(PROGRAMS / "schedules"))
        self.assertEqual(values(output, "me + 1"), 2 * values(output, "owner[17]"), output)

    def in_worker(self, script, program, *arguments, options=RARELY, code=0):
        """Runs the script from the store of item 17 in the fourth step, which worker 1 makes beside MPI calls."""
        store = line("STORE", "overlap.c")
        output = self.script(f"break {store} if me == 1 && cell[1][16] == 4; run; wait; focus 0; {script}",
                             *NO_RERUN, *options, *job(program, *arguments, ranks=1), code=code)
        self.assertNotRegex(output, "another one|another iteration")
        return output

    def expect_steps_beside_calls(self, program, *arguments, **settings):
        def then(verbs, item, element, value):
            return (f"{verbs}; expect print me = 1; expect print i = {item}; "
                    f"expect print cell[1][{element}] = {value}; ")

        self.in_worker(then("reverse-next", 17, 17, 3) + then("reverse-next; reverse-next", 16, 16, 3)
                       + then("delete; next; next; next", 17, 16, 4) + then("reverse-next", 17, 17, 3)
                       + then("undo; undo", 17, 16, 4) + then("origin cell[1][30]", 30, 29, 3) + f"present; {FINISH}",
                       program, *arguments, **settings)

    def test_steps_beside_calls(self):
        self.expect_steps_beside_calls(self.build("overlap", "-O0"), "regions")

    def test_steps_beside_a_blocked_call(self):
        self.in_worker("reverse-next; reverse-next; reverse-next; expect print me = 1; expect print i = 16; "
                       "expect print cell[1][16] = 3; delete; next; expect print cell[1][16] = 4; next; "
                       f"expect where 0 {line('DAWDLE', 'overlap.c')}; expect print i = 17; undo; "
                       f"expect print i = 16; expect print cell[1][16] = 4; {4 * 'undo; '}"
                       f"expect where 0 {line('STORE', 'overlap.c')}; expect print me = 1; expect print i = 17",
                       self.build("overlap", "-O0"), "regions", "block")

    def expect_undo_in_live_worker(self, program, *arguments, **settings):
        def at(marker, item):
            return (f"expect where 0 {line(marker, 'overlap.c')}; expect print me = 1; expect print i = {item}; "
                    f"expect print cell[1][{item}] = 3; expect print cell[1][{item - 1}] = 4; ")

        output = self.in_worker(f"delete; next; next; next; {at('STORE', 18)}undo; {at('DAWDLE', 18)}"
                                f"undo; undo; {at('STORE', 17)}redo; redo; {at('DAWDLE', 18)}"
                                f"next; {at('STORE', 18)}undo; {at('DAWDLE', 18)}"
                                f"reverse-next; reverse-next; {at('STORE', 17)}undo; undo; {at('DAWDLE', 18)}"
                                + ("" if "block" in arguments else f"present; {FINISH}"),
                                program, *arguments, **settings)
        self.assertNotIn("elsewhere", output)

    def test_undo_in_a_live_worker(self):
        program = self.build("overlap", "-O0")
        self.expect_undo_in_live_worker(program, "regions")
        self.expect_undo_in_live_worker(program, "one-region", options=OFTEN)
        self.expect_undo_in_live_worker(program, "pthreads", "sleep")

    def test_undo_in_a_live_worker_beside_a_blocked_call(self):
        self.expect_undo_in_live_worker(self.build("overlap", "-O0"), "regions", "block")

    def test_libomp_undo_in_a_live_worker(self):
        program = self.build("overlap", "-O0", compiler="clang")
        self.expect_undo_in_live_worker(program, "regions")
        self.expect_undo_in_live_worker(program, "regions", "block")

    def test_undo_in_an_optimised_live_worker(self):
        program = self.build("overlap", "-O3")
        for options in "", "block":
            self.in_worker("continue; wait; expect print cell[1][17] = 4; continue; wait; undo; "
                           "expect print cell[1][17] = 4; expect print cell[1][18] = 3; undo; "
                           "expect print cell[1][17] = 3; expect print cell[1][16] = 4", program, "regions", options)

    def test_continue_in_a_worker_leads_back_to_the_present(self):
        """Each hit comes once, although the main thread is at the end of its log from the start."""
        def hits(verb, *items):
            return "".join(f"{verb}; wait; expect print i = {item}; " for item in items)

        output = self.in_worker(hits("continue", 18, 19, 20) + hits("undo", 19, 18, 17) + hits("continue", 18, 19)
                                + "ranks; " + hits("continue", 20) + "ranks; " + hits("continue", 21),
                                self.build("overlap", "-O0"), "regions", "block", options=(*RARELY, "--json"))
        self.assertEqual(re.findall(r'"command":"ranks".*?"past":(\w+)', output), ["true", "false"], output)

    def test_reexecution_tells_of_a_worker_beside_a_call(self):
        output = self.script(f"break {line('STORE', 'overlap.c')} if me == 1 && cell[1][16] == 4; run; wait; focus 0; "
                             "next; undo", "--rewind", "rerun",
                             *job(self.build("overlap", "-O0"), "regions", "block", ranks=1))
        self.assertIn("rank 0: the place is the call of the old stop, but the thread that had stopped is elsewhere",
                      output)

    def test_steps_beside_calls_in_one_region(self):
        self.expect_steps_beside_calls(self.build("overlap", "-O0"), "one-region", options=OFTEN)

    def test_steps_beside_calls_with_pthreads(self):
        program = self.build("overlap", "-O0")
        self.expect_steps_beside_calls(program, "pthreads")
        self.expect_steps_beside_calls(program, "pthreads", "sleep")

    def test_steps_beside_calls_with_spinning_runtimes(self):
        self.environment.update(OMP_WAIT_POLICY="active", GOMP_SPINCOUNT="infinite")
        self.expect_steps_beside_calls(self.build("overlap", "-O0"), "regions")

    def test_libomp_steps_beside_calls(self):
        self.expect_steps_beside_calls(self.build("overlap", "-O0", compiler="clang"), "regions")

    def test_searches_beside_calls_optimised(self):
        self.script("run; wait; focus 0; origin cell[1][16]; "
                    "expect print cell[1][15] = 4; expect print cell[1][16] = 3; "
                    "origin cell[1][30]; expect print cell[1][29] = 3; expect print cell[1][30] = 2",
                    *NO_RERUN, *RARELY, *job(self.build("overlap", "-O3"), "regions", "crash", ranks=1))

    def test_earlier_hits_beside_calls(self):
        store = line("STORE", "overlap.c")
        self.in_worker(f"delete; break {store} if me == 2 && i == 5 && cell[2][5] == 1; reverse-continue; "
                       "expect print me = 2; expect print i = 5; "
                       "expect print cell[2][4] = 2; expect print cell[2][6] = 1",
                       self.build("overlap", "-O0"), "regions")

    def test_verify_beside_calls(self):
        """The other worker may still be computing at the stop."""
        for mode in "regions", "pthreads", "pthreads ask":
            output = self.in_worker("verify all 0", self.build("overlap", "-O0"), *mode.split(), code=None)
            self.assertRegex(output, "is verified between events 0 and 4|has other threads that were still computing")

    def test_crash_beside_calls(self):
        for options in "crash", "crash,block":
            self.script(f"run; wait; focus 0; expect print i = 17; {4 * 'reverse-next; '}expect print me = 1; "
                        "expect print i = 16; expect print cell[1][15] = 4; expect print cell[1][16] = 3",
                        *NO_RERUN, *RARELY, *job(self.build("overlap", "-O0"), "regions", options, ranks=1))

    def test_restless_thread(self):
        output = self.script(f"break {line('END', 'overlap.c')}; run; wait; origin total; "
                             f"expect where 0 {line('TOTAL', 'overlap.c')}",
                             *NO_RERUN, *RARELY, *job(self.build("overlap", "-O0"), "regions", "restless", ranks=1))
        self.assertIn("has a thread that works for more than 5 seconds beside the calls of another one", output)

    def test_steps_after_callers_have_ended(self):
        """Event 49 begins the third call of step 7."""
        self.script("run; wait exited; point 0 49 before; go alone; focus 0; expect print total = 28; reverse-next; "
                    f"reverse-next; expect where 0 {line('ADD', 'relay.c')}; expect print total = 21",
                    *NO_RERUN, *RARELY, *job(self.build("relay", "-O0")))

    def test_step_back_from_an_endless_join(self):
        self.script("run; expect output 0 contains endless within 60; pause; wait; focus 0; reverse-next; "
                    f"expect where 0 {line('JOIN', 'joining.c')}; expect print round = 2",
                    *NO_RERUN, *job(self.build("joining", "-O0"), ranks=1))

    def test_verify_with_a_progress_thread(self):
        output = self.script("run; wait exited; verify all 0; output", *NO_RERUN, *job(self.build("progress"), ranks=1))
        self.assertIn("[0] is verified between event 0 and the exit\n", output)
        self.assertIn("default 1\n", output)

    def test_verify_after_callers_have_ended(self):
        self.assertIn("[0] is verified between event 0 and the exit\n",
                      self.script("run; wait exited; verify all 0", *NO_RERUN, *job(self.build("relay"), ranks=1)))

    def expect_serial(self, program):
        alone = self.expect_same_alone(program, options=["--serial-threads"])
        self.assertIn("order 12341234, sum 1, tasks 12345, copied 28\n", alone)

    def test_serial_threads(self):
        self.expect_serial(PROGRAMS / "reductions")


if __name__ == "__main__":
    unittest.main()
