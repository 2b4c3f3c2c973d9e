"""Reports and exports never cost an earlier file."""
import contextlib
import json
import subprocess
import unittest

from relax_case import RelaxCase, job, line

# The beginnings by which Stopline recognises its earlier files.
EARLIER = {"report.html": b"<!DOCTYPE html>\n</style>\n<title>Stopline", "report.txt": b"no findings\n",
           "chrome": b'{"displayTimeUnit":"ns","otherData":{"command":', "stripped": b"STLEC\r\x1a\n"}


class Tests(RelaxCase):
    def fill_disk(self) -> None:
        disk = self.folder / "disk"
        disk.mkdir()
        if subprocess.run(["mount", "-t", "tmpfs", "-o", "size=64k", "tmpfs", disk]).returncode != 0:
            self.skipTest("mounting is not allowed here")
        self.addCleanup(subprocess.run, ["umount", disk])
        for name, contents in EARLIER.items():
            (disk / name).write_bytes(contents)
        with contextlib.suppress(OSError):
            (disk / "filler").write_bytes(bytes(1 << 20))

    def expect_refusal(self, output: str, count: int = 1) -> None:
        self.assertEqual(output.count("No space left on device"), count, output)
        files = (path for path in (self.folder / "disk").iterdir() if path.name != "filler")
        self.assertEqual({path.name: path.read_bytes() for path in files}, EARLIER)

    def test_explain_on_a_full_disk(self) -> None:
        self.fill_disk()
        self.expect_refusal(self.stopline("explain", "--html", "disk/report.html", *job("./relax", ranks=1), code=2))

    def test_others_on_a_full_disk(self) -> None:
        self.fill_disk()
        short = job("./relax", "well", 1, ranks=1)
        reports = ("--html", "disk/report.html", "--sarif", "disk/new")
        self.expect_refusal(self.stopline("check", *reports, *short, code=2), 2)
        self.expect_refusal(self.script(f"break {line('END')}; run; wait; -export findings disk/report.txt", *short))
        self.stopline("record", *short)
        for form in ("chrome", "stripped"):
            self.expect_refusal(self.stopline("export", "--format", form, "-o", f"disk/{form}", "run.stopline", code=1))
        self.stopline("export", "--format", "otf2", "-o", "disk/new", "run.stopline", code=1)
        self.expect_refusal("", 0)

    def test_sources_stay(self) -> None:
        (self.folder / "link").symlink_to("relax.c")
        (self.folder / "solver.F90").write_text("end\n")
        before = {name: (self.folder / name).read_bytes() for name in ("relax.c", "link", "solver.F90", "relax")}
        self.stopline("record", *job("./relax", ranks=1))
        for name, contents in before.items():
            for output in (self.script(f"export findings {name}", "open", "run.stopline", code=1),
                           self.stopline("export", "--format", "chrome", "-o", name, "run.stopline", code=1),
                           self.stopline("export", "--format", "stripped", "-o", name, "run.stopline", code=1),
                           self.stopline("explain", "--html", name, "run.stopline", code=2)):
                self.assertIn(f"it is a {'program' if name == 'relax' else 'source file'}, which", output)
            self.assertEqual((self.folder / name).read_bytes(), contents)
        (self.folder / "old.json").write_bytes(EARLIER["chrome"])
        self.stopline("export", "--format", "chrome", "-o", "old.json", "run.stopline")
        piped = self.stopline("export", "--format", "chrome", "-o", "/proc/self/fd/1", "run.stopline")
        self.assertEqual(json.loads(piped), json.loads((self.folder / "old.json").read_text()))


if __name__ == "__main__":
    unittest.main()
