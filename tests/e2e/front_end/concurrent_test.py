"""Runs that record in one directory at the same time, as the tasks of a job array do."""
import os
import re
import unittest

from front_end_case import PROGRAMS, FrontEndCase

LARGE = 9 << 20  # an original of this size goes to RECORDING.files
KEPT = ("{}.files keeps the earlier contents of 1 file that the job has replaced (9 MiB). "
        "Only running the job again from the recording needs that folder.")


class Tests(FrontEndCase):
    def begin(self, name, *command, code=0, file=None):
        """Returns when the rank runs."""
        if file:
            (self.folder / file).write_bytes(name.encode() * LARGE)
        process = self.start(*command, "-n", 1, PROGRAMS / "gated", self.gates, name, code, *filter(None, [file]))
        self.wait_until((self.gates / f"{name}.up").exists)
        return process

    def end(self, name, process, code=0):
        """Returns Stopline's own lines."""
        (self.gates / f"{name}.go").touch()
        return re.findall(r"^stopline: (.*)", self.finish(process, code)[1], re.M)

    def expect_recordings(self, runs, others=()):
        self.assertEqual(sorted(os.listdir(self.folder)), sorted([*runs, *others]))
        for file, name in runs.items():
            self.assertRegex(self.call("info", file)[0], rf"(?ms)^command [^\n]* {name} \d.*^whole +yes$")

    def test_records(self):
        a = self.begin("A", "record", file="a.dat")
        b = self.begin("B", "record", code=3, file="b.dat")
        self.assertEqual(self.end("A", a),
                         [KEPT.format("run.stopline"),
                          "This run is recorded in run.stopline. Runs at the same time got numbered names."])
        c = self.begin("C", "record")  # the next task of the array: B still runs
        self.assertEqual(self.end("B", b, 3),
                         ["Another run is using the name run.stopline, so this one is recorded in run.2.stopline.",
                          KEPT.format("run.2.stopline")])
        self.end("C", c)
        runs = {"run.stopline": "A", "run.2.stopline": "B", "run.3.stopline": "C"}
        self.expect_recordings(runs, ["a.dat", "b.dat", "run.stopline.files", "run.2.stopline.files"])
        for folder, name in (("run.stopline.files", b"A"), ("run.2.stopline.files", b"B")):
            self.assertEqual([file.read_bytes() == name * LARGE for file in (self.folder / folder).iterdir()], [True])
        self.assertEqual(self.end("D", self.begin("D", "record")), [])
        self.expect_recordings(runs | {"run.stopline": "D"}, ["a.dat", "b.dat", "run.2.stopline.files"])

    def test_checks(self):
        a = self.begin("A", "check", code=3)
        b = self.begin("B", "check", code=4)
        self.assertRegex(self.end("B", b, 1)[-1], r"stopline open check\.2\.stopline$")
        self.assertRegex(self.end("A", a, 1)[-1], r"stopline open check\.stopline$")
        self.expect_recordings({"check.stopline": "A", "check.2.stopline": "B"})

    def test_until_fail(self):
        a = self.begin("A", "record", "-o", "out", "--until-fail", 2, code=3)
        b = self.begin("B", "record", "-o", "out", "--until-fail", 2, code=4)
        self.assertIn("stopline open out shows it", self.end("A", a, 3)[-1])
        self.assertIn("stopline open out.2 shows it", self.end("B", b, 4)[-1])
        self.expect_recordings({"out": "A", "out.2": "B"})

    def test_abandoned_name(self):
        killed = self.begin("A", "record")
        killed.kill()
        self.end("A", killed, -9)
        said, = self.end("B", self.begin("B", "record"))
        self.assertRegex(said, r"^The earlier run\.stopline\.part .* is now run\.2\.stopline\.part\.")
        self.expect_recordings({"run.stopline": "B"}, ["run.2.stopline.part"])

    def test_other_host(self):
        """Its lock does not show here, as on NFS with nolock or on Lustre with localflock."""
        lock = self.folder / ".run.stopline.lock"
        lock.write_text("node17 0\n")
        just_begun = b"STLEC\r\x1a\n"
        (self.folder / "run.stopline.part").write_bytes(just_begun)
        self.end("A", self.begin("A", "record"))
        self.expect_recordings({"run.2.stopline": "A"}, [lock.name, "run.stopline.part"])
        self.assertEqual((self.folder / "run.stopline.part").read_bytes(), just_begun)
        os.utime(lock, (0, 0))
        self.end("B", self.begin("B", "record"))
        self.expect_recordings({"run.2.stopline": "A", "run.stopline": "B"})

    def test_start_together(self):
        names = "ABCDEF"
        processes = [self.start("record", "-n", 1, PROGRAMS / "gated", self.gates, name, 0) for name in names]
        self.wait_until(lambda: len(list(self.gates.glob("*.up"))) == len(names))
        said = [self.end(name, process) for name, process in zip(names, processes)]
        files = [re.search(r"recorded in (\S+stopline)", lines[0])[1] for lines in said]
        self.expect_recordings(dict(zip(files, names)))
        self.assertEqual(len(os.listdir(self.folder)), len(names))


if __name__ == "__main__":
    unittest.main()
