"""`stopline record --history`, and the flight recordings that `stopline replay` extracts from it."""
import contextlib
import os
import re
import shutil
import signal
import subprocess
import sys
import unittest
from pathlib import Path

sys.path += [str(Path(__file__).resolve().parents[1] / name) for name in ("checkpoints", "flight")]
from checkpoint_case import BUILD, STOPLINE, job  # noqa: E402
from chunks import STAGING, chunks_of  # noqa: E402
from history_case import EXACT, OFTEN, OPEN, SOURCES, STEPS, TRAFFIC, HistoryCase, line, seconds, value  # noqa: E402
from memory_cgroup import memory_cgroup  # noqa: E402


class Tests(HistoryCase):
    def test_cause_on_another_rank(self):
        """The program is rebuilt and the recording is moved before the replays."""
        shutil.copy(STEPS, self.folder / "app")
        output = self.record(*OFTEN, *job("./app", "cause=20", "crash=120", ranks=3), code=None)
        self.assertIn("Set 2 is complete", output)
        (self.folder / "app").unlink()
        shutil.copy(TRAFFIC, self.folder / "app")
        moved = self.folder / "moved"
        moved.mkdir()
        for name in ("run.stopline", "run.stopline.history"):
            (self.folder / name).rename(moved / name)
        spoilt = 20 << 40

        output = self.stopline("replay", moved / "run.stopline", "--last", "200ms", "-o", "part.stopline")
        self.assertRegex(output, EXACT)
        output = self.script(f"expect where 1 {line('CRASH')}; expect print slot rank 1 = {spoilt}; focus 1; "
                             "rollback; expect print step = 120; origin slot", *OPEN)
        self.assertNotIn("shows a replay", output)
        self.assertIn(f"[1] {line('TAKE')}  {spoilt}  assigned to slot", output)

        output = self.stopline("replay", moved / "run.stopline", "--last", "1h", "--save", "1,0", "-o", "part.stopline")
        self.assertIn("from set 1,", output)
        output = self.script("origin slot rank 1; operand auto", *OPEN)
        self.assertIn(f"[1] {line('TAKE')}  {spoilt}  assigned to slot", output)
        self.assertIn(f"[0] {line('SPOIL')}  {spoilt}  assigned to out.index", output)
        self.assertEqual(sorted(path.name for path in self.folder.iterdir() if path.name.startswith("part")),
                         ["part.stopline"])

    def test_message_from_a_call_that_never_returns(self):
        self.record("--hang", "3", *job(STEPS, "hang=30", ranks=3), code=None)
        self.assertRegex(self.extract("--last", "200ms", "--save", "2"), EXACT)
        output = self.script(f"focus 2; expect where 2 {line('REDUCE')}; expect print step = 30; print in.cells[7]; "
                             "rollback; rollback; rollback; expect print step = 29; "
                             f"break {line('REDUCE')} if step == 30; continue; wait; expect print step = 30; "
                             "print in.cells[7]", *OPEN)
        self.assertNotIn("shows a replay", output)
        self.assertEqual(len(set(re.findall(r"in.cells\[7\] = (.*)", output))), 1, output)

    def test_seeded_traffic_1(self):
        self.expect_seeded_traffic(1, ranks=3, replays=2)

    def test_seeded_traffic_2(self):
        self.expect_seeded_traffic(2, ranks=8)

    def test_seeded_traffic_3(self):
        self.expect_seeded_traffic(3, ranks=5)

    def test_seeded_traffic_with_threads(self):
        self.environment["OMP_WAIT_POLICY"] = "passive"
        self.expect_seeded_traffic(4, ranks=3, threads=3)
        self.extract("--at", "set:3", "--save", "1")
        self.assertIn("[1] is verified between events", self.script("verify all 1", *OPEN))

    def test_going_back_in_a_part(self):
        self.record(*OFTEN, *job(TRAFFIC, 5, 250, ranks=3))
        self.assertRegex(self.extract("--at", self.sets()[3], "--last", "1h", "--save", "2"), EXACT)
        live = (self.folder / "trail.2").read_text().split()
        output = self.script(f"focus 2; break {line('TRAIL', 'traffic.c')} if step == 3; reverse-continue; "
                             f"expect print state = {live[3]}", *OPEN)
        self.assertNotIn("may differ", output)

    def test_python(self):
        self.environment["STOPLINE_HISTORY_HASH_ALL"] = "1"
        self.record(*OFTEN, *job(self.python(), SOURCES / "ring.py", ranks=3))
        self.assertRegex(self.extract("--at", self.sets()[3], "--last", "200ms", "--save", "1"), EXACT)
        output = self.script("focus 1; print len(trail); print trail[-1]", *OPEN)
        live = (self.folder / "trail.1").read_text().split()
        self.assertEqual(value(output, 1, "trail[-1]"), live[int(value(output, 1, "len(trail)")) - 1])

    def test_snapshot(self):
        self.record(*OFTEN, *job(TRAFFIC, 6, 250, ranks=3))
        for log in self.files("*.log"):
            log.unlink()
        output = self.extract("--at", self.sets()[2], "--last", "0", "--save", "0,2")
        self.assertIn("Taking the images of ranks 0,2 from set 2", output)
        self.expect_trails([0, 2])

    def test_memory_that_is_excluded_from_forks(self):
        self.environment["STOPLINE_HISTORY_HASH_ALL"] = "1"
        with self.recording(*OFTEN, *job(STEPS, "gate=1", "dontfork=1")):
            self.await_text("Set 3 is complete")
        output = self.extract("--at", self.sets()[3], "--last", "100ms", "--save", "0")
        self.assertRegex(output, r"(?s)from set 2,.*" + EXACT)

    def test_log_lacks_the_messages(self):
        """300 steps receive 9 MiB on each rank, and make 600,000 polls with a clock reading each."""
        self.record(*job(STEPS, "steps=300"))
        self.assertLess(sum(path.stat().st_size for path in self.files("*.log")), 1 << 20)
        self.record(*job(STEPS, "steps=300", "polls=1000"))
        self.assertEqual(len(list(self.folder.glob("run.stopline.history/*"))), 1)
        self.assertLess(sum(path.stat().st_size for path in self.files("*.log")), 5 * 600_000)
        self.assertRegex(self.extract("--last", "300ms", "--save", "0"), EXACT)

    def test_unset_bytes_end_nothing(self):
        output = self.record(*job(STEPS, "steps=50", "noise=1"))
        total = re.findall(r"total (\S+)", output)[0]
        doubt = rf"The replay may differ from the job: .*other data in MPI_Sendrecv than it did live \({line('HALO')}"
        self.assertRegex(self.extract("--save", "1"), doubt)
        output = self.script("print total rank 1", *OPEN)
        self.assertRegex(output, doubt)
        self.assertEqual(float(value(output, 1, "total")), float(total))

    def test_wrong_reduction_is_a_divergence(self):
        self.record(*job(STEPS, "steps=50", "noise=2"))
        verdict = rf"The replay differs from the job: rank \d has other data in a reduction .*\({line('REDUCE')}"
        self.assertRegex(self.extract("--save", "1", code=1), verdict)
        self.assertRegex(self.script("where", *OPEN), verdict)

    def test_busy_atomics_are_announced(self):
        output = self.record(*job(STEPS, "steps=30", "atomics=1"))
        self.assertIn("atomic operation that runs too often for its order to be logged", output)
        self.assertNotRegex(self.stopline("replay", "run.stopline", "--save", "0", "-o", "part.stopline", code=None),
                            EXACT)

    def test_failed_call_ends_the_history(self):
        output = self.record(*job(STEPS, "steps=150", "error=100"))
        self.assertRegex(output, r"The history ends at \S+, because the log of rank 1 has ended: an MPI call has "
                                 r"failed")
        self.assertIn("done after 150 steps", output)
        self.assertRegex(self.extract("--at", "step:60", "--last", "100ms", "--save", "1"), EXACT)

    def test_budget(self):
        """A set takes 24 MiB."""
        most = 0
        with self.recording(*OFTEN, *job(STEPS, "gate=1", "mb=4"), budget="140M"):
            def has_nine_sets() -> bool:
                nonlocal most
                with contextlib.suppress(FileNotFoundError):
                    most = max(most, sum(path.stat().st_size for path in self.files()))
                return "Set 9 is complete" in self.printed()

            (self.files("index")[0].parent / "set2-host0.notes").write_text("not ours")
            self.wait_until(has_nine_sets)
        self.assertLessEqual(most, 140 << 20)
        sets = self.sets()
        self.assertEqual(min(sets), 1)
        self.assertLessEqual(len(sets), 6)
        self.assertEqual(len(self.files("*.images")), len(sets))
        self.assertEqual(len(self.files("*.notes")), 1)
        self.assertEqual({path.stat().st_mode & 0o777 for path in self.files("set*.[il]*")}, {0o600})
        self.assertRegex(self.extract("--last", "1h", "--save", "0"), EXACT)

    def test_oldest_interval_goes(self):
        with self.recording(*OFTEN, *job(STEPS, "gate=1", "mb=16"), budget="125M"):
            self.await_text("Set 4 is complete")
        sets = self.sets()
        self.assertGreaterEqual(min(sets), 3)
        self.assertEqual(self.files("set1-*"), [])
        self.assertIn(f"It reaches from {sets[min(sets)]} to", self.extract("--at", "0", "--save", "0", code=1))
        self.assertRegex(self.extract("--last", "1h", "--save", "0"), EXACT)

    def test_budget_too_small(self):
        output = self.record(*job(STEPS, "steps=20"), budget="4M")
        self.assertIn("and --history has no room for that. The job goes on.", output)
        self.assertIn("There is no history", output)
        self.assertFalse((self.folder / "run.stopline.history").exists())
        self.assertIn("Record with --history", self.extract("--save", "0", code=1))

    def test_killed_image_writer(self):
        with self.recording(*OFTEN, *job(STEPS, "gate=1", "mb=100")):
            os.kill(self.await_process("stopline-image"), signal.SIGKILL)
            self.await_text(r"given up, because rank \d has written no image: its writer was killed. The job goes "
                            r"on.\n(.*\n)*.*is complete")
        self.assertEqual(len(self.files("*.images")), len(self.sets()))
        self.assertRegex(self.extract("--last", "1h", "--save", "0"), EXACT)

    def test_stalled_image_writer(self):
        with self.recording(*OFTEN, "--longest-pause", "8s", "--hang", "3", *job(STEPS, "gate=1", "mb=100")):
            self.await_process("stopline-image")
            self.await_text("its image takes longer than --longest-pause. The job goes on.")

    def test_signal_ends_a_pause(self):
        with self.recording(*OFTEN, *job(STEPS, "gate=1", "mb=100", "handles=1", ranks=1)):
            self.await_process("stopline-image")
            os.kill(int((self.folder / "running").read_text()), signal.SIGUSR1)
            self.await_text("rank 0 has written no image: it has got a signal. The job goes on.")

    def test_killed_log_writer(self):
        with self.recording(*OFTEN, *job(STEPS, "gate=1")):
            self.await_text("Set 3 is complete")
            os.kill(self.await_process("stopline-log"), signal.SIGKILL)
            self.await_text(r"The history ends at \S+, because the log of rank \d has ended: its writer was killed")
        self.assertRegex(self.extract("--at", self.sets()[2], "--save", "0"), EXACT)

    def lose_processes(self, names: tuple[str, ...], most: int, sets: int = 4) -> None:
        """Kills so many processes of each name during a recording, without a warning."""
        command = [STOPLINE, "record", "--history", "2G", *OFTEN, *job(STEPS, ranks=3)]
        with open(self.gates / "printed", "w") as printed, subprocess.Popen(
                list(map(str, command)), cwd=self.folder, env=self.environment, stdin=subprocess.DEVNULL,
                stdout=printed, stderr=printed, start_new_session=True) as process:
            try:
                self.await_text(f"Set {sets} is complete")
                found = self.processes()
                for name in names:
                    for pid in sorted(pid for pid in found if found[pid] == name)[:most]:
                        with contextlib.suppress(ProcessLookupError):
                            os.kill(pid, signal.SIGKILL)
                self.assertNotEqual(process.wait(120), 0)
            finally:
                process.kill()
        self.wait_until(lambda: not self.processes())

    def expect_step_back(self, start: str = "replay; wait") -> None:
        """The part of an unfinished recording is not signed, so its ranks are restored only on request."""
        stop = f"{start}; break {line('REDUCE')}; focus 0; reverse-continue; print step rank 0"
        output = self.script(f"{stop}; reverse-continue; print step rank 0", *OPEN, "--yes")
        later, earlier = map(int, re.findall(r"(?m)^\[0\] step = (\d+)", output))
        self.assertEqual(earlier, later - 1)

    def test_lost_node(self):
        self.lose_processes(("stopline-log", "stopline-agent", "steps"), most=1)
        self.assertRegex(self.extract("--at", "set:3", "--save", "all"), EXACT)
        self.expect_step_back(start="ranks")
        self.assertIn("from set 4", self.extract("--at", "set:4", "--last", "0", "--save", "all"))

    def test_lost_recorder(self):
        """The job has too few events to fill a block. The log of each set is stored, and its events may not be."""
        self.lose_processes(("stopline", "mpirun", "stopline-log", "stopline-agent", "steps"), most=9, sets=12)
        extract = ("replay", "run.stopline.part", "--save", "0", "-o", "part.stopline")
        self.assertRegex(self.stopline(*extract, "--at", "set:3"), EXACT)
        self.assertIn("it is a part of an unfinished recording", self.script("echo opened", *OPEN))
        self.expect_step_back()
        self.assertRegex(self.stopline(*extract, "--last", "1s"), EXACT)
        self.expect_step_back()

    def test_self_test(self):
        (self.folder / "stopline-self_test").mkdir()
        output = self.stopline("doctor", "--self-test", "-n", 3, '--launcher-args=--tag-output -x "A=b c"')
        self.assertEqual(re.findall(r"(?m)^ok +(.*?):", output),
                         ["compiling", "recording", "history", "restoring", "replaying", "going back"])
        self.assertIn("3 ranks on 1 host, up to a crash of rank 2", output)
        self.assertEqual([path.name for path in self.folder.glob("stopline-*")], ["stopline-self_test"])

    def test_self_test_names_its_problem(self):
        output = self.stopline("doctor", "--self-test", "--launcher-args", "--no-such-option", code=1)
        self.assertRegex(output, r"problem +recording: The job has not started")
        self.assertIn("--no-such-option", Path(re.findall(r"Read (\S+)\. ", output)[0]).read_text())
        self.environment["STOPLINE_GDB"] = "/bin/false"
        self.assertRegex(self.stopline("doctor", "--self-test", "-n", 2, code=1), r"ok +history.*\nproblem +restoring")
        self.assertIn("has its own program", self.stopline("doctor", "--self-test", "./app", code=2))

    def test_log_without_its_events(self):
        self.record(*OFTEN, *job(STEPS, "steps=500"))
        recording = self.folder / "run.stopline"
        staged = [chunk for chunk in chunks_of(recording.read_bytes()) if (chunk.kind, chunk.rank) == (STAGING, 0)]
        os.truncate(recording, staged[1].data.stop)
        output = self.extract("--last", "500ms", "--save", "0")
        last = re.findall(r"The part ends early, because the recording has the events of rank 0 only up to (\S+)s\.",
                          output)[0]
        self.assertLess(float(last), 4)
        self.expect_step_back()
        self.assertIn(f"only up to {last}s. Choose an earlier --at", self.extract("--at", "5s", "--save", "0", code=1))

    def test_fast_log(self):
        """The agent writes many megabytes per second while the log's writer reads them."""
        output = self.record("--checkpoint-interval", "1h", *job(STEPS, "steps=300", "ms=1", "mb=1", "clocks=5000"))
        self.assertNotIn("The history ends", output)
        self.assertRegex(self.extract("--last", "100ms", "--save", "0"), EXACT)
        self.script("expect print step rank 0 = 300", *OPEN)

    def test_stalled_log_writer(self):
        with self.recording("--log-size", "4M", *job(STEPS, "gate=1", "polls=1000")):
            self.await_text("Set 1 is complete")
            self.await_process("stopline-log")
            self.await_text("its disk does not keep up with its log")

    def test_full_disk(self):
        """The job writes its result to a file system of 200 MiB, of which the history has taken about a third."""
        if subprocess.run(["unshare", "-m", "true"], stderr=subprocess.DEVNULL).returncode != 0:
            self.skipTest("no mount namespace can be made")
        (self.folder / "disk").mkdir()
        enter = 'mount -t tmpfs -o size=200m none disk && cd disk && ln -s ../gate ../running . && exec "$@"'
        self.environment["STOPLINE_FILE_STORE"] = str(self.gates)
        with self.recording(*OFTEN, "-o", "run.stopline", *job(STEPS, "gate=1", "mb=4", "fill=170"),
                            prefix=("unshare", "-m", "sh", "-c", enter, "sh")):
            self.await_text("Set 3 is complete")
        self.assertIn("wrote 170 MiB, and fclose returned 0", self.printed())
        self.assertIn("The disk is full, so the ", self.printed())

    def test_ranks_fill_their_memory(self):
        with memory_cgroup(self.folder.name, 800) as group:
            if group is None:
                self.skipTest("no memory cgroup can be made")
            with self.recording("--checkpoint-interval", "1s", *job(STEPS, "gate=1", "mb=320"), budget="3G",
                                prefix=tuple(group.launcher())):
                self.await_text("Set 3 is complete")
            self.assertEqual(group.oom_kills(), 0)
        self.assertNotIn("given up", self.printed())
        self.assertRegex(self.extract("--at", self.sets()[3], "--last", "500ms", "--save", "0"), EXACT)

    def test_damaged_files(self):
        with self.recording(*OFTEN, *job(STEPS, "gate=1")):
            self.await_text("Set 5 is complete")
        sets = self.sets()

        def flip(path: Path) -> None:
            data = bytearray(path.read_bytes())
            for at in range(100, len(data), 500):
                data[at] ^= 1
            path.write_bytes(data)

        def interval(number: int, code: int) -> str:
            length = seconds(sets[number + 1]) - seconds(sets[number])
            return self.extract("--at", sets[number + 1], "--last", f"{length:.1f}s", "--save", "all", code=code)

        for kind in ("images", "states", "counts", "log"):
            path = self.files(f"set2-host0.{kind}")[0]
            intact = path.read_bytes()
            for damage in (flip, Path.unlink):
                damage(path)
                self.assertIn(path.name, interval(2, code=1))
                self.assertFalse((self.folder / "part.stopline").exists())
            path.write_bytes(intact)
        for path in self.files("set2-*"):
            path.unlink()
        self.assertRegex(interval(3, code=0), EXACT)
        flip(self.files("index")[0])
        self.assertIn("/index is damaged", interval(3, code=1))

    def test_history_of_another_user(self):
        self.record(*job(STEPS, "steps=5"))
        self.environment["XDG_CONFIG_HOME"] = str(self.gates)
        self.assertIn("is not signed with your key", self.extract("--save", "0", code=1))

    def test_cancelled_replay(self):
        self.record(*job(STEPS, "steps=200", "mb=32"))
        before = sorted(self.folder.iterdir())
        with subprocess.Popen([STOPLINE, "replay", "run.stopline", "--save", "0", "-o", "part.stopline"],
                              cwd=self.folder, env=self.environment, stderr=subprocess.PIPE, text=True) as replay:
            self.await_process("steps")
            replay.send_signal(signal.SIGINT)
            self.assertIn("The replay is cancelled.", replay.communicate(timeout=60)[1])
        self.assertEqual(replay.returncode, 128 + signal.SIGINT)
        self.assertEqual(sorted(self.folder.iterdir()), before)

    def test_tutorial(self):
        guide = (SOURCES.parents[3] / "resources/docs/tutorial-batch.md").read_text()
        record, opening = re.findall(r"```sh\n(stopline record --history.*?)\n```", guide, re.S)[0].splitlines()
        self.stopline(*record.split()[1:-4], *job(BUILD / "demo/seasons", ranks=3), code=None)
        shown = guide.split("continues the chain:")[1].split("```")[1]
        output = self.script("; ".join(re.findall(r"^> (.*)", shown, re.M)), *opening.split()[2:])
        self.assertIn(shown.splitlines()[-1], output)

    def test_options(self):
        for arguments, message in [
                (["record", "--history", "lots", "./app"], "--history needs a size of at least 1M"),
                (["record", "--history", "8T", "--last", "1s", "./app"], "--history and --last exclude each other."),
                (["record", "--history", "8T", "--data=all", "./app"], "--history and --data=all exclude each other."),
                (["record", "--longest-pause", "1m", "./app"], "--longest-pause needs --history."),
                (["record", "--history", "1G", "--checkpoint-interval", "9", "./app"], "needs a time such as"),
                (["replay", "run.stopline", "--at", "soon", "-o", "x"], "--at needs a time such as"),
                (["replay", "run.stopline", "--at", "step:-1", "-o", "x"], "a time step such as step:1200"),
                (["replay", "run.stopline", "--launcher-args", "-n 2", "-o", "x"], "needs --launcher"),
                (["replay", "run.stopline", "--at", "3h10m"], "give -o FILE"),
                (["replay", "run.stopline", "--at", "1s", "--rank", "0"], "give -o FILE")]:
            self.assertIn(message, self.stopline(*arguments, code=2))


if __name__ == "__main__":
    unittest.main()
