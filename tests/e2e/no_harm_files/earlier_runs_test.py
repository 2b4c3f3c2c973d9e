"""A recording that may be the only evidence of a job moves to a numbered name, and is never replaced."""
import contextlib
import os
import re
import signal
import subprocess
import tempfile
import unittest
from collections.abc import Iterator

import pexpect
from files_case import STOPLINE, FilesCase, app, job, line

HISTORY = ("--history", "1G", "--checkpoint-interval", "300ms")
SIZE = r"[\d.]+ (bytes|[KMG]iB)"


def moved(old: str, new: str) -> str:
    return re.escape(f"The earlier {old} may be the only evidence of its job, so it is now {new}. ")


class Tests(FilesCase):
    @contextlib.contextmanager
    def killed_afterwards(self, *arguments: object, awaited: str) -> Iterator[None]:
        log = self.gates / "log"
        with open(log, "w") as output, subprocess.Popen(
                [STOPLINE, "record", *map(str, arguments)], cwd=self.folder, env=self.environment,
                stdin=subprocess.DEVNULL, stdout=output, stderr=output) as recorder:
            try:
                self.wait_until(lambda: awaited in log.read_text())
                yield
            finally:
                recorder.kill()
        self.end_processes()
        self.wait_until(lambda: not self.processes())

    def prompt(self) -> pexpect.spawn:
        terminal = pexpect.spawn(str(STOPLINE), ["--cli", *map(str, app())], cwd=self.folder, env=self.environment,
                                 encoding="utf-8", timeout=120)
        terminal.expect_exact("(stopline all) ")
        return terminal

    def crash(self, name: str = "run.stopline") -> bytes:
        self.stopline("record", "-o", name, *app("crash"), code=139)
        return self.read(name)

    def test_saved_crash_survives_a_good_run(self) -> None:
        (self.folder / "restart").write_bytes(bytes(9 << 20))
        self.stopline("record", "--last", "1s", *app("update=restart", "crash"), code=139)
        before = self.contents("run.stopline*") | self.contents("run.stopline.files/*")
        self.assertEqual(len(before), 3)
        output = self.stopline("record", "--last", "1s", *app("update=restart"))
        self.assertRegex(output, moved("run.stopline", "run.2.stopline") +
                         rf"With run\.2\.stopline\.files it keeps {SIZE} until you delete them\.")
        self.assertEqual(self.contents("run.2*") | self.contents("run.2*/*"),
                         {name.replace("run.", "run.2."): data for name, data in before.items()})
        self.script("expect print step rank 0 = 1", "open", "run.2.stopline")
        self.assertNotIn("evidence", self.stopline("record", *app()))
        self.assertEqual(self.names("run*"), ["run.2.stopline", "run.2.stopline.files", "run.stopline"])

    def test_killed_recording_survives(self) -> None:
        with self.killed_afterwards(*HISTORY, *app(steps=600, ranks=2), awaited="Set 4 is complete"):
            pass
        before = self.contents("run*") | self.contents("run*/**/*")
        for program in ("./mistyped", "true"):
            output = self.stopline("record", *HISTORY, *job(program), code=None)
            self.assertEqual(self.contents("run*") | self.contents("run*/**/*"), before)
        self.assertIn("run.stopline.part stays as it was", output)
        output = self.stopline("record", *HISTORY, *app(steps=5, ranks=2))
        self.assertRegex(output, moved("run.stopline.part", "run.2.stopline.part") +
                         rf"With run\.2\.stopline\.history it keeps {SIZE} until")
        self.assertEqual(self.contents("run.2*") | self.contents("run.2*/**/*"),
                         {name.replace("run.", "run.2."): data for name, data in before.items()})
        self.assertEqual(self.names("run.stopline*"), ["run.stopline", "run.stopline.history"])
        self.assertEqual(len(self.names("run.stopline.history/*")), 1)
        self.assertRegex(self.stopline("info", "run.2.stopline.part", code=None), r"\n  Set 4 at ")

    def test_moved_part_replays(self) -> None:
        with self.killed_afterwards(*HISTORY, *app(steps=600, ranks=2), awaited="step 80"):
            pass
        self.stopline("record", *app())
        self.assertIn("Saved part.stopline", self.stopline("replay", "run.2.stopline.part", "--at", "2s", "--last",
                                                           "1s", "--save", 0, "-o", "part.stopline"))

    def test_history_on_another_file_system(self) -> None:
        elsewhere = self.enterContext(tempfile.TemporaryDirectory(dir="/dev/shm"))
        (self.folder / "run.stopline.history").symlink_to(elsewhere)
        self.stopline("record", *HISTORY, *app(steps=5))
        self.assertRegex(self.stopline("record", *app()), moved("run.stopline", "run.2.stopline"))
        self.assertEqual(os.listdir(elsewhere), ["run.2.stopline.history"])
        self.assertRegex(self.stopline("info", "run.2.stopline"), r"\n  Set 1 at ")

    def test_parts_find_their_run(self) -> None:
        self.stopline("record", *HISTORY, *app(steps=15, ranks=2))
        extract = ("replay", "run.stopline", "--last", "300ms", "--save", 0, "-o")
        for _ in range(2):
            self.assertNotIn("evidence", self.stopline(*extract, "part.stopline"))
        crash = self.crash("crash.stopline")
        self.assertRegex(self.stopline(*extract, "crash.stopline"), moved("crash.stopline", "crash.2.stopline"))
        self.assertEqual(self.read("crash.2.stopline"), crash)
        self.assertRegex(self.stopline("record", *HISTORY, *app(steps=5, ranks=2)),
                         moved("run.stopline", "run.2.stopline"))
        output = self.script("extract step 10; expect print step rank 0 = 10", "open", "part.stopline")
        self.assertIn(f"The recording with that history is now {self.folder}/run.2.stopline.", output)
        self.assertEqual(self.names("*-part*"), [])

    def test_running_job_keeps_its_files(self) -> None:
        crash = self.crash("crash.stopline")
        with self.killed_afterwards(*app(steps=600), awaited="step 1"):
            inode = (self.folder / "run.stopline.part").stat().st_ino
            self.assertIn("recorded in run.2.stopline", self.stopline("record", *app()))
            for output in (self.script("save run.stopline", "open", "crash.stopline", code=1),
                           self.stopline("export", "--format", "stripped", "-o", "run.stopline", "crash.stopline",
                                         code=1)):
                self.assertIn("another run is using that name", output)
            self.assertEqual((self.folder / "run.stopline.part").stat().st_ino, inode)
        self.assertEqual((self.names("run*"), self.read("crash.stopline")),
                         (["run.2.stopline", "run.stopline.part"], crash))

    def test_all_writers_keep_a_failure(self) -> None:
        self.stopline("record", "-o", "good.stopline", *app())
        writers = (lambda name: self.stopline("record", "--until-fail", 2, "-o", name, *app("crash"), code=139),
                   lambda name: self.stopline("check", "-o", name, *app("hang"), code=1),
                   lambda name: self.stopline("replay", "good.stopline", "--data=all", "-o", name),
                   lambda name: self.stopline("export", "--format", "stripped", "-o", name, "good.stopline"),
                   lambda name: self.script(f"save {name}", "open", "good.stopline"),
                   lambda name: self.script(f"break {line('END')}; run; wait; save {name} none", *app()))
        for stem, write in zip("abcdef", writers):
            with self.subTest(stem):
                crash = self.crash(f"{stem}.stopline")
                self.assertRegex(write(f"{stem}.stopline"), moved(f"{stem}.stopline", f"{stem}.2.stopline"))
                self.assertEqual(self.read(f"{stem}.2.stopline"), crash)
                self.assertEqual(self.names(f"{stem}.*"), [f"{stem}.2.stopline", f"{stem}.stopline"])

    def test_each_job_keeps_a_failure(self) -> None:
        self.stopline("record", "--each-job", "sh", "-c", " ".join(map(str, app("crash"))), code=139)
        crash = self.read("run.jobs/1-app.stopline")
        output = self.stopline("record", "--each-job", "sh", "-c", " ".join(map(str, app())))
        self.assertRegex(output, moved("run.jobs/1-app.stopline", "run.jobs/1-app.2.stopline"))
        self.assertEqual(self.read("run.jobs/1-app.2.stopline"), crash)

    def test_check_can_drop_its_recording(self) -> None:
        self.link_devices()
        self.assertNotIn("To debug this run", self.stopline("check", "-o", "null", *app("crash"), code=1))
        self.assertEqual((self.names("null*"), (self.folder / "null").is_symlink()), (["null"], True))

    def test_saved_runs(self) -> None:
        """A run replaces its own earlier save, and one without a failure."""
        at_end = f"break {line('END')}; run; wait; save s.stopline none"
        self.script(at_end, *app())
        self.script("run; wait; save s.stopline none; bookmark here; save s.stopline none", *app("crash"))
        self.script("save s.stopline", "open", "s.stopline")
        self.assertEqual(self.names("s.*"), ["s.stopline"])
        crash = self.read("s.stopline")
        self.assertRegex(self.script(at_end, *app()), moved("s.stopline", "s.2.stopline"))
        self.assertEqual(self.read("s.2.stopline"), crash)

    def test_rescued_failure_stays(self) -> None:
        self.environment.update(XDG_STATE_HOME=str(self.gates), XDG_CONFIG_HOME=str(self.gates))
        rescued = self.gates / "stopline/rescued"
        earlier = [rescued / f"2020010{day}-120000-1/run.stopline" for day in range(1, 5)]
        for file in earlier:
            file.parent.mkdir(parents=True)
            file.touch()
        self.script(f"run; wait; save {earlier[0]} none", *app("crash"))
        for file in earlier:
            os.utime(file.parent, (0, 0))
        with self.prompt() as prompt:
            prompt.send(f"break {line('END')}\rrun\rwait\rshell expr 4000 + 711\r")
            prompt.expect_exact("4711\r")
            prompt.kill(signal.SIGHUP)
            prompt.expect(pexpect.EOF)
        self.assertEqual([file.exists() for file in earlier], [True, False, True, True])
        with self.prompt() as prompt:
            self.assertRegex(prompt.before, rf"Older runs with failures keep {SIZE} in {rescued} until")


if __name__ == "__main__":
    unittest.main()
