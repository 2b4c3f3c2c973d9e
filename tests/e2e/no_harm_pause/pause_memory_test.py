"""A set, a save or a checkpoint takes no memory that the job needs."""
import os
import re
import signal
import socket
import subprocess
import unittest
from pathlib import Path

from pause_case import EXACT, HISTORY, PROGRAMS, STOPLINE, PauseCase, job

MEMORY = PROGRAMS / "memory"
ONE_PAGE_EACH = "pages: 1 1 1 1 1\n"


def marks(kinds: int) -> str:
    return "; ".join(f"expect print (int)sparse[{kind}][5 << 20] rank 0 = 7; "
                     f"expect print (int)sparse[{kind}][6 << 20] rank 0 = 0" for kind in range(kinds))


class Tests(PauseCase):
    def expect_exact_interval(self, end: int) -> None:
        """Replays from the set before this one."""
        output = self.extract("--at", f"set:{end}", "--save", "0")
        self.assertIn(f"from set {end - 1},", output)
        self.assertRegex(output, EXACT)

    def test_shared_window(self):
        """A copy of the window for each rank would take 480 MiB, in memory and in each set."""
        with self.memory_limit(400) as group:
            with self.running(*HISTORY, *job(MEMORY, "window=120", "ms=400", ranks=4), prefix=tuple(group.launcher())):
                self.await_text("Set 3 is complete")
        self.assertLess(self.files("set3-*.images")[0].stat().st_size, (120 + 4 * 16) << 20)
        output = self.extract("--at", "set:3", "--last", "0", "--save", "all")
        self.script("; ".join(f"expect print *(long*)(table + (100 << 20) + 8) rank {rank} = {100 << 20}"
                              for rank in range(4)), "open", "part.stopline")
        self.assertIn("from set 3", output)

    def test_small_shared_window(self):
        """Each rank stores such a window in its own image."""
        with self.running(*HISTORY, *job(MEMORY, "window=1")):
            self.await_text("Set 3 is (complete|given up)")
        self.assertNotIn("given up", self.printed())
        self.extract("--at", "set:3", "--last", "0", "--save", "all")
        self.script("; ".join(f"expect print *(long*)(table + (1 << 19) + 8) rank {rank} = {1 << 19}"
                              for rank in range(2)), "open", "part.stopline")

    def test_window_changes_while_it_is_read(self):
        """Rank 0's image can have rank 1's passing values, which the log does not know."""
        with self.running("--history", "8G", "--checkpoint-interval", "150ms",
                          *job(MEMORY, "window=4", "scribble=1", "mb=300", "ms=1")):
            self.await_text("Set 7 is complete")
        for end in range(3, 8):
            self.expect_exact_interval(end)

    def test_shared_window_under_last(self):
        with self.memory_limit(400) as group:
            with self.running("--last", "2s", "--checkpoint-memory", "4G", "--save-on", "USR1",
                              *job(MEMORY, "window=120", ranks=4), prefix=tuple(group.launcher())):
                self.recorder.send_signal(signal.SIGUSR1)
                self.await_text("Saved ")

    def test_writing_thread(self):
        with self.memory_limit(320) as group:
            with self.running(*HISTORY, *job(MEMORY, "thread=200", ranks=1), prefix=tuple(group.launcher())):
                self.await_text("Set 3 is complete")

    def test_writing_thread_that_sleeps(self):
        """The thread might be a watchdog, so its sleeps prevent the sets unless the user says otherwise."""
        for ignores, outcome in ("0", "A set of images is skipped"), ("1", "Set 3 is complete"):
            self.environment["STOPLINE_HISTORY_IGNORE_TIMERS"] = ignores
            for name in "gate", "running":
                (self.folder / name).unlink(missing_ok=True)
            with self.memory_limit(520) as group:
                with self.running(*HISTORY, *job(MEMORY, "thread=200", "rest=50"), prefix=tuple(group.launcher())):
                    self.await_text(outcome)

    def test_kernel_writes_during_a_pause(self):
        with self.memory_limit(320) as group, socket.socket(socket.AF_UNIX) as listener:
            listener.bind(str(self.folder / "pipe"))
            listener.listen()
            listener.settimeout(60)
            with self.running(*HISTORY, *job(MEMORY, "reads=200", ranks=1), prefix=tuple(group.launcher())):
                with listener.accept()[0] as peer:
                    self.await_text("the kernel write to its memory, which its fork would have to copy")
                    peer.sendall(bytes(200 << 20))
                self.await_text("it has read 200 MiB at once, and the host has no spare memory to store them")

    def test_forks_are_gone_after_an_early_end(self):
        """The agent is stopped, so the rank must end them itself."""
        with self.memory_limit(320) as group:
            with self.running(*HISTORY, *job(MEMORY, "mb=200", "rewrite=1", ranks=1), prefix=tuple(group.launcher())):
                self.stall_a_set()
                agent = int(re.findall(r"PPid:\s*(\d+)", Path(f"/proc/{self.rank_pid()}/status").read_text())[0])
                os.kill(agent, signal.SIGSTOP)
                self.warn()
                self.await_file("rewritten")
                os.kill(agent, signal.SIGCONT)
                self.await_text("it has got a signal")

    def expect_holes_stay(self, *options: object, sparse: int) -> None:
        output = self.stopline("record", *options, "--save-on", "nan", "--save", "0",
                               *job(MEMORY, f"sparse={sparse}", "steps=60", "nan=40"))
        self.assertIn(ONE_PAGE_EACH, output)
        self.script(marks(5), "open", "run.stopline")

    def test_final_state_keeps_holes(self):
        self.expect_holes_stay("--history", "1G", sparse=2)

    def test_sets_keep_holes(self):
        self.expect_holes_stay("--history", "1G", "--checkpoint-interval", "200ms", sparse=1)
        self.extract("--at", "set:2", "--last", "0", "--save", "0")
        self.script(marks(4), "open", "part.stopline")  # a checkpoint does not keep the memfd

    def test_checkpoints_keep_holes(self):
        self.expect_holes_stay("--last", "1s", sparse=1)

    def test_images_of_checkpoints_keep_holes(self):
        output = self.stopline("record", "--last", "1s", "--save-on", "nan", "--save", "0",
                               *job(MEMORY, "sparse=2", "steps=60", "nan=40"))
        self.assertIn(ONE_PAGE_EACH, output)

    def test_final_state_of_a_full_rank(self):
        with self.memory_limit(400) as group:
            with self.running("--history", "2G", "--save-on", "nan", *job(MEMORY, "mb=330", "nan=5", ranks=1),
                              prefix=tuple(group.launcher())):
                self.await_text("Saved ")
        self.script("expect print (int)field[329 << 20] rank 0 = 1", "open", "run.stopline")

    def set_commit_room(self, mebibytes: int) -> None:
        text = re.sub(r"CommitLimit:.*", f"CommitLimit: {(1 << 20) + (mebibytes << 10):12} kB",
                      re.sub(r"Committed_AS:.*", f"Committed_AS: {1 << 20} kB", self.meminfo))
        with open(self.gates / "meminfo", "r+") as file:  # a reader must never find it empty
            file.write(text)

    def strict_overcommit(self, mebibytes: int) -> tuple[object, ...]:
        """A prefix whose command sees vm.overcommit_memory=2 and so much room. The host is not changed."""
        if subprocess.run(["unshare", "-m", "true"], stderr=subprocess.DEVNULL).returncode != 0:
            self.skipTest("no mount namespace can be made")
        self.meminfo = Path("/proc/meminfo").read_text()
        (self.gates / "meminfo").touch()
        (self.gates / "mode").write_text("2\n")
        self.set_commit_room(mebibytes)
        enter = ('mount --bind "$0/meminfo" /proc/meminfo && mount --bind "$0/mode" /proc/sys/vm/overcommit_memory && '
                 'exec "$@"')
        return ("unshare", "-m", "sh", "-c", enter, self.gates)

    def checkpoints(self) -> int:
        return list(self.processes().values()).count("stopline-ckpt")

    def test_set_without_commit_room(self):
        with self.running(*HISTORY, *job(MEMORY, "mb=50", ranks=1), prefix=self.strict_overcommit(10)):
            self.await_text(r"about [5-9]\d\.\d MiB")  # before its allocation, the rank may fit twice into 110 MiB
            self.set_commit_room(110)
            self.await_text(r"the host's commit limit has no room for its forks \(vm.overcommit_memory is 2\)", 2)
            self.assertNotIn("is complete", self.printed())
            self.set_commit_room(100_000)
            self.await_text("is complete")

    def test_checkpoints_yield_commit_room(self):
        with self.running("--last", "2s", *job(MEMORY, "mb=50", ranks=1), prefix=self.strict_overcommit(100_000)):
            self.wait_until(lambda: self.checkpoints() == 1)  # a second one exists only until it replaces the first
            self.set_commit_room(10)
            self.wait_until(lambda: self.checkpoints() == 0)

    def test_debugger_without_commit_room(self):
        (self.folder / "script").write_text("break goesOn if step == 20\nrun\nwait\ncheckpoints\n")
        command = [*self.strict_overcommit(1), STOPLINE, "--batch", "script", *job(MEMORY, ranks=1)]
        output = subprocess.check_output(list(map(str, command)), cwd=self.folder, env=self.environment, text=True,
                                         stdin=subprocess.DEVNULL, stderr=subprocess.STDOUT, timeout=120)
        self.assertIn("[0] no checkpoints: rank 0 could not fork a checkpoint", output)


if __name__ == "__main__":
    unittest.main()
