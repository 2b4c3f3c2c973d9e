"""Going back stays within the job's memory, disk and processes."""
import contextlib
import os
import re
import subprocess
import time
import unittest
from pathlib import Path

from checkpoint_case import FINISH, MEANWHILE, NO_RERUN, RING, STOPLINE, Case, job, line

BIG = RING.with_name("big")
TO_END = f"break {line('LATE', 'big.c')}; run; wait"


class Tests(Case):
    def megabytes_of_copies(self):
        """The private memory of all forks of the ranks."""
        total = 0
        for pid, name in self.processes().items():
            if name == "stopline-copier":
                continue  # it shares the address space of its replay, so /proc lists the same pages for both
            with contextlib.suppress(OSError, TypeError):
                if Path(f"/proc/{pid}/oom_score_adj").read_text() == "1000\n":
                    total += int(re.search(r"RssAnon:\s+(\d+)", Path(f"/proc/{pid}/status").read_text())[1])
        return total / 1024

    def test_rank_larger_than_its_budget(self):
        samples = []

        def sample():
            for _ in range(100):
                samples.append(self.megabytes_of_copies())
                time.sleep(0.01)

        steps = iter((sample, lambda: self.wait_until(lambda: self.megabytes_of_copies() <= 64)))
        output = self.script(f"{TO_END}; {MEANWHILE}; focus 0; reverse-step; expect print step rank 0 = 9; "
                             f"checkpoints 0; present; {MEANWHILE}", *NO_RERUN, "--checkpoint-memory", "64M",
                             *job(BIG, 64, 10, 1), meanwhile=lambda: next(steps)())
        self.assertLessEqual(max(samples), 64)
        self.assertGreaterEqual(float(re.search(r"memory at most ([\d.]+) MiB", output)[1]), 64)

    def test_idle_time_fills_a_long_gap(self):
        """The budget holds two copies of the rank: one for the middle, and one for the steps back from the end."""
        samples = []

        def has_both():
            samples.append(self.megabytes_of_copies())
            return list(self.processes().values()).count("stopline-ckpt") == 4

        output = self.script(f"{TO_END}; {MEANWHILE}; expect checkpoints 0 contains events 0 2 42 82 within 20; "
                             "point 0 45 before; stopline past; go; expect print step rank 0 = 21; "
                             f"expect print table[99999]+0 rank 0 = 22; verify; present; {FINISH}", *NO_RERUN,
                             "--checkpoint-memory", "180M", "--checkpoint-interval", "1000s",
                             *job(BIG, 64, 42, 1, -70, ranks=1), meanwhile=lambda: self.wait_until(has_both))
        self.assertIn("finished 42 steps", output)
        self.assertLessEqual(sorted(samples)[len(samples) * 9 // 10], 180)  # a shadow ends just after its fork

    def test_long_move_leaves_a_checkpoint(self):
        """The move ends at event 83. It takes its checkpoint at the first call within 8 events of that."""
        self.script(f"{TO_END}; point 0 83 before; stopline past; go; rollback; "
                    "expect checkpoints 0 contains events 0 2 76; expect print step rank 0 = 39; "
                    f"expect print table[99999]+0 rank 0 = 40; verify; present; {FINISH}", *NO_RERUN,
                    "--checkpoint-interval", "1000s", *job(BIG, 8, 42, 1, -110, ranks=1))

    def test_move_without_room(self):
        self.environment["SLURM_MEM_PER_NODE"] = "1000"
        output = self.script(f"{TO_END}; -rollback; focus 0; -reverse-step; expect print step = 3; {FINISH}", *NO_RERUN,
                             *job(BIG, 300, 3, 1))
        refusal = r"[Rr]ank \d needs \d+ MiB for its replay, and only \d+ MiB of Slurm's limit of 1000 MiB are free"
        for answer in re.split(r"^> -", output, flags=re.M)[1:]:
            self.assertRegex(answer, refusal)
        self.assertIn("finished 3 steps", output)

    def keeps_the_recent_past(self, *options):
        output = self.script(f"{TO_END}; checkpoints 0; rollback; rollback; expect print step rank 0 = 198; focus 0; "
                             "reverse-next; present; origin table[0] rank 0", *NO_RERUN, "--log-size", "16M",
                             "--checkpoint-interval", "100s", *options, *job(BIG, 4, 200, 250))
        self.assertLessEqual(float(re.search(r"log ([\d.]+) MiB of 8", output)[1]), 8)
        self.assertIn("contribution of rank 1 = 200", output)

    def test_full_log(self):
        self.keeps_the_recent_past()

    def test_full_log_without_hole_punching(self):
        logs = self.folder / "logs"
        logs.mkdir()
        if subprocess.run(["mount", "-t", "ramfs", "ramfs", logs], check=False).returncode:
            self.skipTest("mounting is not allowed")
        self.addCleanup(subprocess.run, ["umount", logs])
        self.keeps_the_recent_past("--log-directory", logs)

    def test_message_larger_than_the_log(self):
        self.script(f"{TO_END}; rollback; expect print step rank 0 = 9", *NO_RERUN, "--log-size", "8M",
                    "--checkpoint-interval", "100s", *job(BIG, 8, 10, 6000))

    def with_process_limit(self, limit):
        """Runs as a user who has no other processes. The limit does not bind root."""
        user = 2_000_000 + os.getpid()
        become = ["setpriv", f"--reuid={user}", f"--regid={user}", "--clear-groups"]
        if subprocess.run([*become, "test", "-x", STOPLINE], check=False).returncode:
            self.skipTest("needs root, and a build that other users can read")
        if subprocess.run([*become, job()[0], "--version"], capture_output=True, check=False).returncode == 126:
            self.skipTest("needs an MPI that other users can run")
        os.chown(self.folder, user, user)
        verbs = f"{TO_END}; rollback; expect print step rank 0 = 99; focus 0; reverse-next; present; {FINISH}"
        (self.folder / "script").write_text(verbs.replace("; ", "\n"))
        environment = {name: value for name, value in self.environment.items() if not name.startswith("XDG_")}
        command = [*become, "prlimit", f"--nproc={limit}", STOPLINE, "--wait", 20, "--batch", "script", *NO_RERUN,
                   "--checkpoint-interval", "4events", *job(BIG, 1, 100, 1, 10)]
        return subprocess.run(list(map(str, command)), cwd=self.folder, text=True, timeout=120, check=False,
                              env=dict(environment, HOME=str(self.folder), TMPDIR=str(self.folder)),
                              stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT)

    def test_process_limit(self):
        result = self.with_process_limit(45)
        self.assertEqual(result.returncode, 0, result.stdout)
        self.assertIn("finished 100 steps", result.stdout)

    def test_too_few_processes(self):
        for limit in (1, 2, 8, 12, 16, 22, 26):
            with self.subTest(limit):
                result = self.with_process_limit(limit)
                self.assertIn(result.returncode, (0, 1), result.stdout)
                self.assertNotIn("std::system_error", result.stdout)
                self.assertRegex(result.stdout, "finished 100 steps|ulimit -u")
                self.tearDown()


if __name__ == "__main__":
    unittest.main()
