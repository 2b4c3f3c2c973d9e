"""What checkpoints cannot do is detected, explained, and done by re-execution."""
import contextlib
import os
import signal
import subprocess
import unittest
from collections.abc import Callable
from pathlib import Path

from checkpoint_case import FINISH, MEANWHILE, NO_RERUN, RING, TO_END, Case, go_to, job, line

RARELY = ("--checkpoint-interval", "100s")
ALL = slice(None)


class Tests(Case):
    def falls_back(self, reason: str, *arguments: object, start: str = TO_END,
                   meanwhile: Callable[[], None] | None = None) -> None:
        if meanwhile:
            start += f"; {MEANWHILE}"
        output = self.script(f"{start}; print sums[8]; {go_to(8)}; print sum; {FINISH}",
                             *RARELY, *arguments, meanwhile=meanwhile)
        self.assertRegex(output, rf"Re-executing the job \(about \d+ s\), because .*{reason}")
        self.expect_true_past(output, "sums[8]")

    def kill(self, name: str, which: slice = ALL) -> None:
        """`which` counts in the order of the start. Process ids do not tell that, because they wrap around."""
        def start_time(pid: int) -> int:
            with contextlib.suppress(OSError):
                return int(Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split()[19])
            return 0

        def is_background_replay(pid: int) -> bool:
            with contextlib.suppress(OSError):
                tracer = Path(f"/proc/{pid}/status").read_text().partition("TracerPid:")[2].split()[0]
                return name == "ring" and Path(f"/proc/{tracer}/comm").read_text() != "gdb\n"
            return name == "ring"

        named = [pid for pid, own in self.processes().items() if own.startswith(name)]
        for pid in sorted((pid for pid in named if not is_background_replay(pid)), key=start_time)[which]:
            with contextlib.suppress(ProcessLookupError):
                os.kill(pid, signal.SIGKILL)

    def killed_in_the_past(self, name: str, newest: int = 1,
                           noticed: str = "expect not state all stopped at stopline within 60") -> None:
        output = self.script(f"{TO_END}; print sums[8]; {go_to(12)}; {MEANWHILE}; {noticed}; {go_to(8)}; print sum",
                             *job(RING, 20, 10), meanwhile=lambda: self.kill(name, slice(-newest, None)))
        self.assertRegex(output, "warning: |error: ")
        self.expect_true_past(output, "sums[8]")

    def test_relayed_broadcast(self) -> None:
        source = Path(__file__).resolve().parent / "programs/relayed_broadcast.c"
        subprocess.run(["mpicc.openmpi", "-g", source, "-o", self.folder / "program"], check=True, timeout=120)
        pipeline = "3"
        self.environment.update(OMPI_MCA_coll_tuned_use_dynamic_rules="1", OMPI_MCA_coll_tuned_bcast_algorithm=pipeline)
        output = self.script(f"break {line('SECOND', source.name)}; run; wait; delete all; -rollback; ranks; {FINISH}",
                             "--rewind", "rerun", *job("./program", ranks=3))
        self.assertIn("rank 1 waits in MPI_Bcast, which this MPI does not complete before rank 0 enters it", output)
        self.assertRegex(output, r"\[0\] rolled back +before 5 MPI_Bcast")

    def test_unlogged_call(self) -> None:
        output = self.script(f"{TO_END}; rollback; expect print step rank 0 = 19", *job(RING, 20, 10, "unlogged"))
        self.assertRegex(output, "because rank . uses .*a data representation")

    def test_refusal(self) -> None:
        output = self.script(f"{TO_END}; -rollback; expect print step = 20", *NO_RERUN, *job(RING, 20, 10, "unlogged"))
        self.assertIn("a data representation", output)

    def test_raw_system_call(self) -> None:
        self.script(f"{TO_END}; gdb 0 shell rm raw.txt; {go_to(8)}; {FINISH}", *NO_RERUN, *RARELY,
                    *job(RING, 20, 10, "raw"))
        self.assertFalse((self.folder / "raw.txt").exists())

    def test_shared_memory(self) -> None:
        self.falls_back("shared memory", *job(RING, 20, 10, "shared"))

    def test_memory_budget(self) -> None:
        self.falls_back("--checkpoint-memory", "--checkpoint-memory", "1M", *job(RING, 20, 10))

    def test_log_budget(self) -> None:
        self.falls_back("that far back", "--log-size", "16M", "--checkpoint-interval", "30events",
                        *job(RING, 200, 30_000), start=f"{TO_END}; rollback; expect checkpoints 0 contains in the past")

    def test_origin_before_the_history(self) -> None:
        output = self.script(f"{TO_END}; origin sums[1] rank 0; expect checkpoints 0 contains in the present",
                             *NO_RERUN, "--log-size", "16M", "--checkpoint-interval", "30events",
                             *job(RING, 200, 30_000))
        self.assertRegex(output, r"unknown: rank 0 has no write to it in its history, which starts at event \d+")

    def test_full_disk(self) -> None:
        small = self.folder / "small"
        small.mkdir()
        if subprocess.run(["mount", "-t", "tmpfs", "-o", "size=1m", "tmpfs", small], check=False).returncode:
            self.skipTest("mounting is not allowed")
        self.addCleanup(subprocess.run, ["umount", small])
        self.falls_back("No space left", "--log-directory", small, "--log-size", "1G", *job(RING, 40, 30_000))

    def test_damaged_log(self) -> None:
        logs = self.folder / "logs"
        logs.mkdir()

        def damage() -> None:
            for pid in (pid for pid, name in self.processes().items() if name == "stopline-agent"):
                for link in Path(f"/proc/{pid}/fd").iterdir():
                    with contextlib.suppress(FileNotFoundError):
                        if link.readlink().parent == logs:
                            link.write_bytes(b"?" * link.stat().st_size)

        self.falls_back("damaged data log", "--log-directory", logs, *job(RING, 20, 10), meanwhile=damage,
                        start=f"{TO_END}; rollback")

    def test_changing_the_past(self) -> None:
        output = self.script(f"{TO_END}; {go_to(8)}; print spins = 77 rank 0; continue; wait; expect print step = 20; "
                             "expect print spins rank 0 = 77", *job(RING, 20, 10))
        self.assertIn("because a variable has been assigned to", output)

    def test_killed_checkpoints(self) -> None:
        self.falls_back("no checkpoint", *job(RING, 20, 10), meanwhile=lambda: self.kill("stopline-ckpt"))

    def test_killed_past_process(self) -> None:
        self.killed_in_the_past("ring")

    def test_killed_ranks(self) -> None:
        self.killed_in_the_past("ring", 4)

    def test_killed_gdb(self) -> None:
        self.killed_in_the_past("gdb", noticed="-stack; stack; expect state all stopped at stopline")

    def test_killed_gdb_of_the_present(self) -> None:
        """`print step` waits for the new gdb, so that the rank does not run on before that."""
        output = self.script(f"{TO_END}; print sums[8]; {go_to(12)}; {MEANWHILE}; {go_to(8)}; print sum; "
                             f"present; print step; {go_to(8)}; {FINISH}",
                             *job(RING, 20, 10), meanwhile=lambda: self.kill("gdb", slice(1)))
        self.assertIn("has been replaced. The rank is still stopped at the same place.", output)
        self.expect_true_past(output, "sums[8]")
        self.expect_steps_written_once(20)

    def test_killed_agent(self) -> None:
        self.killed_in_the_past("stopline-agent")

    def test_killed_launcher(self) -> None:
        # `wait exited` gives up while all ranks still count as stopped.
        noticed = "".join(f"expect not state {rank} stopped within 60; " for rank in (0, 1))
        self.killed_in_the_past("mpirun", noticed=noticed + "wait exited within 60")

    def test_killed_debugger(self) -> None:
        def kill() -> None:
            os.kill(next(pid for pid, name in self.processes().items() if name == "stopline"), signal.SIGKILL)

        self.script(f"{TO_END}; {go_to(8)}; {MEANWHILE}", *job(RING, 20, 10), meanwhile=kill, code=-signal.SIGKILL)


if __name__ == "__main__":
    unittest.main()
