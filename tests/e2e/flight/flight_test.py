"""`stopline record --last`, and the ranks that `stopline open` restores after the job has gone."""
import contextlib
import os
import re
import shutil
import signal
import subprocess
import sys
import time
import unittest
from collections.abc import Iterator
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[1] / "checkpoints"))
from checkpoint_case import BUILD, MEANWHILE, MPI, RING, STOPLINE, Case, job  # noqa: E402
from chunks import change_descriptions, image_places  # noqa: E402

SOURCES = Path(__file__).resolve().parent / "programs"
LATE = BUILD / "tests/e2e/flight" / MPI / "late"
STEPS = 100  # few and long ones: on a busy host, each message waits for a time slice
SPOILED = STEPS << 40
LAST_EVENT = 2 + 4 * (STEPS + 3) + 2  # the end of rank 2's last receive
OPEN = ("open", "run.stopline")


def line(marker: str, source: str = "late.c") -> str:
    lines = (SOURCES / source).read_text().splitlines()
    return f"{source}:{next(i for i, text in enumerate(lines, 1) if re.search(rf'[*#] {marker}', text))}"


def with_cause(failure: str, busy_steps: int = 0) -> tuple[object, ...]:
    """A job whose saved time covers the three steps from the fault to the failure on a busy host too. It pauses in
    its early steps, so their history can be dropped. That needs a checkpoint, which only processor time pays for."""
    return ("--last", "2s", *job(LATE, STEPS, failure, 1, 100, busy_steps, ranks=3))


class Tests(Case):
    def record(self, *arguments: object, code: int | None = None) -> str:
        output = self.stopline("record", "--last", "100ms", *arguments, code=code)
        self.wait_until(lambda: not self.processes())
        return output

    @contextlib.contextmanager
    def recording(self, *arguments: object, stopline: Path = STOPLINE) -> Iterator[subprocess.Popen[bytes]]:
        """Its output is in printed()."""
        with open(self.gates / "printed", "w") as printed, subprocess.Popen(
                [stopline, "record", "--last", "100ms", *map(str, arguments)], cwd=self.folder, env=self.environment,
                stdin=subprocess.DEVNULL, stdout=printed, stderr=printed, start_new_session=True) as process:
            try:
                yield process
                process.wait(120)
            finally:
                process.kill()

    def printed(self) -> str:
        return (self.gates / "printed").read_text()

    def saved(self, name: str = "run.stopline") -> dict[int, range]:
        """The events of each saved rank, the most important rank first."""
        found = re.findall(r"^  (\d+)  events (\d+) to (\d+), \d image", self.stopline("info", name), re.M)
        return {int(rank): range(int(first), int(last) + 1) for rank, first, last in found}

    def image_places(self, rank: int) -> list[int]:
        return image_places(self.folder / "run.stopline", rank)

    def expect_chain(self, output: str) -> None:
        for link in (f"[2] {line('TAKE')}  {SPOILED}  received by MPI_Recv",
                     f"[1] {line('FORWARD')}  {SPOILED}  sent by MPI_Send",
                     f"[0] {line('SPOIL')}  {SPOILED}  assigned to index"):
            self.assertIn(link, output)

    def expect_failure(self, place: str, *more: str) -> str:
        """Rank 2 stands at this line, and its index leads back to rank 0."""
        output = self.script("; ".join([f"expect where 2 {line(place)}", f"expect print index rank 2 = {SPOILED}",
                                        *more, "origin index rank 2; operand auto"]), *OPEN)
        self.expect_chain(output)
        return output

    def test_crash(self) -> None:
        output = self.record(*with_cause("crash", busy_steps=20), code=139 if MPI == "openmpi" else 11)
        self.assertIn("Rank 2 was killed by SIGSEGV (Segmentation fault). Saving the recent past.", output)
        self.assertIn("To debug the saved ranks: stopline open run.stopline", output)
        self.assertEqual((self.folder / "run.stopline").stat().st_mode & 0o777, 0o600)
        saved = self.saved()
        self.assertEqual(list(saved), [2, 1, 0])
        self.assertEqual(saved[2][-1], LAST_EVENT)
        self.assertGreater(saved[2].start, 2)
        self.environment["PATH"] = str(self.gates)  # no launcher
        self.environment["STOPLINE_GDB"] = str(shutil.which("gdb"))
        self.expect_chain(self.script(
            f"expect where 2 {line('CRASH')}; expect print step rank 2 = {STEPS + 3}; origin rank 2; operand auto; "
            f"present; focus 2; break {line('REPLY')}; reverse-continue; expect print step rank 2 = {STEPS + 2}; "
            f"reverse-continue; reverse-next; expect where 2 {line('CHECK')}; continue; wait; continue; wait; "
            f"expect print step rank 2 = {STEPS + 2}; continue; wait; expect where 2 {line('CRASH')}", *OPEN))

    def test_abort(self) -> None:
        output = self.record("--save", 1, *with_cause("abort"), code=7)
        self.assertIn("Rank 2 called MPI_Abort. Saving the recent past.", output)
        self.assertEqual(list(self.saved()), [2, 1])
        output = self.script(f"expect where 2 {line('ABORT')}; expect state 0 not started; origin index rank 2; "
                             "operand auto", *OPEN)
        self.assertRegex(output,
                         rf"\[1\] \S+  {SPOILED}  received by MPI_Recv\n\d+\. \[0\] -  {SPOILED}  unknown: rank 0 ")

    def test_rounding_mode(self) -> None:
        subprocess.run([f"mpicc.{MPI}", "-g", Path(__file__).with_name("programs") / "rounding.c", "-lm", "-o",
                        self.folder / "rounding"], check=True, timeout=120)
        self.record(*job(self.folder / "rounding", ranks=1), code=3)
        self.assertGreater(self.saved()[0].start, 2)
        self.script("expect print is_upward = 1; expect print rounded = 1", *OPEN)

    def test_mpi_error(self) -> None:
        self.assertIn("Rank 2 got a fatal MPI error.", self.record(*with_cause("error")))
        self.expect_failure("ERROR")

    def test_exit(self) -> None:
        output = self.record(*with_cause("exit"), code=5)
        self.assertIn("Rank 2 exited with code 5 without MPI_Finalize.", output)
        self.expect_failure("EXIT")

    def test_signal_from_outside(self) -> None:
        self.record("--save", 2, *job(LATE, 20, "timer", ranks=3), code=134)
        output = self.script("expect print step rank 2 = 23; stack 2; focus 2; rollback; "
                             f"expect where 2 {line('TAKE')}", *OPEN)
        self.assertIn(f"main {line('FAIL')}", output)
        self.assertNotIn("has not come again", output)

    def test_signal_from_outside_without_its_image(self) -> None:
        """The replay gets no signal, and stops at the next call."""
        self.record("--save", 2, *job(LATE, 20, "timer", ranks=3), code=134)
        with open(self.folder / "run.stopline", "r+b") as file:
            file.seek(self.image_places(2)[0] + 500_000)
            file.write(b"damage")
        output = self.script(f"expect where 2 {line('REPLY')}; expect print step rank 2 = 23; focus 2; rollback; "
                             f"expect where 2 {line('TAKE')}", *OPEN)
        self.assertIn("the fatal signal has not come again", output)

    def expect_true_crash(self, how: str, marker: str, more: str = "ranks") -> str:
        pid = re.findall(r"^pid (\d+)", self.record(*job(LATE.with_name("unrepeatable"), how, ranks=1)), re.M)[0]
        return self.script(f"expect where 0 {line(marker, 'unrepeatable.c')}; expect print own rank 0 = {pid}; {more}",
                           *OPEN)

    def test_image_of_crash(self) -> None:
        """The earlier past comes from the other images."""
        output = self.expect_true_crash(
            "main", "CRASH", f"print $_siginfo._sifields._sigfault.si_addr; break {line('BARRIER', 'unrepeatable.c')}; "
            "reverse-continue; expect print step rank 0 = 2")
        self.assertIn("si_addr = 0x0\n", output)

    def test_image_of_crash_in_workers(self) -> None:
        for how in ("worker", "all"):
            output = self.expect_true_crash(how, "CRASH", "threads")
            self.assertEqual(len(re.findall(r"^\[0\] [* ] \d (?!\(library code: e?poll)", output, re.M)), 3, output)
            self.assertNotIn("signal handler", output)

    def test_image_of_abort(self) -> None:
        self.expect_true_crash("abort", "ABORT")

    def test_image_of_stack_overflow(self) -> None:
        self.expect_true_crash("overflow", "DESCEND")

    def test_image_of_crash_after_handled_faults(self) -> None:
        self.expect_true_crash("handled", "CRASH")

    def test_first_nan(self) -> None:
        self.record(*with_cause("nan"), code=134)
        self.script(f"expect where 2 {line('NAN_SEEN')}; expect print step rank 2 = {STEPS + 3}; first-nan; "
                    f"expect where 2 {line('ROOT')}; expect print step rank 2 = {STEPS}", *OPEN)

    def test_memory_search(self) -> None:
        self.record(*job(LATE, STEPS, "overrun", ranks=3), code=134)
        output = self.script("check-memory", *OPEN)
        self.assertIn(f"{line('OVERRUN')}: error: Rank 2 writes outside `block` (32 bytes)", output)
        self.assertNotIn("has repeated the recording only", output)

    def test_only_the_recent_past_is_kept(self) -> None:
        steps = 10 * STEPS
        self.record(*job(LATE, steps, "crash", ranks=3))
        first = self.saved()[2][0]
        self.assertGreater(first, 4 * steps // 2)
        step = (first - 3) // 4
        output = self.script(f"point 2 {first} before; go alone; expect place 2 before {first}; "
                             f"expect print step rank 2 = {step}; point 2 5 before; stopline past; -go; "
                             f"expect place 2 before {first}; focus 2; break {line('FAIL')}; -reverse-continue", *OPEN)
        self.assertRegex(output, r"would go to event \d+, but only its events \d+ to \d+ were saved")
        self.assertIn("record with a longer --last", output)

    def test_only_the_end_of_a_long_run_is_decoded(self) -> None:
        self.record(*job(LATE.with_name("chatty"), ranks=2), code=139)
        self.assertEqual(list(self.saved()), [1, 0])
        verbs = f"expect where 1 {line('CRASH', 'chatty.c')}; origin index rank 1"
        link = f"[0] {line('SPOIL', 'chatty.c')}  {1499999 << 30}  assigned to index"
        latest, whole = self.script(verbs, *OPEN), self.script(verbs, "--history-events", 0, *OPEN)
        self.assertIn(link, latest)
        self.assertIn(link, whole)
        self.assertIn("more than 2000000 events together", latest)
        self.assertNotIn("events together", whole)

    def test_good_run(self) -> None:
        output = self.record(*job(LATE, 20, "well", ranks=4), code=0)
        plain = subprocess.check_output(list(map(str, job(LATE, 20, "well", ranks=4))), env=self.environment,
                                        text=True,
                                        stdin=subprocess.DEVNULL, timeout=60)
        self.assertEqual(sorted(output.splitlines()), sorted(plain.splitlines()))
        self.assertEqual(output.count(" total "), 4)
        self.assertEqual(self.saved(), {})
        self.assertNotIn("Private contents", self.stopline("info", "run.stopline"))

    def test_all_ranks_and_one_of_them(self) -> None:
        self.record("--save", "all", *job(LATE, STEPS, "crash", ranks=10))
        self.assertEqual(list(self.saved()), [2, 1, 0, *range(3, 10)])
        output = self.script(f"expect where 2 {line('CRASH')}; expect state 9 not started; show 9; "
                             f"expect state 9 stopped; expect where 2 {line('CRASH')}", *OPEN)
        self.assertRegex(output, r"also has images of ranks 8, ?9, but at most 8 ranks are restored at first")
        self.script("expect state 9 stopped; expect state 2 not started", "--rank", 9, *OPEN)

    def test_hang(self) -> None:
        output = self.record("--hang", 3, *with_cause("hang"))
        self.assertIn("No rank has begun or ended an MPI call for 3 s. Saving the recent past.", output)
        self.assertIn("error: Deadlock", output)
        self.assertIn("[deadlock]", self.expect_failure("HANG", "findings"))

    def test_stalled_reader_is_no_hang(self) -> None:
        """With --last the recorder waits for the reader, and otherwise the launcher does."""
        subprocess.run([f"mpicc.{MPI}", SOURCES / "steady.c", "-o", self.folder / "steady"], check=True, timeout=120)
        with contextlib.ExitStack() as stack:
            recorders = [stack.enter_context(subprocess.Popen(
                [STOPLINE, "record", option, value, "--hang", "4", "-o", f"{value}.stopline",
                 *map(str, job("./steady", 200, ranks=1))], cwd=self.folder, env=self.environment, text=True,
                stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.PIPE))
                for option, value in (("--last", "5s"), ("--until-fail", "1"))]
            time.sleep(9)
            for recorder in recorders:
                output, errors = recorder.communicate(timeout=120)
                self.assertNotIn("has begun or ended", errors)
                self.assertEqual((recorder.returncode, output.count("\n"), output[-9:]), (0, 1601, "finished\n"))

    def test_slow_end_is_no_hang(self) -> None:
        subprocess.run([f"mpicc.{MPI}", SOURCES / "steady.c", "-o", self.folder / "steady"], check=True, timeout=120)
        for options in (("--last", "5s"), ("--until-fail", 1)):
            output = self.stopline("record", *options, "--hang", 2, *job("./steady", 0, 5))
            self.assertEqual(output.count("written\n"), 2, output)

    def test_slow_start_is_no_hang(self) -> None:
        output = self.record("--hang", 4, *job("sh", "-c", f"sleep 6; exec {LATE} 5 well", ranks=3), code=0)
        self.assertEqual(output.count(" total "), 3)

    def test_polling_hang(self) -> None:
        self.record("--hang", 3, *with_cause("poll"))
        self.expect_failure("POLL")

    def test_terminated(self) -> None:
        """As at a time limit, the launcher gets the signal together with Stopline."""
        with self.recording(*job(LATE, STEPS, "spin", ranks=3)) as process:
            self.wait_until(lambda: "spins" in self.printed())
            os.killpg(process.pid, signal.SIGTERM)
        self.assertIn("Stopline got signal 15 (Terminated). Saving the recent past.", self.printed())
        saved = self.saved()
        self.assertEqual((list(saved), saved[2][-1]), ([2, 1, 0], LAST_EVENT))
        self.script(f"expect where 0 {line('AWAIT')}; focus 2; break work; continue; wait; "
                    f"expect print step rank 2 = {STEPS + 3}", *OPEN)

    def test_signal_saves_a_job_that_goes_on(self) -> None:
        with self.recording("--save-on", "USR1", *job(LATE, 10 * STEPS, "crash", ranks=3)) as process:
            self.wait_until(lambda: "half way" in self.printed())
            process.send_signal(signal.SIGUSR1)
            self.wait_until(lambda: "Saved ranks" in self.printed())
            shutil.copy(self.folder / "run.stopline.part", self.folder / "early.stopline")
        self.assertEqual(process.returncode, 139, self.printed())
        early = self.saved("early.stopline")
        self.assertEqual(sorted(early), [0, 1, 2])
        self.assertLess(early[2][-1], self.saved()[2][-1])
        self.script(f"expect where 2 {line('CRASH')}", *OPEN)

    def test_time_limit(self) -> None:
        self.environment["SLURM_JOB_END_TIME"] = str(int(time.time()) + 16)
        with self.recording(*job(LATE, STEPS, "hang", ranks=3)) as process:
            self.wait_until(lambda: "Saved ranks" in self.printed())
            process.kill()
        self.wait_until(lambda: not self.processes())
        self.assertRegex(self.printed(), r"The job's time limit is in 4 s. Saving the recent past.")
        self.assertEqual(self.saved("run.stopline.part")[2][-1], LAST_EVENT + 1)

    def test_killed_recorder(self) -> None:
        """The file has no signature, so only a command runs its images."""
        with self.recording("--save", "0,1", *job(LATE, STEPS, "crash", 100, ranks=3)) as process:
            part = self.folder / "run.stopline.part"
            self.wait_until(lambda: part.exists() and part.stat().st_size > 150 << 20)
            process.kill()
        self.wait_until(lambda: not self.processes())
        self.assertEqual(next(iter(self.saved(part.name))), 2)
        output = self.script(f"{MEANWHILE}; replay; wait; expect where 2 {line('CRASH')}", "open", part.name, "--yes",
                             meanwhile=lambda: self.assertNotIn("stopline-agent", self.processes().values()))
        self.assertIn("The saved ranks are not restored yet", output)

    def test_stuck_launcher_of_a_killed_recorder(self) -> None:
        """Open MPI's launcher sometimes deadlocks at its exit. A stopped one does not exit either."""
        with self.recording(*job(LATE, 5, "hang", ranks=3)) as process:
            self.wait_until(lambda: list(self.processes().values()).count("late") >= 3)
            launcher = next(pid for pid, name in self.processes().items() if name.startswith(("mpirun", "prte")))
            os.kill(launcher, signal.SIGSTOP)
            process.kill()
        self.addCleanup(self.end_processes)
        self.wait_until(lambda: launcher not in self.processes())

    def test_full_disk(self) -> None:
        disk = self.folder / "disk"
        disk.mkdir()
        if subprocess.run(["mount", "-t", "tmpfs", "-o", "size=70m", "tmpfs", disk], capture_output=True).returncode:
            self.skipTest("mounting is not allowed here")
        self.addCleanup(subprocess.check_call, ["umount", disk])
        output = self.record("-o", "disk/run.stopline", *job(LATE, STEPS, "crash", 40, ranks=3), code=139)
        self.assertIn("Saving has stopped, because disk/run.stopline cannot be written (No space left on device).",
                      output)
        self.assertEqual(list(self.saved("disk/run.stopline")), [2])
        self.script(f"expect where 2 {line('CRASH')}", "open", "disk/run.stopline")

    def test_changed_program(self) -> None:
        program = Path(shutil.copy(LATE, self.folder))
        self.record("--save", 2, "--program-size", 0, *job(program, 20, "abort", ranks=3))
        shutil.copy(RING, program)
        output = self.script("expect state 2 exited; events 2 97 97", *OPEN)
        self.assertIn(f"Rank 2 cannot be restored, because {program} has changed since. Put the job's version", output)
        self.assertIn("MPI_Abort", output)
        self.assertIn("Rank 0 was not saved; the recording has images of 2.",
                      self.script("ranks", "--rank", 0, *OPEN, code=1))

    def test_stopline_is_upgraded(self) -> None:
        """The job's installation is removed while it runs, and another library later takes its place."""
        old = self.gates / "bin"
        old.mkdir()
        for pattern in ("stopline", "stopline-*", "libstopline-*"):
            for file in STOPLINE.parent.glob(pattern):
                shutil.copy(file, old)
        with self.recording(*with_cause("spin"), stopline=old / "stopline") as process:
            self.wait_until(lambda: "spins" in self.printed())
            shutil.rmtree(old)
            process.terminate()
        verbs = (f"focus 2; break work; continue; wait; expect print step rank 2 = {STEPS + 3}; delete all; "
                 "reverse-finish; reverse-finish; origin due rank 2; operand auto; gdb 2 info sharedlibrary stopline")
        self.expect_chain(self.script(verbs, *OPEN))
        old.mkdir()
        shutil.copy(STOPLINE.with_name("libstopline-checks.so"), old / f"libstopline-mpi-{MPI}.so")
        self.environment["TMPDIR"] = str(self.gates)
        output = self.script(verbs, *OPEN)
        self.expect_chain(output)
        unpacked = re.findall(rf"Yes.* ({self.gates}/\S+)/libstopline-mpi-{MPI}.so", output)
        self.assertEqual([Path(folder).exists() for folder in unpacked], [False], output)

    def test_stripped_program(self) -> None:
        subprocess.check_call(["strip", "-o", self.folder / "stripped", LATE])
        self.record("--save", 2, *job(self.folder / "stripped", 20, "crash", ranks=3))
        self.assertRegex(self.script("stack 2", *OPEN), r"> stack 2\n\[2\] #0 0x\S+ \?\?\n\[2\] #1 ")

    def test_moved_program(self) -> None:
        program = Path(shutil.copy(LATE, self.folder))
        self.record("--save", 2, *job(program, 20, "abort", ranks=3))
        program.rename(self.gates / "copy")
        self.script(f"expect where 2 {line('ABORT')}; focus 2; break {line('REPLY')}; reverse-continue; "
                    "expect print step rank 2 = 22", "--rank", 2, "--executable", self.gates / "copy", *OPEN)
        self.assertIn(f"because {RING} is not the program that the job ran.",
                      self.script("ranks", "--rank", 2, "--executable", RING, *OPEN, code=1))

    def test_tutorial(self) -> None:
        """Each block of the transcript has verbs after "> ", and lines that they print."""
        tutorial = (SOURCES.parents[3] / "resources/docs/tutorial-batch.md").read_text()
        commands = re.findall(r"^stopline (record --last .*) mpirun -n 3 ./seasons(.*)", tutorial, re.M)
        without_history = tutorial.split("stopline record --history")[0]  # the tests of histories perform the rest
        transcripts = re.findall(r"```\n(> .*?)\n```", without_history, re.S)
        self.assertEqual((len(commands), len(transcripts)), (2, 2))
        for (options, argument), transcript in zip(commands, transcripts):
            log = self.stopline(*options.split(), *job(BUILD / "demo/seasons", *argument.split(), ranks=3), code=None)
            self.assertIn(re.findall(r"stopline: .*Saving the recent past.", tutorial)[bool(argument)], log)
            output = self.script("; ".join(re.findall(r"^> (.*)", transcript, re.M)), *OPEN)
            remaining = iter(output.splitlines())
            for text in transcript.splitlines():
                self.assertTrue(text == "…" or text in remaining, f"{text}\n{output}")

    def test_damaged_images(self) -> None:
        self.record("--save", 2, *job(LATE, 4 * STEPS, "crash", ranks=3))
        crash, newest, oldest = self.image_places(2)
        whole = (self.folder / "run.stopline").read_bytes()
        for places, code, text in (([crash], 0, "needs a replay to reach its crash"),
                                   ([oldest], 0, "has only its newest checkpoint"),
                                   ([newest], 0, "has only its final state"),
                                   ([crash, newest], 1, "cannot be restored")):
            (self.folder / "run.stopline").write_bytes(whole)
            with open(self.folder / "run.stopline", "r+b") as file:
                for at in places:
                    file.seek(at + 500_000)
                    file.write(b"damage")
            self.assertIn(f"Rank 2 {text}, because its image is damaged.",
                          self.script(f"expect where 2 {line('CRASH')}", *OPEN, code=code))

    def test_images_of_another_user(self) -> None:
        """Without the key of their signatures, they run only on request, and damage is still found."""
        self.record("--save", 2, *job(LATE, 20, "abort", ranks=3))
        self.environment["XDG_CONFIG_HOME"] = str(self.gates / "other")
        verbs = f"replay; wait; expect where 2 {line('ABORT')}"
        self.assertIn("The saved ranks are not restored yet", self.script(verbs, *OPEN, "--yes"))
        with open(self.folder / "run.stopline", "r+b") as file:
            for at in self.image_places(2):
                file.seek(at + 500_000)
                file.write(b"damage")
        self.assertIn("its image is damaged", self.script(verbs, *OPEN, "--yes", code=1))

    def test_image_with_a_wrong_signature(self) -> None:
        """All checksums that need no key are right. The signature follows the name of its key."""
        self.record("--save", 2, *job(LATE, 20, "abort", ranks=3))
        change_descriptions(self.folder / "run.stopline", lambda description: re.sub(
            rb"(?s)(\x40\0{7}.{64}\x10\0{7}).{16}", lambda found: found[1] + bytes(16), description, count=1))
        output = self.script(f"replay; wait; expect where 2 {line('ABORT')}", *OPEN, "--yes", code=1)
        self.assertIn("The saved ranks are not restored yet", output)
        self.assertIn("its image is damaged", output)

    def test_private_contents(self) -> None:
        self.record("--html", "report.html", *job(LATE, STEPS, "crash", ranks=3))
        self.assertIn("images: the memory and environment of ranks", self.stopline("info", "run.stopline"))
        report = self.folder / "report.html"
        self.assertEqual(report.stat().st_mode & 0o777, 0o600)
        for text in (f"[2] argument index = {SPOILED}", "&quot;crash&quot;", "Merged stacks", "SIGSEGV",
                     "stopline open"):
            self.assertIn(text, report.read_text())
        self.stopline("export", "--format", "stripped", "-o", "run.stopline",
                      shutil.move(self.folder / OPEN[1], self.gates))
        self.assertEqual((self.saved(), self.image_places(2)), ({}, []))

    def test_openmp(self) -> None:
        self.environment.update(OMP_NUM_THREADS="3", OMP_WAIT_POLICY="passive")
        self.record(*with_cause("crash"))
        output = self.expect_failure("CRASH", "focus 2; threads")
        self.assertEqual(len(re.findall(r"^\[2\] [* ] \d (?!\(library code: e?poll)", output, re.M)), 3, output)

    def test_order_of_threads_after_the_last_call(self) -> None:
        recorded = self.record("--last", "60s", "--hang", 4, *job(LATE.with_name("last_turns"), ranks=1))
        order = re.findall(r"^order (\d+)", recorded, re.M)[0]
        self.assertNotIn("may differ", self.script(f"expect print order rank 0 = {order}", *OPEN))

    def test_signal_while_a_call_is_logged(self) -> None:
        self.record("--last", "60s", *job(LATE.with_name("struck_while_logged"), ranks=1))
        self.script("expect where 0 struck_while_logged.c:19; rollback; expect print answer rank 0 = 42", *OPEN)

    def test_shadow_checkpoints(self) -> None:
        self.environment["STOPLINE_SHADOW_CHECKPOINTS"] = "1"
        self.record(*with_cause("crash"))
        self.expect_failure("CRASH")

    def test_python(self) -> None:
        """After an uncaught exception, mpi4py hangs in MPI_Finalize unless it runs the script as a module."""
        for arguments in (job(self.python(), "-m", "mpi4py"), ("--hang", 5, *job(self.python()))):
            self.record(*arguments, SOURCES / "late.py", 1500)
            self.script(f"expect where 0 {line('AWAIT', 'late.py')}; expect print step rank 0 = 1500; focus 1; "
                        f"break {line('DIVIDE', 'late.py')}; reverse-continue; expect print divisor rank 1 = 0; "
                        "reverse-continue; expect print divisor rank 1 = 1", *OPEN)

    def test_exception_before_a_hang(self) -> None:
        self.record("--hang", 3, *job(self.python(), SOURCES / "wrong_root.py"))
        exception = "Rank 1 ended with an uncaught Exception: MPI_ERR_ROOT: invalid root."
        opened = self.script("wait; findings", *OPEN)
        self.assertIn(f"{line('RAISE', 'wrong_root.py')}: error: {exception}", opened)
        self.assertNotIn("re-execution", opened)
        answer = self.stopline("explain", OPEN[-1], code=1)
        self.assertIn(f"Symptom: {exception}", answer)
        self.assertNotIn("without source lines", answer)

    def test_files_stay(self) -> None:
        """The ring's rank 0 appends to a file in each step."""
        self.record("--save", "all", *job(RING, 20, 10, "crash"))
        (self.folder / "steps.txt").write_text("kept")
        self.script("expect state 0 stopped; replay; wait", *OPEN)
        self.assertEqual((self.folder / "steps.txt").read_text(), "kept")

    def test_rank_beyond_its_budget(self) -> None:
        """A final state needs no memory."""
        self.record("--checkpoint-memory", "1M", *job(LATE, 20, "crash", ranks=3), code=139)
        self.assertEqual((list(self.saved()), self.saved()[2]), ([2, 1, 0], range(96, 97)))
        self.script(f"expect where 2 {line('CRASH')}; expect print step rank 2 = 23; focus 2; -reverse-next", *OPEN)
        self.record("--checkpoint-memory", "1M", *job(LATE, 20, "abort", ranks=3), code=7)
        self.script(f"expect where 2 {line('ABORT')}; expect print step rank 2 = 23", *OPEN)

    def test_options(self) -> None:
        for options, text in ((["--last", "60"], "--last needs a time such as"),
                              (["--last", "0s"], "--last needs a time such as"),
                              (["--save", "all"], "--save needs --last or --history."),
                              (["--last", "1s", "--save", "3-1"], "--save needs suspects, all or ranks"),
                              (["--last", "1s", "--save-on", "KILL"], "--save-on needs USR1 or USR2"),
                              (["--last", "1s", "--data", "all"], "give one of them")):
            self.assertIn(text, self.stopline("record", *options, LATE, code=2))


if __name__ == "__main__":
    unittest.main()
