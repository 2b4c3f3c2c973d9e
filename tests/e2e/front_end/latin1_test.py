"""A command line that is not UTF-8 is refused. The job's own files and variables can have any bytes."""
import os
import re
import shutil
import subprocess
import unittest

from front_end_case import PATIENCE, SOURCES, FrontEndCase

NAME = os.fsdecode(b"M\xfcller")
# Latin-1, UTF-8, a cut character, and an encoded surrogate.
WORD = os.fsdecode(b"M\xfc \xc3\xbc \xe2\x82 \xed\xb3\xbc")
TEXT = "Müller 東京"
STOP = "break bytes.c:35"
SAME = "expect print runs = 0; expect print first = 195"


class Tests(FrontEndCase):
    def setUp(self):
        super().setUp()
        self.marked = self.folder
        self.folder = self.folder.resolve() / "Müller"
        self.folder.mkdir()
        temporary = self.gates / "tmpMüller"
        temporary.mkdir()
        self.environment.update(INHERITED=WORD, TMPDIR=str(temporary), LC_ALL="C")
        shutil.copy(SOURCES / "bytes.c", self.folder)
        subprocess.run([shutil.which("mpicc.openmpi") or "mpicc", "-g", "bytes.c", "-o", "appMüller"], cwd=self.folder,
                       check=True, timeout=PATIENCE)
        self.counter = self.folder / NAME / f"{NAME}.dat"
        self.counter.parent.mkdir()
        self.counter.write_bytes(b"0" + b" " * (9 << 20))  # large enough for RECORDING.files
        self.environment.update(COUNTER=str(self.counter))
        self.job = ("--env", f"GIVEN={TEXT}", "-n", 1, "./appMüller", "COUNTER", TEXT)

    def tearDown(self):
        self.folder = self.marked
        super().tearDown()

    def expect_inputs(self, output):
        wanted = {"word": TEXT, "directory": self.folder, "INHERITED": WORD, "GIVEN": TEXT,
                  "TMPDIR": self.environment["TMPDIR"]}
        self.assertEqual(dict(re.findall(r"(\w+)=([0-9a-f]*)$", output, re.M)),
                         {name: os.fsencode(text).hex() for name, text in wanted.items()})
        self.assertEqual(self.counter.read_bytes().strip(), b"1")

    def test_record_and_replay(self):
        recording = "Müller.stopline"
        out, err = self.call("record", "--data=all", "-o", recording, *self.job)
        self.expect_inputs(out)
        self.assertEqual(err, f"stopline: {recording}.files keeps the earlier contents of 1 file that the job has "
                              "replaced (9.0 MiB). Only running the job again from the recording needs that folder.\n")
        self.assertEqual(sorted(os.listdir(self.folder)),
                         sorted(["bytes.c", "appMüller", NAME, recording, f"{recording}.files"]))
        self.replay(recording)

    def test_small_original(self):
        """The recording itself holds the earlier contents."""
        self.counter.write_bytes(b"0")
        out, err = self.call("record", "--data=all", "-o", "run.stopline", *self.job)
        self.expect_inputs(out)
        self.assertEqual(err, "")
        self.replay("run.stopline")

    def replay(self, recording):
        self.environment.update(GIVEN=TEXT, LC_ALL="C.UTF-8")
        out, err = self.batch(f"{STOP}; replay; wait; {SAME}; expect list contains line 35; output", "open", recording)
        self.expect_inputs(out)
        self.assertNotIn("warning", err)
        self.expect_inputs(self.call("replay", "--rank", 0, recording)[0])

    def debug(self, mode):
        out, err = self.batch(f"{STOP}; run; wait; {SAME}; expect list contains line 35; "
                              f"point 0 3 before; stopline past; go; {SAME}; "
                              "continue; wait; continue; wait exited; output", "--rewind", mode, *self.job)
        self.expect_inputs(out)
        self.assertNotIn("warning", err)

    def test_re_execution(self):
        self.debug("rerun")

    def test_checkpoints(self):
        self.debug("checkpoint")

    def test_check(self):
        out, err = self.call("check", "-o", "Müller", "--html", "Müller.html", *self.job, "fail", code=1)
        self.expect_inputs(out)
        self.assertEqual(err.splitlines()[-1].split("stopline open ")[1], "Müller")
        self.assertIn("</html>", (self.folder / "Müller.html").read_text("utf-8"))
        self.call("export", "--format", "stripped", "-o", "Müller.public", "Müller")
        self.assertRegex(self.call("info", "Müller.public")[0], r"whole +yes")

    def expect_refusal(self, subject, *arguments):
        out, err = self.call(*arguments, code=2)
        self.assertEqual(out, "")
        self.assertRegex(err, rf"\Astopline: {subject} '.*M\\xfcller' is not UTF-8, so Stopline cannot pass it on. "
                              r"Use a name in UTF-8.\n\Z")
        self.assertEqual(self.counter.read_bytes().strip(), b"0")

    def test_refusal(self):
        self.expect_refusal("the argument", "record", *self.job, NAME)
        self.expect_refusal("the argument", "check", "-o", NAME, *self.job)
        self.environment.update(TMPDIR=str(self.counter.parent))
        self.expect_refusal("TMPDIR", "record", *self.job)
        self.folder = self.counter.parent
        self.expect_refusal("the working directory", "record", *self.job)


if __name__ == "__main__":
    unittest.main()
