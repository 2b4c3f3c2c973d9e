"""Arguments, paths and variables that are not UTF-8."""
import os
import re
import shutil
import subprocess
import unittest

from front_end_case import PATIENCE, SOURCES, FrontEndCase

NAME = os.fsdecode(b"M\xfcller")
# Latin-1, UTF-8, a cut character, an encoded surrogate, and the character that stands for 0xfc inside Stopline.
WORD = os.fsdecode(b"M\xfc \xc3\xbc \xe2\x82 \xed\xb3\xbc \xf4\x8f\xbb\xbc")
STOP = "break bytes.c:35"
SAME = "expect print runs = 0; expect print first = 252"


class Tests(FrontEndCase):
    def setUp(self):
        super().setUp()
        self.marked = self.folder
        self.folder = self.folder.resolve() / NAME
        self.folder.mkdir()
        temporary = self.gates / f"tmp{NAME}"
        temporary.mkdir()
        self.environment.update(INHERITED=WORD, TMPDIR=str(temporary), LC_ALL="C")
        shutil.copy(SOURCES / "bytes.c", self.folder)
        subprocess.run([shutil.which("mpicc.openmpi") or "mpicc", "-g", "bytes.c", "-o", f"app{NAME}"], cwd=self.folder,
                       check=True, timeout=PATIENCE)
        self.counter = self.folder / f"{NAME}.dat"
        self.counter.write_bytes(b"0" + b" " * (9 << 20))  # large enough for RECORDING.files
        self.job = ("--env", f"GIVEN={WORD}", "-n", 1, f"./app{NAME}", self.counter.name, WORD)

    def tearDown(self):
        self.folder = self.marked
        super().tearDown()

    def expect_inputs(self, output):
        wanted = {"word": WORD, "directory": self.folder, "INHERITED": WORD, "GIVEN": WORD,
                  "TMPDIR": self.environment["TMPDIR"]}
        self.assertEqual(dict(re.findall(r"(\w+)=([0-9a-f]*)$", output, re.M)),
                         {name: os.fsencode(text).hex() for name, text in wanted.items()})
        self.assertEqual(self.counter.read_bytes().strip(), b"1")

    def test_record_and_replay(self):
        recording = f"{NAME}.stopline"
        out, err = self.call("record", "--data=all", "-o", recording, *self.job)
        self.expect_inputs(out)
        self.assertEqual(err, f"stopline: {recording}.files keeps the earlier contents of 1 file that the job has "
                              "replaced (9.0 MiB). Only running the job again from the recording needs that folder.\n")
        self.assertEqual(sorted(os.listdir(self.folder)),
                         sorted(["bytes.c", f"app{NAME}", self.counter.name, recording, f"{recording}.files"]))
        self.environment.update(GIVEN=WORD, LC_ALL="C.UTF-8")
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
        out, err = self.call("check", "-o", NAME, "--html", f"{NAME}.html", *self.job, "fail", code=1)
        self.expect_inputs(out)
        self.assertEqual(err.splitlines()[-1].split("stopline open ")[1], NAME)
        self.assertIn("</html>", (self.folder / f"{NAME}.html").read_text("utf-8"))
        self.call("export", "--format", "stripped", "-o", f"{NAME}.public", NAME)
        self.assertRegex(self.call("info", f"{NAME}.public")[0], r"whole +yes")


if __name__ == "__main__":
    unittest.main()
