"""Replays under a launcher, whose groups pass their messages through MPI."""
import re
import shutil
import signal
import subprocess
import sys
import unittest
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[1] / "checkpoints"))
from checkpoint_case import STOPLINE, job  # noqa: E402
from history_case import EXACT, OFTEN, OPEN, STEPS, TRAFFIC, HistoryCase, line  # noqa: E402


def groups(count: int) -> tuple[object, ...]:
    return ("--launcher", job()[0], "--launcher-args", f"-n {count}")


class Tests(HistoryCase):
    def test_seeded_traffic_1(self):
        self.expect_seeded_traffic(11, ranks=3, replays=1, options=groups(2))

    def test_seeded_traffic_2(self):
        self.expect_seeded_traffic(12, ranks=7, options=groups(3))

    def test_more_groups_than_ranks(self):
        """The program has been rebuilt, so all hosts need the recording's copy."""
        shutil.copy(STEPS, self.folder / "app")
        self.record(*job("./app", "cause=20", "crash=30"), code=None)
        (self.folder / "app").unlink()
        shutil.copy(TRAFFIC, self.folder / "app")
        self.assertRegex(self.extract(*groups(3)), EXACT)
        self.assertIn(f"[0] {line('SPOIL')}", self.script("origin slot rank 1; operand auto", *OPEN))

    def test_fast_sender_waits(self):
        """Rank 0 would send all 600 MiB at once, in messages that are larger than a batch."""
        self.environment["STOPLINE_HISTORY_HASH_ALL"] = "1"
        self.record("--checkpoint-interval", "1h", *job(STEPS, "steps=1", "flood=200"))
        most = 0
        command = [STOPLINE, "replay", "run.stopline", "--last", "1ms", "--save", "1", *groups(2), "-o", "part"]
        with subprocess.Popen(list(map(str, command)), cwd=self.folder, env=self.environment, stderr=subprocess.PIPE,
                              text=True) as replay:
            def has_ended() -> bool:
                nonlocal most
                most = max(most, self.exchange_bytes())
                return replay.poll() is not None

            self.wait_until(has_ended)
            self.assertGreaterEqual(int(re.findall(EXACT, replay.communicate()[1])[0]), 400)
        self.assertGreater(most, 3 << 20)
        self.assertLess(most, 250 << 20)

    def exchange_bytes(self) -> int:
        """Of the fullest exchange."""
        sizes = [0]
        for pid in self.processes():
            try:
                sizes += [path.stat().st_blocks * 512 for path in Path(f"/proc/{pid}/fd").iterdir()
                          if "stopline-exchange" in str(path.readlink())]
            except OSError:  # it has ended, or closed a file
                continue
        return max(sizes)

    def test_damaged_file_ends_all_groups(self):
        self.record(*OFTEN, *job(STEPS, "steps=100", ranks=3))
        self.files("set1-host0.log")[0].unlink()
        self.assertIn("set1-host0.log is missing or damaged", self.extract("--save", "2", *groups(3), code=1))

    def test_bad_launchers(self):
        self.record(*job(STEPS, "steps=5"))
        before = sorted(self.folder.iterdir())
        self.assertIn("no-such-launcher cannot be started",
                      self.extract("--save", "0", "--launcher", "no-such-launcher", code=1))
        self.assertIn("false has exited with code 1", self.extract("--save", "0", "--launcher", "false", code=1))
        other = shutil.which("mpirun.mpich" if "mpich" not in str(job()[0]) else "mpirun.openmpi")
        self.assertIn("the launcher does not work with",
                      self.extract("--save", "0", "--launcher", other, "--launcher-args", "-n 2", code=1))
        self.assertEqual(sorted(self.folder.iterdir()), before)

    def test_cancel(self):
        self.record(*job(STEPS, "steps=200", "mb=32"))
        before = sorted(self.folder.iterdir())
        self.environment["TMPDIR"] = str(self.gates)
        command = [STOPLINE, "replay", "run.stopline", "--save", "0", *groups(2), "-o", "part.stopline"]
        with subprocess.Popen(list(map(str, command)), cwd=self.folder, env=self.environment, stderr=subprocess.PIPE,
                              text=True) as replay:
            self.await_process("steps")
            replay.send_signal(signal.SIGINT)
            self.assertIn("The replay is cancelled.", replay.communicate(timeout=60)[1])
        self.assertEqual(sorted(self.folder.iterdir()), before)
        self.assertEqual(list(self.gates.glob("stopline-replay-*")), [])


if __name__ == "__main__":
    unittest.main()
