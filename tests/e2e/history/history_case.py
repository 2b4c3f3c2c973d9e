"""What the tests of long histories share."""
import contextlib
import os
import random
import re
import signal
import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[1] / "checkpoints"))
from checkpoint_case import BUILD, MPI, STOPLINE, Case, job  # noqa: E402

SOURCES = Path(__file__).resolve().parent / "programs"
STEPS = BUILD / "tests/e2e/history" / MPI / "steps"
TRAFFIC = BUILD / "tests/e2e/history" / MPI / "traffic"
OFTEN = ("--checkpoint-interval", "300ms")
EXACT = r"The replay agrees with the job in all calls, and in the (\d+) messages that have hashes\."
OPEN = ("open", "part.stopline")


def line(marker: str, source: str = "steps.c") -> str:
    lines = (SOURCES / source).read_text().splitlines()
    return f"{source}:{next(i for i, text in enumerate(lines, 1) if f'/* {marker} */' in text)}"


def value(output: str, rank: int, expression: str) -> str:
    return re.findall(rf"^\[{rank}\] {re.escape(expression)} = (.*)", output, re.M)[-1]


def seconds(text: str) -> float:
    minutes, _, rest = text.rpartition("m")
    return 60 * int(minutes or 0) + float(rest.rstrip("s") or 0)


class HistoryCase(Case):
    def record(self, *arguments: object, budget: str = "2G", code: int | None = 0) -> str:
        output = self.stopline("record", "--history", budget, *arguments, code=code)
        self.wait_until(lambda: not self.processes())
        return output

    @contextlib.contextmanager
    def recording(self, *arguments: object, budget: str = "2G",
                  prefix: tuple[object, ...] = ()) -> Iterator[subprocess.Popen[bytes]]:
        """The job must have gate=1. It ends with the block, and must end well. Its output is in printed()."""
        command = [*prefix, STOPLINE, "record", "--history", budget, *arguments]
        with open(self.gates / "printed", "w") as printed, subprocess.Popen(
                list(map(str, command)), cwd=self.folder, env=self.environment, stdin=subprocess.DEVNULL,
                stdout=printed, stderr=printed, start_new_session=True) as process:
            try:
                self.wait_until((self.folder / "running").exists)
                yield process
                (self.folder / "gate").touch()
                self.assertEqual(process.wait(120), 0, self.printed())
                self.assertIn("done after", self.printed())
            finally:
                process.kill()

    def printed(self) -> str:
        return (self.gates / "printed").read_text()

    def await_text(self, pattern: str, count: int = 1) -> None:
        self.wait_until(lambda: len(re.findall(pattern, self.printed())) >= count)

    def await_process(self, name: str) -> int:
        """Stops the first one with this name. Some live only for a moment."""
        found: list[int] = []

        def stop() -> bool:
            for pid in (pid for pid, own in self.processes().items() if own == name):
                with contextlib.suppress(ProcessLookupError):
                    os.kill(pid, signal.SIGSTOP)
                    found.append(pid)
                    return True
            return False

        self.wait_until(stop)
        return found[0]

    def sets(self, recording: str = "run.stopline") -> dict[int, str]:
        """The time of each complete set."""
        found = re.findall(r"^  Set (\d+) at (\S+),", self.stopline("info", recording), re.M)
        return {int(number): time for number, time in found}

    def files(self, pattern: str = "*") -> list[Path]:
        return sorted(self.folder.glob(f"run.stopline.history/*/{pattern}"))

    def extract(self, *arguments: object, code: int = 0) -> str:
        return self.stopline("replay", "run.stopline", *arguments, "-o", "part.stopline", code=code)

    def expect_trails(self, ranks: list[int], least_steps: int = 1) -> None:
        """The extracted ranks have had the states that the live ones wrote."""
        output = self.script("; ".join(f"print step rank {rank}" for rank in ranks), *OPEN)
        checks = []
        for rank in ranks:
            done = int(value(output, rank, "step"))
            self.assertGreaterEqual(done, least_steps)
            live = (self.folder / f"trail.{rank}").read_text().split()
            checks.append(f"expect print trail[{done - 1}] rank {rank} = {live[done - 1]}")
        self.script("; ".join(checks), *OPEN)

    def expect_seeded_traffic(self, seed: int, ranks: int, threads: int = 1, replays: int = 3,
                              options: tuple[object, ...] = ()) -> None:
        """Every message has a hash, at its sender and at its receiver."""
        self.environment["STOPLINE_HISTORY_HASH_ALL"] = "1"
        self.record("--checkpoint-interval", "150ms", *job(TRAFFIC, seed, 250, threads, ranks=ranks))
        sets = list(self.sets().items())
        self.assertGreaterEqual(len(sets), 3)
        chance = random.Random(seed)
        for first in chance.sample(range(len(sets) - 1), min(replays, len(sets) - 1)):
            last = chance.randrange(first + 1, min(first + 3, len(sets)))
            length = seconds(sets[last][1]) - seconds(sets[first][1])
            output = self.extract("--at", sets[last][1], "--last", f"{length:.1f}s", "--save", "all", *options)
            self.assertIn(f"from set {sets[first][0]},", output)
            self.assertRegex(output, EXACT)
            self.assertGreater(int(re.findall(EXACT, output)[0]), 2 * ranks)
        self.expect_trails(chance.sample(range(ranks), 2))
