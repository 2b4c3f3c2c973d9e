"""The flight recorder stays within its budgets of memory, log and time, and finds the rank behind a reduction."""
import contextlib
import ctypes
import os
import re
import subprocess
import sys
import unittest
import zlib
from collections.abc import Callable, Iterator
from pathlib import Path

sys.path += [str(Path(__file__).resolve().parents[1] / folder) for folder in ("checkpoints", "flight")]
from checkpoint_case import BUILD, MPI, STOPLINE, Case, job  # noqa: E402
from chunks import VALUES, chunks_of  # noqa: E402
from memory_cgroup import memory_cgroup  # noqa: E402

SOURCES = Path(__file__).resolve().parent / "programs"
FIELD = BUILD / "tests/e2e/flight_budgets" / MPI / "field"
CULPRIT = FIELD.with_name("culprit")
OPEN = ("open", "run.stopline")
MIB = 1 << 20
PTRACE_DETACH, PTRACE_SEIZE, PTRACE_INTERRUPT = 17, 0x4206, 0x4207


def line(marker: str, source: str = "field.c") -> str:
    lines = (SOURCES / source).read_text().splitlines()
    return f"{source}:{next(i for i, text in enumerate(lines, 1) if f'/* {marker}' in text)}"


def figure(name: str, output: str) -> float:
    return float(re.findall(rf"{name} ([\d.]+)", output)[0])


class Tests(Case):
    def record(self, last: str, *arguments: object, code: int = 0) -> str:
        output = self.stopline("record", "--debug-log", self.gates / "log", "--last", last, *arguments, code=code)
        self.wait_until(lambda: not self.processes())
        return output

    def checkpoints(self) -> list[int]:
        """The events at which rank 1 has forked."""
        found = re.findall(r"agent 1@.*checkpoint \d+ taken at event (\d+)", (self.gates / "log").read_text())
        return list(map(int, found))

    def saved(self) -> list[int]:
        return list(map(int, re.findall(r"^  (\d+) +events \d+ to", self.stopline("info", "run.stopline"), re.M)))

    def value_logs(self) -> list[int]:
        data = (self.folder / "run.stopline").read_bytes()
        return [len(zlib.decompress(data[chunk.data.start:chunk.data.stop]))
                for chunk in chunks_of(data) if chunk.kind == VALUES]

    def expect_clock_readings(self, steps: int, kibibytes: int) -> None:
        """The last readings come from the data log, and the record of the abort from the value log."""
        output = self.record("100ms", *job(FIELD, f"steps={steps}", "clocks=20000", "abort=1"), code=7)
        self.assertEqual([size // 1024 for size in self.value_logs()], [kibibytes] * 2)
        self.assertRegex(self.stopline("info", "run.stopline"), r"MPI_Abort with code 7")
        self.script(f"expect where 1 {line('ABORT')}; focus 1; rollback; expect print step rank 1 = {steps - 1}; "
                    f"break {line('ABORT')}; continue; wait; "
                    f"expect print ticks rank 1 = {figure('ticks', output):.0f}", *OPEN)

    def test_clock_readings(self) -> None:
        self.expect_clock_readings(60, 2048)

    def test_30_million_clock_readings(self) -> None:
        """The samples of the sent data add 1 KiB to the limit for the readings."""
        self.expect_clock_readings(1500, 2049)

    def test_reexecution_gets_the_readings_or_says_so(self) -> None:
        again = ("replay", "--data=all", "-o", "again.stopline", "run.stopline")
        ticks = figure("ticks", self.record("1s", *job(FIELD, "steps=5", "clocks=1000")))
        output = self.stopline(*again)
        self.assertEqual(figure("ticks", output), ticks)
        self.assertNotIn("clock readings", output)
        self.record("1s", *job(FIELD, "steps=60", "clocks=20000"))
        lack = r"The recording has the clock readings and random bytes of rank \d only up to its event \d+"
        self.assertRegex(self.stopline(*again), lack)
        self.assertRegex(self.script("replay; wait", *OPEN), lack)

    def expect_few_checkpoints(self, output: str) -> None:
        """A checkpoint of 32 MiB is taken to cost 24 ms. The first ones precede the field."""
        self.assertIn(len(self.checkpoints()), range(1, 5 + int(figure("seconds =", output) / 0.4)))

    def test_full_log_forces_no_checkpoints(self) -> None:
        # The sleep keeps a fast host from sending many messages between two looks of the agent.
        output = self.record("60s", "--log-size", "8M",
                             *job(FIELD, "mb=32", "halo=1024", "steps=100", "ms=30", "logged=1"))
        self.expect_few_checkpoints(output)
        # After each checkpoint, the log fills its share, and the agent may be some messages late.
        self.assertLess(figure("logged", output), len(self.checkpoints()) * 10 * MIB)
        self.assertLess(figure("logged", output), 60 * MIB)
        notices = re.findall(r"Rank \d keeps between 0 s and [\d.]+ s of its past instead of 60 s: it logs .* per "
                             r"second, and its share of the log is 4 MiB\. Until its next checkpoint, only its final "
                             r"state will be kept\. To keep 60 s, pass --log-size", output)
        self.assertEqual(len(notices), 1, output)

    def test_full_log_forces_no_checkpoints_of_a_shadow(self) -> None:
        self.environment["STOPLINE_SHADOW_CHECKPOINTS"] = "1"
        output = self.record("60s", "--log-size", "16M", *job(FIELD, "mb=32", "halo=1024", "steps=1500"))
        self.expect_few_checkpoints(output)
        self.assertGreater(self.checkpoints()[-1], 100, "the shadow goes on without a checkpoint")

    def test_history_after_a_pause_of_the_log(self) -> None:
        """The large halos of the first steps fill the log. The small ones after them fit."""
        for thread in (0, 1):
            output = self.record("60s", "--log-size", "8M", "--save", 1,
                                 *job(FIELD, "mb=8", "halo=8192", "large=10", "steps=300", "ms=5", "clocks=10",
                                      f"thread={thread}", "abort=1"), code=7)
            self.assertIn("Until its next checkpoint, only its final state will be kept.", output)
            first = int(re.findall(r"^  1 +events (\d+) to", self.stopline("info", "run.stopline"), re.M)[0])
            replayed = self.script(
                f"focus 1; point 1 {first + 1} after; go alone; break {line('ABORT')}; continue; wait; "
                f"expect print received rank 1 = {sum(range(300))}; "
                f"expect print ticks rank 1 = {figure('ticks', output):.0f}", *OPEN)
            self.assertNotIn("may differ", replayed)

    def test_rank_without_checkpoints(self) -> None:
        output = self.record("60s", "--checkpoint-memory", "1M",
                             *job(FIELD, "mb=32", "halo=1024", "steps=60", "ms=15", "logged=1"))
        self.assertEqual(self.checkpoints(), [])
        self.assertLess(figure("logged", output), 10 * MIB)
        sizes = re.findall(r"Rank \d is too large for checkpoints: it has reached (\d+).*only its final state", output)
        self.assertEqual([int(size) >= 32 for size in sizes], [True], output)

    def test_advice_works(self) -> None:
        """Each notice names all options that it takes to reach its goal."""
        command = job(FIELD, "mb=8", "halo=256", "steps=500", "ms=5")
        options = {"--log-size": "4M", "--checkpoint-memory": "8M"}
        notices = []
        for _ in range(3):
            output = self.record("1s", *(word for pair in options.items() for word in pair), *command)
            notices.append(set(re.findall(r"To keep ([^,]*),", output)))
            for option, size in re.findall(r"pass (--[a-z-]+) (\d+M)", output):
                options[option] = max(options[option], size, key=lambda text: int(text[:-1]))
        self.assertIn("some of its past", notices[0])
        self.assertEqual(notices[1:], [{"1 s"}, set()], output)

    @contextlib.contextmanager
    def stalled_agents(self) -> Iterator[None]:
        """Stops their main threads, as a slow disk would."""
        ptrace = ctypes.CDLL(None).ptrace
        agents = [pid for pid, name in self.processes().items() if name == "stopline-agent"]
        try:
            for agent in agents:
                self.assertEqual([ptrace(request, agent, 0, 0) for request in (PTRACE_SEIZE, PTRACE_INTERRUPT)], [0, 0])
                os.waitpid(agent, 0)
            yield
        finally:
            for agent in agents:
                ptrace(PTRACE_DETACH, agent, 0, 0)

    def expect_no_oom_kill(self, during_growth: Callable[[], contextlib.AbstractContextManager[None]]) -> None:
        """The ranks rewrite small fields, and then suddenly fill 92% of the limit."""
        command = (STOPLINE, "record", "--last", "60s", *job(FIELD, "mb=48", "steps=1200", "grow=320"))
        group = self.enterContext(memory_cgroup(self.folder.name, 800))
        if not group:
            self.skipTest("no memory cgroup of version 1 can be made")
        with subprocess.Popen([*group.launcher(), *map(str, command)], cwd=self.folder, env=self.environment,
                              stdin=subprocess.DEVNULL) as process:
            try:
                self.wait_until((self.folder / "ready").exists)
                self.assertGreaterEqual(list(self.processes().values()).count("stopline-ckpt"), 4)
                with during_growth():
                    (self.folder / "grow").touch()
                    self.wait_until((self.folder / "grown").exists)
                self.assertEqual(process.wait(120), 0)
            finally:
                process.kill()
            self.assertEqual(group.oom_kills(), 0)
            self.assertGreater(group.peak_bytes(), 736 * MIB)

    def test_growing_job_has_no_oom_kill(self) -> None:
        self.expect_no_oom_kill(contextlib.nullcontext)

    def test_growing_job_has_no_oom_kill_while_its_agents_stall(self) -> None:
        self.expect_no_oom_kill(self.stalled_agents)

    def expect_culprit(self, reduction: str, variable: str, value: str) -> None:
        """The seven latest senders of rank 0 are the ranks 13 to 7."""
        self.record("60s", *job(CULPRIT, reduction, ranks=14), code=7)
        self.assertEqual(self.saved()[:2], [0, 6])
        output = self.script(f"origin {variable} rank 0; operand auto", *OPEN)
        self.assertRegex(output, rf"\[6\] culprit.c:\d+  {value}  sent by MPI_I?[aA]llreduce")

    def test_culprit_of_minimum(self) -> None:
        self.expect_culprit("min", "dt", "-0.5")

    def test_culprit_of_nan(self) -> None:
        self.expect_culprit("nan", "dt", r"nan\S*")

    def test_culprit_of_flag(self) -> None:
        self.expect_culprit("flag", "anyFailed", "1")

    def test_culprit_of_location(self) -> None:
        self.expect_culprit("minloc", "smallest.value", "-0.5")

    def test_culprit_that_is_not_saved(self) -> None:
        self.record("60s", "--save", 0, *job(CULPRIT, "min", ranks=8), code=7)
        self.assertEqual(self.saved(), [0])
        output = self.script("origin dt rank 0; operand auto", *OPEN)
        self.assertRegex(output, r"contribution of rank 5 = 1\.078125")
        self.assertRegex(output, r"\[6\] -  -0\.5  unknown: rank 6 ")

    def test_verify_with_a_child_that_precedes_mpi(self) -> None:
        for wait in ("waitpid", "wait4", "waitid"):
            self.stopline("record", "--data=all", "-o", "run.stopline",
                          *job(self.python(), SOURCES / "early_child.py", wait, ranks=1))
            self.assertRegex(self.stopline("verify", "run.stopline"), r"^\[0\] is verified in its calls")


if __name__ == "__main__":
    unittest.main()
