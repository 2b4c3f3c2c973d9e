"""Bulk copies for checkpoints and replays, and snapshots beside threads."""
import contextlib
import mmap
import os
import re
import signal
import subprocess
import unittest
from pathlib import Path

from checkpoint_case import MEANWHILE, NO_RERUN, SOURCES, Case, job, line, values

TO_END = f"break {line('LATE', 'hot_arrays.c')}; run; wait"
EACH_STEP = ("--checkpoint-interval", "2events")
ONLY_AT_START = ("--checkpoint-interval", "1000events")
LOG = ("--debug-log", "debug.log")
POPULATE_WRITE, COLLAPSE = 23, 25


def kernel_has(advice):
    with mmap.mmap(-1, 6 << 20, mmap.MAP_PRIVATE) as area:
        area.write(b"x" * len(area))
        try:
            area.madvise(advice)
        except OSError:
            return False
    return advice != COLLAPSE or "[never]" not in Path("/sys/kernel/mm/transparent_hugepage/enabled").read_text()


@unittest.skipUnless(kernel_has(POPULATE_WRITE), "bulk copies need Linux 5.14")
class Tests(Case):
    def job(self, *arguments, options=()):
        subprocess.run(["mpicc", "-g", "-O2", "-pthread", *options, SOURCES / "hot_arrays.c", "-o", "hot_arrays"],
                       cwd=self.folder, check=True, timeout=120)
        return job("./hot_arrays", *arguments, ranks=1)

    def logged(self, pattern):
        return re.findall(pattern, (self.folder / "debug.log").read_text(errors="replace"))

    def expect_same_job(self, steps, mode):
        command = self.job(steps, mode)
        plain = subprocess.run(list(map(str, command)), cwd=self.folder, capture_output=True, text=True, timeout=120)
        output = self.script("run; wait exited; output", *EACH_STEP, *command)
        self.assertIn("same: 0 wrong", plain.stdout)
        self.assertEqual(*([one.split() for one in re.findall("same: .*", text)] for text in (output, plain.stdout)))
        return output

    def expect_own_pages(self, mode):
        """Only the witness, one block of 24, is left to the fork."""
        output = self.expect_same_job(4, mode)
        self.assertIn("same: 6% of the sparse array, child -1", output)
        for percent in re.search(r"moved (\d+), faults (\d+), unshared constants (\d+)", output).groups():
            self.assertLessEqual(int(percent), 10, output)

    def test_rank_keeps_its_pages(self):
        self.expect_own_pages("pages")

    def test_rank_keeps_its_pages_without_huge_ones(self):
        self.expect_own_pages("small-pages")

    def test_forks_of_the_program(self):
        self.assertIn("same: 0 bad forks of some", self.expect_same_job(12, "forks"))

    def test_checkpoints_die_while_they_copy(self):
        killed = set()

        def kill_new_ones():
            for pid, name in self.processes().items():
                with contextlib.suppress(OSError):
                    if name == "stopline-ckpt" and ") R " in Path(f"/proc/{pid}/stat").read_text():
                        os.kill(pid, signal.SIGKILL)
                        killed.add(pid)
            return len(killed) >= 3

        output = self.script(f"run; {MEANWHILE}; wait exited; output", *EACH_STEP, "--checkpoint-memory", "600M",
                             *self.job(60), meanwhile=lambda: self.wait_until(kill_new_ones))
        self.assertIn("same: 0 wrong", output)

    def test_pauses_during_copies(self):
        look = "sleep 0.15; pause; wait; point 0 5 before; stopline past; go; print hot[4000000]; present; continue"
        output = self.script(f"break sweep if step == 2; run; wait; delete all; continue; {look}; {look}; {look}; "
                             "wait exited; output", *NO_RERUN, *EACH_STEP, *self.job(60))
        self.assertEqual(values(output, "hot[4000000]"), ["4000002"] * 3)
        self.assertIn("same: 0 wrong", output)

    def mappings_of_the_past(self, mode):
        """The mappings of all replays, each with its size, its unshared part and its huge pages in MiB."""
        mappings = []

        def measure():
            self.wait_until(lambda: "stopline-copier" not in self.processes().values())
            for pid, name in self.processes().items():
                with contextlib.suppress(OSError):
                    if name == "hot_arrays" and Path(f"/proc/{pid}/oom_score_adj").read_text() == "1000\n":
                        found = re.findall(r"(?s)\nSize: +(\d+).*?Private_Dirty: +(\d+).*?AnonHugePages: +(\d+)",
                                           Path(f"/proc/{pid}/smaps").read_text())
                        mappings.extend([int(kilobytes) >> 10 for kilobytes in mapping] for mapping in found)

        output = self.script(f"{TO_END}; point 0 19 before; stopline past; go; print hot[5]; print hot[6000000]; "
                             f"{MEANWHILE}; present; verify all", *NO_RERUN, "--checkpoint-interval", "6events",
                             *self.job(9, mode), meanwhile=measure)
        self.assertEqual(values(output, "hot[5]") + values(output, "hot[6000000]"), ["21", "6000016"])
        self.assertRegex(output, r"(?s)> verify all.*verified")
        return mappings

    @unittest.skipUnless(kernel_has(COLLAPSE), "there are no huge pages")
    def test_replay_copies_into_huge_pages(self):
        """The sweep is slow, so the companion keeps up with it. Huge pages that a checkpoint shares do not count."""
        own = [huge - (size - unshared) for size, unshared, huge in self.mappings_of_the_past("slow")]
        self.assertGreaterEqual(max(own), 24)

    def test_replay_without_huge_pages(self):
        self.assertEqual({huge for _, _, huge in self.mappings_of_the_past("small")}, {0})

    def test_interim_checkpoints_are_replaced(self):
        dropped = r"checkpoint [1-9]\d* dropped at event (\d+)"
        output = self.script(f"run; {MEANWHILE}; pause; wait; checkpoints; break sweep; continue; wait; rollback; "
                             "print hot[7] - 2 * step", *NO_RERUN, *LOG,
                             *self.job(100000, options=["-DMEGABYTES=160"]),
                             meanwhile=lambda: self.wait_until(lambda: self.logged(dropped)))
        kept = list(map(int, re.search(r"checkpoints at events ([\d ]+)", output)[1].split()))
        replaced = int(self.logged(dropped)[0])
        self.assertEqual(kept[:2], [0, 2])
        self.assertNotIn(replaced, kept)
        self.assertGreater(kept[-1], replaced)
        self.assertEqual(values(output, "hot[7] - 2 * step"), ["7"])

    def expect_chain(self, mode, element=6000000, options=()):
        output = self.script(f"{TO_END}; origin hot[{element}]", *NO_RERUN, *ONLY_AT_START, *LOG,
                             *self.job(12, mode, options=options))
        self.assertIn(f"{line('SWEEP', 'hot_arrays.c')}  {element + 24}  assigned", output)
        self.assertEqual(sorted(re.findall(r"operand \d: (\w+\[\d+\] = \d+)", output)),
                         [f"constant[{element}] = 2", f"hot[{element}] = {element + 22}"])

    def test_first_pass_finds_the_write(self):
        self.expect_chain("plain")
        self.assertEqual(len(self.logged("the journal has")), 1)
        self.assertEqual(self.logged(r"window from call \d+ to call \d+:"), [])

    def test_snapshots_beside_a_sleeping_thread(self):
        self.expect_chain("idle")
        self.assertTrue(self.logged(r"snapshot at call \d+, write"))

    def test_snapshots_in_a_parallel_loop(self):
        for policy, element in ("passive", 6000000), ("active", 6000000), ("passive", 3000000):
            self.environment.update(OMP_NUM_THREADS="2", OMP_WAIT_POLICY=policy)
            (self.folder / "debug.log").unlink(missing_ok=True)
            self.expect_chain("plain", element, ["-fopenmp"])
            self.assertTrue(self.logged(r"snapshot at call \d+, thread \w+ x1, write"))


if __name__ == "__main__":
    unittest.main()
