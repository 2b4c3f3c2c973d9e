"""Replays are compared with the live run. The programs differ through the processor's random numbers."""
import json
import re
import shutil
import sys
import unittest
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[1] / "checkpoints"))
sys.path.append(str(Path(__file__).resolve().parents[1] / "dap"))
from checkpoint_case import BUILD, MPI, NO_RERUN, STOPLINE, Case, job, toolchain  # noqa: E402
from dap_client import Client  # noqa: E402

SOURCES = Path(__file__).resolve().parent / "programs"
PROGRAMS = BUILD / "tests/e2e/verify" / MPI
CHANCE = PROGRAMS / "chance"
NEVER = (*NO_RERUN, "--checkpoint-interval", "1000000events")
OFTEN = (*NO_RERUN, "--checkpoint-interval", "6events")
TO_EXIT = "run; wait exited"


def line(marker: str, source: str = "chance.c") -> str:
    lines = (SOURCES / source).read_text().splitlines()
    return f"{source}:{next(i for i, text in enumerate(lines, 1) if re.search(rf'[*!#] {marker}', text))}"


def go_to(step: int) -> str:
    """Takes rank 0 of chance.c to the end of a step's call."""
    return f"point 0 {3 + 2 * step} after; go alone"


def names(output: str) -> set[str]:
    """The variables that `verify` lists for rank 0."""
    return set(re.findall(r"^\[0\]   (.*?)(?:: .* in the replay)?$", output, re.M))


class Tests(Case):
    def setUp(self) -> None:
        super().setUp()
        if "rdrand" not in Path("/proc/cpuinfo").read_text():
            self.skipTest("the processor lacks rdrand")

    def expect_names(self, expected: set[str], verbs: str, *arguments: object) -> str:
        output = self.script(f"{verbs}; verify all 0", *arguments, code=1 if expected else 0)
        self.assertEqual(names(output), expected, output)
        self.assertIn("the replay of rank 0 differs from the live run" if expected else "[0] is verified", output)
        return output

    def expect_places(self, program: Path, verbs: str, options: tuple[str, ...], **places: str) -> None:
        for where, name in places.items():
            with self.subTest(where):
                self.expect_names({name} - {""}, verbs, *options, *job(program, where))

    def reply(self, verbs: str, *arguments: object, code: int = 0) -> dict:
        """The data of the last verb."""
        output = self.script(verbs, "--json", *arguments, code=code)
        return [reply for reply in map(json.loads, re.findall(r"^\{.*", output, re.M)) if "data" in reply][-1]["data"]

    def test_c(self) -> None:
        self.expect_places(CHANCE, TO_EXIT, NEVER, nowhere="", heap="grid->u[17] in main", late="total")
        self.expect_places(CHANCE, TO_EXIT, OFTEN, stack="local in solve")

    def test_more_places(self) -> None:
        self.expect_places(CHANCE, TO_EXIT, OFTEN, nowhere="", list="grid->cells->next->weight in main",
                           array="history[5] in solve", mapped="pages[600]", **{"global": "total"})

    def test_namesakes(self) -> None:
        self.expect_names({"solid::mass[2]", "stress"}, TO_EXIT, *NEVER, *job(PROGRAMS / "namesakes"))

    def test_optimised(self) -> None:
        self.expect_places(PROGRAMS / "chance_O3", TO_EXIT, OFTEN, nowhere="", heap="grid->u[17] in main",
                           stack="local in solve", **{"global": "total"})

    def test_stripped(self) -> None:
        self.expect_places(PROGRAMS / "chance_stripped", TO_EXIT, NEVER, nowhere="",
                           heap="memory reached from the stack frame of chance_stripped",
                           **{"global": "the data of chance_stripped"})

    def test_counter(self) -> None:
        self.expect_places(CHANCE, TO_EXIT, NEVER, counter="pages[601]")
        output = self.script(f"{TO_EXIT}; verify all 0", *NEVER, *job(PROGRAMS / "chance_stripped", "counter"), code=1)
        self.assertRegex(output, "cannot be verified .*: it has other bytes in memory reached from the data of "
                                 "chance_stripped, which may be counters")

    def fortran(self, level: str) -> None:
        self.expect_places(PROGRAMS / f"chance_f_{level}", TO_EXIT, OFTEN, nowhere="", heap="chunk%density(4,7)",
                           **{"global": "energy"})
        output = self.script(f"break {line('LAST', 'chance.f90')}; run; wait; verify all 0", *NEVER,
                             *job(PROGRAMS / f"chance_f_{level}", "stack"), code=1)
        self.assertIn("local in solve", names(output), output)

    def test_fortran(self) -> None:
        self.fortran("O0")

    def test_optimised_fortran(self) -> None:
        self.fortran("O3")

    def test_noise(self) -> None:
        self.environment["OMP_NUM_THREADS"] = "2"
        options = (*NO_RERUN, "--checkpoint-interval", "22events")
        self.expect_names(set(), TO_EXIT, *options, *job(PROGRAMS / "noisy"))
        self.expect_names({"forces[1]->stiffness[5]"}, TO_EXIT, *NEVER, *job(PROGRAMS / "noisy", "chance"))

    def test_noise_without_types(self) -> None:
        self.environment["OMP_NUM_THREADS"] = "2"
        options = (*NO_RERUN, "--checkpoint-interval", "22events")
        self.expect_names(set(), TO_EXIT, *options, *job(PROGRAMS / "noisy_stripped"))
        self.verify_recording(PROGRAMS / "noisy_stripped", code=0)

    def test_pause_in_a_long_loop(self) -> None:
        session = ("run; wait events 0 4; sleep 1; pause; verify all 0", *NEVER, *job(PROGRAMS / "counting"))
        self.environment["STOPLINE_CONDITIONS"] = "gdb"  # as for an instruction at which no stub fits
        output = self.script(*session, code=1)
        self.assertIn("[0] is unchecked, and cannot be verified after event 2: "
                      "it stands in a loop with too many iterations", output)

    def test_pause_in_an_endless_openmp_barrier(self) -> None:
        """No event tells when the main thread has gone to sleep."""
        self.environment["OMP_WAIT_POLICY"] = "passive"
        output = self.script("run; wait events 0 4; sleep 2; pause; verify all; reverse-step; "
                             f"expect where 0 {line('REGION', 'waiting.c')}",
                             *NEVER, *job(PROGRAMS / "waiting", ranks=1))
        self.assertIn("[0] is verified between events 0 and 4", output)

    def test_pause_in_a_parallel_region(self) -> None:
        self.environment["OMP_WAIT_POLICY"] = "passive"
        verbs = "run; wait events 0 12; pause; verify all"
        self.assertRegex(self.script(verbs, *NEVER, *job(PROGRAMS / "paused", ranks=1)),
                         r"\[0\] is verified between events 0 and \d\d")
        self.assertIn("u[0]", self.script(verbs, *NEVER, *job(PROGRAMS / "paused", "chance", ranks=1), code=1))

    def test_thread_that_ends_in_the_replay(self) -> None:
        """The rank is verified only if the live worker happens to have ended too."""
        for stop in f"break {line('JOIN', 'joining.c')}; run; wait", "run; wait events 0 4; pause":
            output = self.script(f"{stop}; -verify all", *NEVER, *job(PROGRAMS / "joining", ranks=1))
            self.assertRegex(output, r"\[0\] (cannot be|is) verified")
            self.assertNotIn("differs", output)

    def test_join_after_the_stop(self) -> None:
        """A replay that runs past the stop joins a thread that waits for input."""
        output = self.script(f"break {line('WRITE', 'own_pipe.c')} if i == 2; run; wait; -verify all within 60", *NEVER,
                             *job(PROGRAMS / "own_pipe", ranks=1))
        self.assertRegex(output, r"\[0\] is (unchecked|verified)")
        self.assertNotIn("differs", output)

    def test_noise_at_stops(self) -> None:
        """MPI has written to the live rank's buffers, and the log does not have that yet."""
        self.environment["OMP_NUM_THREADS"] = "2"
        self.script(f"break {line('PENDING', 'noisy.cpp')} if step == 2; run; wait; verify all; delete all; "
                    f"break {line('SUM', 'noisy.cpp')} rank 1; continue; wait stopped 1; wait events 0 43; pause; "
                    "verify all", *NEVER, *job(PROGRAMS / "noisy"))

    def test_stale_pointers(self) -> None:
        self.expect_names(set(), TO_EXIT, *NEVER, *job(PROGRAMS / "stale"))

    def test_addresses_in_an_unset_union(self) -> None:
        output = self.script(f"{TO_EXIT}; verify all 0", *NEVER, *job(PROGRAMS / "remains", ranks=1), code=1)
        self.assertRegex(output, r"cannot be verified .*bytes in kept->large\[\d+\], which may be what an address")
        self.assertNotIn("differs", output)
        output = self.script(f"{TO_EXIT}; verify all 0", *NEVER, *job(PROGRAMS / "remains", "count", ranks=1), code=1)
        self.assertIn("count", names(output), output)

    def test_pause_in_a_long_loop_over_an_array(self) -> None:
        self.environment["STOPLINE_CONDITIONS"] = "gdb"
        verbs = "run; wait events 0 12; sleep 0.1; pause; verify all"
        self.assertRegex(self.script(verbs, *NEVER, *job(PROGRAMS / "paused_stripped", ranks=1)),
                         r"\[0\] is verified between events 0 and \d\d")
        self.script(verbs, *NEVER, *job(PROGRAMS / "paused_stripped", "chance", ranks=1), code=1)

    def test_growing_heap(self) -> None:
        self.expect_names(set(), TO_EXIT, *NEVER, *job(PROGRAMS / "growing"))
        self.expect_names({"blocks[99][7]"}, TO_EXIT, *NEVER, *job(PROGRAMS / "growing", "chance"))

    def test_small_freed_blocks(self) -> None:
        self.expect_names(set(), TO_EXIT, *NEVER, *job(PROGRAMS / "freed"))
        self.verify_recording(PROGRAMS / "freed", code=0)
        output = self.script(f"{TO_EXIT}; verify all 0", *NEVER, *job(PROGRAMS / "freed", "reuse"), code=1)
        self.assertEqual([name[-3:] for name in names(output)], ["[5]"], output)

    def test_reserved_memory(self) -> None:
        """9 GiB are mapped. With huge pages, 130 MiB of them are in use."""
        launch = job(PROGRAMS / "reserved")
        ranks = self.reply(f"{TO_EXIT}; verify all 0", *NEVER, *launch)["ranks"]
        self.assertLess(ranks[0]["verification"]["comparedBytes"], 200 << 20)
        self.expect_names({"buffers[40][8388608]"}, TO_EXIT, *NEVER, *launch, "chance")
        self.verify_recording(PROGRAMS / "reserved", code=0)
        self.verify_recording(PROGRAMS / "reserved", "chance", code=1)

    def python_job(self, where: str) -> tuple[object, ...]:
        return job(self.python(), SOURCES / "chance.py", PROGRAMS.parent / "random_bits.so", where)

    def test_python(self) -> None:
        self.expect_names(set(), TO_EXIT, *NEVER, *self.python_job("nowhere"))
        self.expect_names({"field[2][3]"}, TO_EXIT, *NEVER, *self.python_job("array"))

    def test_scipy(self) -> None:
        """Its extension modules keep private state."""
        self.expect_names(set(), TO_EXIT, *NEVER, *self.python_job("nowhere"), "scipy.stats")

    def test_private_state_of_packages(self) -> None:
        def verify(folder: str, *arguments: str, code: int = 1) -> str:
            (self.gates / folder).mkdir(parents=True, exist_ok=True)
            library = shutil.copy(PROGRAMS / "libpackage.so", self.gates / folder)
            return self.script(f"break {line('LAST', 'package.py')}; run; wait; verify all", *NEVER,
                               *job(self.python(), SOURCES / "package.py", library, *arguments, ranks=1), code=code)

        self.assertIn("[0] is verified", verify("site-packages/jaxlib", code=0))
        self.assertRegex(verify("site-packages/other"), "cannot be verified .* the private state of libpackage.so")
        for arguments, expected, race in ((("site-packages/jaxlib", "keep"), {"kept"}, False),
                                          (("site-packages/other", "keep"), {"kept", "table"}, False),
                                          (("own",), {"table"}, True)):
            output = verify(*arguments)
            self.assertEqual((names(output), "data race" in output), (expected, race), output)

    def test_pointers_to_python_objects(self) -> None:
        self.expect_names(set(), f"break {line('LAST', 'package.py')}; run; wait", *NEVER,
                          *job(self.python(), SOURCES / "package.py", PROGRAMS / "libextension.so", ranks=1))

    def test_library_beside_the_interpreter(self) -> None:
        for folder in "bin", "lib":
            (self.gates / folder).mkdir()
        python = shutil.copy(self.python(), self.gates / "bin")
        library = shutil.copy(PROGRAMS / "libpackage.so", self.gates / "lib")
        self.assertRegex(self.script(f"break {line('LAST', 'package.py')}; run; wait; verify all", *NEVER,
                                     *job(python, SOURCES / "package.py", library, ranks=1), code=1),
                         "cannot be verified .* the private state of libpackage.so")

    def test_caches_of_cython(self) -> None:
        programs = toolchain("python_cython") / "bin"
        for where, expected in ("nowhere", set()), ("global", {"total"}):
            self.expect_names(expected, TO_EXIT, *NEVER, programs / "mpirun", "-n", 1, programs / "python",
                              SOURCES / "chance.py", PROGRAMS.parent / "random_bits.so", where, "h5py", "pandas")

    def test_python_variables(self) -> None:
        for where, name in {"global": "total", "local": "local in solve", "member": "model.rates['decay'][1]"}.items():
            self.expect_names({name}, f"break {line('LAST', 'chance.py')}; run; wait", *NEVER, *self.python_job(where))

    def test_python_end_of_a_long_value(self) -> None:
        self.expect_names({"texts[0]"}, f"break {line('LAST', 'chance.py')}; run; wait", *NEVER,
                          *self.python_job("long"))

    def test_rank_in_the_past(self) -> None:
        """The checkpoints are at events 2, 8, 14 and 20, and step 5 begins after event 12."""
        output = self.script(f"{TO_EXIT}; {go_to(2)}; verify; {go_to(8)}; verify 0; {go_to(5)}; verify 0",
                             *OFTEN, *job(CHANCE, "global"), code=1)
        self.assertEqual(re.findall(r"^\[\d\] (?:is|differs) .*", output, re.M),
                         ["[0] is verified between events 2 and 8", "[1] is in the present",
                          "[0] is verified between events 14 and 20",
                          "[0] differs from the live run between events 8 and 14: total"], output)
        self.assertRegex(output, r"\[0\]   total: \d+ in the live run, \d+ in the replay")

    def test_verified_intervals_beside_a_difference(self) -> None:
        output = self.script(f"{TO_EXIT}; verify all 0", *OFTEN, *job(CHANCE, "global"), code=1)
        self.assertRegex(output, r"(?s)\[0\] differs .*\[0\] is verified .*\[0\] note: each interval starts from")
        self.assertNotIn("note: each interval", self.script(f"{TO_EXIT}; verify all", *OFTEN, *job(CHANCE, "nowhere")))

    def test_difference_goes_along(self) -> None:
        """The last interval alone is equal, but this process has come through the one that differs."""
        output = self.script(f"{TO_EXIT}; {go_to(5)}; focus 0; break {line('LAST')}; continue; wait; verify",
                             *OFTEN, *job(CHANCE, "global"), code=1)
        self.assertEqual(names(output), {"total"}, output)

    def test_exact_place(self) -> None:
        states = self.reply(f"{TO_EXIT}; {go_to(6)}; verify; ranks", *OFTEN, *job(CHANCE, "global"))["ranks"]
        self.assertEqual([state.get("verification", {}).get("state") for state in states], ["exact", None])

    def test_editor(self) -> None:
        """The verdict comes unasked."""
        client = Client(STOPLINE, self.folder)
        client.request("initialize", adapterID="stopline", supportsStoplineEvents=True, supportsInvalidatedEvent=True)
        client.until(lambda: client.events("initialized"))
        launch = client.send("launch", command=list(map(str, job(CHANCE, "array"))))
        client.set_breakpoints(SOURCES / "chance.c", {"line": int(line("LAST").partition(":")[2])})
        client.request("configurationDone")
        client.result(launch)
        client.wait_stopped(0, 1)
        client.console("point 0 19 after")
        client.console("go alone")
        client.until(lambda: client.events("invalidated"))
        verdict = client.until(lambda: [status["verification"]["0"] for status in client.events("stopline/status")
                                        if status.get("verification", {}).get("0", {}).get("variables")])[-1]
        self.assertEqual((verdict["state"], verdict["variables"][0]["name"]), ("differs", "history[5]"))
        self.assertIn("(past, differs)", client.names()[0])
        variables = client.children(client.scope(0))
        self.assertEqual([name for name, one in variables.items() if "≠" in one["value"]], ["history"])
        client.process.stdin.close()
        client.process.stdout.close()
        self.assertEqual(client.leftovers(), [])

    def test_live_rank_as_truth(self) -> None:
        stop = f"break {line('STEP')} if step == 7; run; wait"
        self.expect_names(set(), stop, *NEVER, *job(CHANCE, "stack", 8))
        self.expect_names({"local in solve"}, stop, *NEVER, *job(CHANCE, "stack", 7))

    def test_pause_in_the_call_after_a_checkpoint(self) -> None:
        stop = f"break {line('FINALIZE')} rank 1; run; wait stopped 1; wait events 0 25; pause"
        self.assertIn("[0] is verified between events 0 and 24",
                      self.expect_names(set(), stop, *NEVER, *job(CHANCE, "nowhere")))
        self.expect_names({"total"}, stop, *NEVER, *job(CHANCE, "global"))

    def test_overwritten_difference(self) -> None:
        """Equal ends are all that is compared, but other data in a message keeps a rank from being verified."""
        self.expect_names(set(), TO_EXIT, *NEVER, *job(CHANCE, "overwritten"))
        output = self.script(f"{TO_EXIT}; verify all 0", *NEVER, *job(CHANCE, "sent"), code=1)
        self.assertIn("but on the way it sends other data in MPI_Allreduce than it did live", output)
        self.assertIn("the replay of rank 0 cannot be verified", output)

    def test_no_truth(self) -> None:
        stop = f"break {line('LAST')}; run; wait"
        output = self.script(f"{stop}; print local = 7; verify all 0", *NEVER, *job(CHANCE, "nowhere"), code=1)
        self.assertIn("it got an assignment of yours in that interval", output)
        output = self.script(f"{stop}; verify", "--rewind", "rerun", *job(CHANCE, "nowhere"), code=1)
        self.assertIn("verifying needs checkpoints, but checkpoints are switched off", output)

    def verify_recording(self, *command: object, code: int) -> str:
        self.stopline("record", "--data=all", "-o", "run.stopline", *job(*command))
        return self.stopline("verify", "run.stopline", code=code)

    def test_recording(self) -> None:
        self.assertEqual(self.verify_recording(CHANCE, "nowhere", code=0),
                         "[0] is verified at MPI_Finalize\n[1] is verified at MPI_Finalize\n")
        self.assertIn("[1] differs from the live run at MPI_Finalize: grid->u in main\n",
                      self.verify_recording(CHANCE, "heap", code=1))

    def test_more_recordings(self) -> None:
        self.environment["OMP_NUM_THREADS"] = "2"
        self.verify_recording(PROGRAMS / "noisy", code=0)
        self.verify_recording(PROGRAMS / "chance_stripped", "nowhere", code=0)
        self.assertIn(": pair\n", self.verify_recording(CHANCE, "pair", code=1))  # as large as an address
        self.verify_recording(PROGRAMS / "chance_f_O3", "nowhere", code=0)
        self.assertIn(": energy\n", self.verify_recording(PROGRAMS / "chance_f_O3", "global", code=1))

    def test_further_replays_with_many_blocks(self) -> None:
        self.assertIn("[0] is unchecked, and cannot be verified at MPI_Finalize: "
                      "it has too many heap blocks for all to have hashes\n",
                      self.verify_recording(PROGRAMS / "further_replays", "many", "unset", code=1))
        self.assertIn("[0] differs from the live run at MPI_Finalize: total\n",
                      self.verify_recording(PROGRAMS / "further_replays", "many", "random", code=1))

    def test_further_replay_after_a_failed_one(self) -> None:
        self.assertIn("[0] differs from the live run at MPI_Finalize: total\n",
                      self.verify_recording(PROGRAMS / "further_replays", "zero", "random", code=1))

    def test_thread_keys(self) -> None:
        self.assertEqual(self.verify_recording(PROGRAMS / "thread_keys", code=0),
                         "[0] is verified at MPI_Finalize\n[1] is verified at MPI_Finalize\n")

    def test_unset_before_main(self) -> None:
        self.assertIn("[0] is verified", self.verify_recording(PROGRAMS / "unset_before_main", code=0))

    def test_recording_whose_log_ends_early(self) -> None:
        self.stopline("record", "--data=all", "-o", "run.stopline", *job(BUILD / "tests/programs/reexec", "before"))
        self.assertIn("[0] is unchecked, and cannot be verified at MPI_Finalize: "
                      "it runs more than one program that is linked to MPI",
                      self.stopline("verify", "run.stopline", code=1))

    def test_recording_without_hashes(self) -> None:
        self.stopline("record", "-o", "plain.stopline", *job(CHANCE, "nowhere"))
        self.assertIn("has no data log of rank 0", self.stopline("verify", "plain.stopline", code=1))
        old = SOURCES.parents[2] / "recordings/format1-data2/reader.stopline"
        self.assertIn("[0] is unchecked, and cannot be verified at MPI_Finalize: it has no stored hashes",
                      self.stopline("verify", "--yes", old, code=1))


if __name__ == "__main__":
    unittest.main()
