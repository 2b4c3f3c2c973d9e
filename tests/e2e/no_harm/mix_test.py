"""Seeded programs run plain and in each mode of Stopline, with a tenth more memory, disk space and inodes than
the plain job needs. The exit code, the output and the files must be the same each time."""
import random
import sys
import unittest
from pathlib import Path

from tight_case import MIB, STOPLINE, Outcome, TightCase, mix, record

sys.path.append(str(Path(__file__).resolve().parents[1] / "flight"))
from memory_cgroup import memory_cgroup  # noqa: E402

SPARE = 1.1
# Of each rank. A tenth of the job's memory must hold the processes of the debugger, which do not depend on it.
RANK_MIB = 1000
OFTEN = ("--checkpoint-interval", "3s")


def program(seed: int, computes: str, writes: str) -> list[str]:
    """The program has these two features at their largest, and the seed adds others."""
    chance = random.Random(seed)
    threads = 600 if computes == "threads" else chance.choice([0, chance.randrange(20, 200)])
    window = 600 if computes == "window" else chance.choice([0, chance.randrange(20, 200)])
    table = 600 if computes == "table" else 0
    options = {
        "steps": 150, "threads": threads, "window": window, "table": table,
        "ballast": RANK_MIB - threads - (window + table) // 2,
        "timer": 1 if computes == "timer" else chance.choice([0, 600]),
        "tags": 6000 if computes == "tags" else chance.choice([0, 50]),
        "create": chance.randrange(400, 500),
        **{kind: chance.randrange(2, 8, 2) for kind in ("stdout", "mmap", "iwrite", "aio")}}
    if writes != "create":
        options[writes] = 60
    return [f"{name}={value}" for name, value in options.items()]


class Tests(TightCase):
    def modes(self) -> dict[str, tuple[object, ...]]:
        script = self.gates / "script"
        # The debugger's own lines must not mix with the job's in job.out.
        silent = ("sh", "-c", 'exec "$@" >&2', "sh")
        script.write_text("run\nwait exited within 300\nexpect state 0 exited\n")
        logs = ("--log-directory", self.folder / "disk")
        elsewhere = ("-o", self.gates / "run.stopline")
        return {
            "record": record(),
            "--last": record("--last", "2s", *logs),
            "--history": record("--history", "8G", *OFTEN, *logs),
            # The job's own disk has room for no set of the full ranks.
            "--history on a large disk": record("--history", "8G", *OFTEN, *elsewhere),
            "check": (STOPLINE, "check"),
            "debugger": (*silent, STOPLINE, "--batch", script, *logs),
        }

    def run_within(self, memory: int, space: int, inodes: int,
                   *command: object) -> tuple[Outcome, int, tuple[int, int]]:
        """Also returns the peak of the memory, and the use of the disk at the end."""
        with memory_cgroup(self.folder.name, memory // MIB) as group, self.disk(space, inodes) as disk:
            if group is None:
                self.skipTest("no memory cgroup can be made")
            outcome = self.run_on(disk, *group.launcher(), *command)
            self.assertEqual(group.oom_kills(), 0, outcome.log)
            return outcome, group.peak_bytes(), disk.used()

    def compare(self, seed: int, computes: str, writes: str) -> None:
        job = mix(*program(seed, computes, writes))
        plain, memory, (space, inodes) = self.run_within(8000 * MIB, 1000 * MIB, 10000, *job)
        self.assertEqual(plain.code, 0, plain.log)
        limits = [int(amount * SPARE) for amount in (memory, space, inodes)]
        print(f"{job[4:]}: {memory // MIB} MiB of memory, {space // MIB} MiB of disk, {inodes} inodes")
        for name, command in self.modes().items():
            with self.subTest(name):
                # The debugger would keep the output in its memory, and only the end of it.
                redirection = ("redirect=1",) if name == "debugger" else ()
                self.expect_same(self.run_within(*limits, *command, *job, *redirection)[0], plain)

    def test_threads_and_mapped_files(self):
        self.compare(1, "threads", "mmap")

    def test_window_and_mpi_io(self):
        self.compare(2, "window", "iwrite")

    def test_timer_and_output(self):
        self.compare(3, "timer", "stdout")

    def test_tags_and_many_files(self):
        self.compare(4, "tags", "create")

    def test_shared_table_and_asynchronous_writes(self):
        self.compare(5, "table", "aio")


if __name__ == "__main__":
    unittest.main()
