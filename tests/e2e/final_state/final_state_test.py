"""The flight recorder saves the true final state of ranks, and `stopline open` shows it."""
import contextlib
import filecmp
import os
import re
import signal
import subprocess
import sys
import time
import unittest
from collections.abc import Iterator
from pathlib import Path

sys.path += [str(Path(__file__).resolve().parents[1] / folder) for folder in ("checkpoints", "flight")]
from checkpoint_case import MPI, STOPLINE, Case, job  # noqa: E402
from chunks import change_descriptions  # noqa: E402
from memory_cgroup import memory_cgroup  # noqa: E402

SOURCES = Path(__file__).resolve().parent / "programs"
OPEN = ("open", "run.stopline")
LIMIT_MB = 1000
VARIABLES = ("secret", "*unforked", "*shared", "turn", "field[97]")
TOKENS = "thread apply all -s faas print worker_token"


def line(marker: str, source: str = "endings.c") -> str:
    lines = (SOURCES / source).read_text().splitlines()
    return f"{source}:{next(i for i, text in enumerate(lines, 1) if re.search(rf'[*!] {marker}', text))}"


class Tests(Case):
    def setUp(self) -> None:
        super().setUp()
        self.gate = self.gates / "go"
        self.environment["GATE"] = str(self.gate)
        self.launcher: list[str] = []

    def build(self, source: str, *options: object) -> Path:
        program = self.folder / Path(source).stem
        compiler = "mpifort" if source.endswith(".f90") else "mpicc"
        subprocess.run([f"{compiler}.{MPI}", "-g", "-pthread", SOURCES / source, *options, "-o", program], check=True,
                       cwd=self.gates, timeout=120)
        return program

    @contextlib.contextmanager
    def recording(self, *arguments: object) -> Iterator[subprocess.Popen[bytes]]:
        """Its output is in printed()."""
        with open(self.gates / "printed", "w") as printed, subprocess.Popen(
                [*self.launcher, STOPLINE, "record", "--last", "60s", "--save", "all", *map(str, arguments)],
                cwd=self.folder, env=self.environment, stdin=subprocess.DEVNULL, stdout=printed, stderr=printed,
                start_new_session=True) as process:
            try:
                yield process
                process.wait(180)
            except BaseException as error:
                error.add_note(self.printed())
                raise
            finally:
                process.kill()
        self.wait_until(lambda: not self.processes())

    def printed(self) -> str:
        return (self.gates / "printed").read_text()

    def await_text(self, pattern: str, count: int = 1) -> list[str]:
        self.wait_until(lambda: len(re.findall(pattern, self.printed(), re.M)) >= count)
        return re.findall(pattern, self.printed(), re.M)

    def record(self, *arguments: object) -> str:
        self.gate.touch()
        with self.recording(*arguments):
            pass
        return self.printed()

    def cancel(self, recorder: subprocess.Popen[bytes]) -> None:
        """As Slurm does, it signals every process of the job."""
        for pid in sorted(self.processes(), key=lambda pid: pid != recorder.pid):
            with contextlib.suppress(ProcessLookupError):
                os.kill(pid, signal.SIGTERM)

    def read_core(self, program: Path, pid: str) -> tuple[list[str], list[str]]:
        """Dumps a core file of the waiting rank. Returns its variables and the workers' tokens."""
        def gdb(*arguments: object) -> str:
            return subprocess.run(["gdb", "-nx", "-batch", *map(str, arguments)], check=True, text=True,
                                  capture_output=True, cwd=self.gates, timeout=180).stdout

        gdb("-p", pid, "-ex", "gcore core")
        commands = [*(f"print {name}" for name in VARIABLES), "thread 1", "faas print own",
                    "dump binary memory core.field field field+words", "echo WORKERS\\n", TOKENS]
        variables, workers = gdb(program, "core", *(f"-ex={one}" for one in commands)).split("WORKERS")
        (self.gates / "core").unlink()
        return re.findall(r"^\$\d+ = (\S+)", variables, re.M), sorted(re.findall(r"^\$\d+ = (\S+)", workers, re.M))

    def expect_as_core(self, ending: str, megabytes: int, *options: object, more: tuple[str, ...] = ()) -> str:
        """Ends a job of two ranks in this way, and compares rank 1 with its core file."""
        how = {"cancel": "spin", "time_limit": "hang"}.get(ending, ending)
        program = self.build("endings.c")
        self.environment["SLURM_MEM_PER_NODE"] = str(LIMIT_MB)
        seconds = 30 + megabytes // 10  # the core file comes first
        if ending == "time_limit":
            self.environment["SLURM_JOB_END_TIME"] = str(int(time.time()) + 2 * seconds)
        elif ending == "hang":
            options = ("--hang", seconds, *options)
        with self.recording(*options, *job(program, how, megabytes, *more)) as recorder:
            (*variables, own), tokens = self.read_core(program, self.await_text(r"^pid (\d+)")[0])
            self.gate.touch()
            if ending == "cancel":
                self.await_text("^stuck")
                self.cancel(recorder)
            elif ending in ("blocked", "time_limit"):  # the job stays, as without Stopline
                while "Saved rank" not in self.printed() and recorder.poll() is None:
                    with contextlib.suppress(subprocess.TimeoutExpired):
                        recorder.wait(0.1)
                    self.assertLess(time.time(), int(self.environment.get("SLURM_JOB_END_TIME", 2**40)))
                recorder.terminate()
        for name in ("SLURM_MEM_PER_NODE", "SLURM_JOB_END_TIME"):
            self.environment.pop(name, None)
        self.assertNotIn("not saved", self.printed())
        self.assertEqual((len(variables), len(tokens)), (len(VARIABLES), 2))
        checks = [f"expect print {name} rank 1 = {value}" for name, value in zip(VARIABLES, variables)]
        output = self.script("; ".join([
            f"expect where 1 {line(how.upper())}", *checks, f"expect print local rank 1 = {own}",
            f"expect where 0 {line('MEET')}", f"gdb 1 dump binary memory {self.gates}/saved.field field field+words",
            f"gdb 1 {TOKENS}"]), *OPEN)
        self.assertEqual(sorted(re.findall(r"\$\d+ = (\S+)", output)), tokens, output)
        self.assertEqual((self.gates / "saved.field").stat().st_size, megabytes << 20)
        self.assertTrue(filecmp.cmp(self.gates / "core.field", self.gates / "saved.field", shallow=False))
        self.assertNotIn(" a replay, because", output)
        return output

    def expect_ending(self, ending: str, percent: int) -> None:
        """The limit is Slurm's, and also a real one where a cgroup can be made."""
        group = self.enterContext(memory_cgroup(self.folder.name, LIMIT_MB))
        self.launcher = group.launcher() if group else []
        self.expect_as_core(ending, LIMIT_MB * percent // 100 // 2)
        if group:
            self.assertEqual(group.oom_kills(), 0)

    def test_crash_at_20(self) -> None:
        self.expect_ending("crash", 20)

    def test_crash_at_80(self) -> None:
        self.expect_ending("crash", 80)

    def test_inside_at_20(self) -> None:
        self.expect_ending("inside", 20)

    def test_inside_at_80(self) -> None:
        self.expect_ending("inside", 80)

    def test_blocked_at_20(self) -> None:
        self.expect_ending("blocked", 20)

    def test_blocked_at_80(self) -> None:
        self.expect_ending("blocked", 80)

    def test_abort_at_20(self) -> None:
        self.expect_ending("abort", 20)

    def test_abort_at_80(self) -> None:
        self.expect_ending("abort", 80)

    def test_exit_at_20(self) -> None:
        self.expect_ending("exit", 20)

    def test_exit_at_80(self) -> None:
        self.expect_ending("exit", 80)

    def test_hang_at_20(self) -> None:
        self.expect_ending("hang", 20)

    def test_hang_at_80(self) -> None:
        self.expect_ending("hang", 80)

    def test_cancel_at_20(self) -> None:
        self.expect_ending("cancel", 20)

    def test_cancel_at_80(self) -> None:
        self.expect_ending("cancel", 80)

    def test_time_limit_at_20(self) -> None:
        self.expect_ending("time_limit", 20)

    def test_time_limit_at_80(self) -> None:
        self.expect_ending("time_limit", 80)

    def test_abort_without_history(self) -> None:
        self.expect_as_core("abort", 4, "--checkpoint-memory", "1M")
        self.assertRegex(self.stopline("info", "run.stopline"), r"(?m)^  1  events (\d+) to \1, 1 image")
        output = self.script(f"focus 1; continue; wait; expect where 1 {line('ABORT')}", *OPEN)
        self.assertIn("Rank 1 cannot run on from its final state, because it has ended the job there.", output)

    def test_memory_that_forks_lack(self) -> None:
        self.expect_as_core("crash", 4, more=("dontfork",))

    def test_gpu(self) -> None:
        self.environment["STOPLINE_USES_GPU"] = "1"
        self.expect_as_core("abort", 4)

    def test_past_and_present(self) -> None:
        """The replay draws another number, and the final state keeps the job's."""
        self.record(*job(self.build("endings.c"), "abort", 1))
        output = self.script(f"focus 1; print secret; break {line('FILL')}; reverse-continue; expect print turn = 4; "
                             f"expect print secret = 0; ranks; present; expect where 1 {line('ABORT')}; "
                             "print secret; ranks", *OPEN)
        self.assertEqual(output.count("[0] paused"), 2, output)
        before, after = re.findall(r"^\[1\] secret = (-?[1-9]\d+)", output, re.M)
        self.assertEqual(before, after)

    def test_hang_after_thread_race(self) -> None:
        self.environment["OMP_WAIT_POLICY"] = "passive"
        log = self.record("--hang", 3, *job(self.build("lost_updates.c", "-fopenmp")))
        step, done = re.findall(r"^step (\d+): (\d+) done", log, re.M)[0]
        output = self.script(
            f"focus 1; expect print done = {done}; expect print step = {step}; print waits; "
            f"break {line('COUNT', 'lost_updates.c')}; continue; wait; continue; wait; continue; wait; print waits; "
            f"expect print done = {done}", *OPEN)
        before, after = map(int, re.findall(r"^\[1\] waits = (\d+)", output, re.M))
        self.assertIn(after - before, (2, 3))

    def test_killed_rank_shows_a_replay(self) -> None:
        with self.recording(*job(self.build("endings.c"), "spin", 1)):
            os.kill(int(self.await_text(r"^pid (\d+)")[0]), signal.SIGKILL)
        self.assertIn("The final state of rank 1 is not saved, because its process has ended.", self.printed())
        output = self.script("expect state 1 stopped", *OPEN)
        self.assertIn("Rank 1 shows a replay, because the final state was not saved.", output)
        self.assertNotIn("Rank 0 shows a replay", output)

    def test_abort_in_free(self) -> None:
        with self.recording(*job(self.build("abort_in_free.c"), ranks=1)) as recorder:
            self.await_text("Saved rank 0")
            recorder.terminate()
        self.assertIn("Rank 0 was killed by SIGABRT (Aborted). Saving the recent past.", self.printed())
        self.assertNotIn("computing outside MPI", self.printed())
        self.assertIn("SIGABRT", self.script(f"expect where 0 {line('FREE', 'abort_in_free.c')}; ranks", *OPEN))

    def test_optimised_fortran(self) -> None:
        """libgfortran's handler runs first, and overwrites the vector registers."""
        self.environment["OMPI_MCA_opal_signal"] = ""
        log = self.record(*job(self.build("optimised.f90", "-O3", "-march=native", "-fno-inline", "-fno-ipa-cp",
                                          "-fno-ipa-sra"), ranks=1))
        self.assertIn("Backtrace for this error", log)
        output = self.script(f"expect where 0 {line('STORE', 'optimised.f90')}; expect print weight = 1.25; "
                             f"expect print slot = {2**44}; continue; wait", *OPEN)
        self.assertNotIn(" a replay, because", output)

    def test_restart_file(self) -> None:
        """The restart files are written while the recorder is still saving."""
        with self.recording(*job(self.build("restarts.c"), 100)) as recorder:
            pids = self.await_text(r"^ready (\d+)", 2)
            recorder.terminate()
            self.await_text("Saving the recent past")
            recorder.send_signal(signal.SIGSTOP)  # as a save to a very slow disk
            try:
                for pid in pids:
                    os.kill(int(pid), signal.SIGTERM)
                self.wait_until(lambda: [file.read_text() for file in self.folder.glob("restart.?")] == ["1\n"] * 2)
            finally:
                recorder.send_signal(signal.SIGCONT)
        self.assertIn("the program handles SIGTERM, and must not be delayed", self.printed())

    def test_launcher_gets_sigterm_before_the_save_ends(self) -> None:
        launcher = self.gates / "mpirun"
        launcher.write_text(f"#!/bin/sh\ntrap 'echo launcher has the signal; kill $!' TERM\n{job()[0]} \"$@\" &\n"
                            "wait; wait\n")
        launcher.chmod(0o755)
        with self.recording(launcher, "-n", 2, self.build("restarts.c"), 100) as recorder:
            self.await_text(r"^ready", 2)
            recorder.terminate()
        self.assertRegex(self.printed(), r"(?s)launcher has the signal.*(Saved rank|No rank was saved)")

    def test_stopped_job_goes_on_unchanged(self) -> None:
        with self.recording("--save-on", "USR1", *job(self.build("waits_in_kernel.c"), ranks=1)) as recorder:
            self.await_text("^default action 1")
            recorder.send_signal(signal.SIGUSR1)
            self.await_text("Saved rank 0")
            self.gate.touch()
        self.assertEqual((recorder.returncode, self.await_text(r"^failures (\d+)")), (0, ["0"]))
        output = self.script(f"expect where 0 {line('EPOLL', 'waits_in_kernel.c')}", *OPEN)
        self.assertNotIn(" a replay, because", output)

    def test_stacks_of_all_ranks(self) -> None:
        self.record("--save", 1, *job(self.build("endings.c"), "abort", 1, ranks=5))
        stacks = self.stopline("info", "run.stopline").split("Stacks at the last save")[1]
        self.assertRegex(stacks, rf"ranks 0,2-4\n.*meet.*{line('MEET')}\n.*main.*{line('OTHERS')}\n")
        self.assertRegex(stacks, rf"rank 1\n.*end.*{line('ABORT')}\n.*main.*{line('END')}\n")

    def test_cut_off_save_has_the_program(self) -> None:
        disk = self.folder / "disk"
        disk.mkdir()
        if subprocess.run(["mount", "-t", "tmpfs", "-o", "size=70m", "tmpfs", disk], capture_output=True).returncode:
            self.skipTest("mounting is not allowed here")
        self.addCleanup(subprocess.check_call, ["umount", disk])
        log = self.record("-o", "disk/run.stopline", *job(self.build("endings.c"), "crash", 30))
        self.assertIn("Saving has stopped, because disk/run.stopline cannot be written (No space left on device).", log)
        self.build("endings.c", "-O2")
        self.script(f"expect where 1 {line('CRASH')}; expect print turn rank 1 = 5", "open", "disk/run.stopline")

    def test_host_without_the_recording(self) -> None:
        """The ranks' host has another file of the same name, which stays as it is."""
        for name in ("disk", "other"):
            (self.folder / name).mkdir()
        other = self.folder / "other/run.stopline.part"
        other.write_bytes(bytes(1 << 20))
        if subprocess.run(["unshare", "-m", "true"], capture_output=True).returncode:
            self.skipTest("mounting is not allowed here")
        launcher = self.gates / "mpirun"
        launcher.write_text("#!/bin/sh\n"
                            f"exec unshare -m sh -c 'mount --bind other disk && exec {job()[0]} \"$@\"' - \"$@\"\n")
        launcher.chmod(0o755)
        self.record("-o", "disk/run.stopline", launcher, "-n", 2, self.build("endings.c"), "crash", 1)
        self.assertEqual(other.read_bytes(), bytes(1 << 20))
        output = self.script(f"expect where 1 {line('CRASH')}; expect where 0 {line('MEET')}", "open",
                             "disk/run.stopline")
        self.assertNotIn(" a replay, because", output)

    def test_another_processor(self) -> None:
        """The images ask for instructions that no processor has."""
        self.record(*job(self.build("endings.c"), "crash", 1))
        change_descriptions(self.folder / "run.stopline", lambda text: text.replace(b"x86-64", b"x86-99", 1))
        output = self.script(f"replay; wait; expect where 1 {line('CRASH')}; expect print turn rank 1 = 5; "
                             f"expect where 0 {line('MEET')}; threads 1; focus 1; continue; wait; "
                             f"expect where 1 {line('CRASH')}; focus 0; continue; wait; "
                             f"expect where 0 {line('MEET')}; gdb 1 set scheduler-locking on; "
                             f"gdb 1 print (int)unlink(\"{self.gate}\")", *OPEN, "--yes")
        self.assertRegex(output, r"\$\d+ = -1\n")
        self.assertIn("Ranks 0,1 show only the final state, because this processor lacks x86-99", output)
        self.assertIn("The run of rank 1 has ended with this signal, so it cannot go on.", output)
        self.assertIn("Rank 0 cannot run on from its final state, because this processor lacks x86-99", output)
        self.assertEqual(output.count(line("WORKER")), 2)
        self.assertTrue(self.gate.exists())

    def test_missing_library(self) -> None:
        library = self.folder / "libextra.so"
        subprocess.run(["cc", "-shared", "-xc", "-", "-o", library], input=b"int extra;", check=True, timeout=120)
        self.record("--program-size", 0, *job(self.build("endings.c", "-Wl,--no-as-needed", library), "crash", 1))
        library.unlink()
        output = self.script(f"expect where 1 {line('CRASH')}; expect print turn rank 1 = 5", *OPEN)
        self.assertIn(f"Ranks 0,1 show only the final state, because {library} is missing", output)

    def test_final_state_changes_no_file(self) -> None:
        self.record(*job(self.build("endings.c"), "abort", 1))
        self.script(f"gdb 1 print (int)unlink(\"{self.gate}\"); "
                    f"gdb 1 print (long)syscall(87, \"{self.gate}\")", *OPEN)
        self.assertTrue(self.gate.exists())


if __name__ == "__main__":
    unittest.main()
