"""The jobs with which `explain` tests an input leave the user's files alone, or are refused."""
import shutil
import unittest

from explain_case import REFERENCE, ExplainCase, job

FILES = ("appended", "replaced", "linked", "moved", "removed", "shortened", "mapped", "by_shell", "shared")
ABORT = "MPI_Abort(MPI_COMM_WORLD, 1);"


class Tests(ExplainCase):
    def furnish(self, level):
        shutil.rmtree(self.folder / "made", ignore_errors=True)
        for name in FILES:
            (self.folder / name).write_text("old\n")
        (self.folder / "housekeeping.in").write_text(f"level {level}\n")

    def files(self):
        return {one: one.is_dir() or (one.read_bytes(), one.stat().st_mtime_ns, one.stat().st_ino)
                for one in self.folder.rglob("*")}

    def prepare(self, *edits):
        self.program = self.build("inputs/housekeeping.c", *edits)
        (self.folder / "link").symlink_to("linked")
        self.furnish(1)
        self.record(self.program)
        self.assertEqual((self.folder / "by_shell").read_text(), "old\nnew\n")
        self.furnish(9)

    def compare(self, *options):
        self.explain("--budget", 400, *REFERENCE, *options, *job(self.program))
        self.assertIn("housekeeping.in:1: level 9 (good run: level 1)", str(self.reply["facts"]), self.reply)

    def expect_refusal(self, reason, *options):
        self.compare(*options)
        self.assertIn(reason, str(self.reply["notes"]), self.reply)
        self.assertNotIn("private copies", str(self.reply["verdicts"]))

    def test_files_stay(self):
        self.prepare()
        before = self.files()
        self.compare()
        self.assertIn("private copies", self.expect_traced("level 9")["evidence"])
        self.assertEqual(self.files(), before)

    def test_unprotected_file(self):
        self.prepare(("// START", 'fclose(fopen("/dev/full", "w"));'))
        self.expect_refusal("does not protect all of the job's files")

    def test_saved_run(self):
        self.prepare()
        self.script("run; wait; save run.stopline", *job(self.program))
        self.explain(*REFERENCE, "run.stopline")
        self.assertIn("these ranks have no launcher", str(self.reply["notes"]), self.reply)

    def test_other_hosts(self):
        """Only Stopline reads this variable, so the ranks stay on this host."""
        self.prepare()
        self.environment["PALS_HOSTLIST"] = "node.invalid"
        self.expect_refusal("an allocation or other hosts", "--listen", "127.0.0.1")

    def test_killed_rank(self):
        """A killed job cannot search the good run's log, so that run keeps its input."""
        self.program = self.build("inputs/housekeeping.c", (ABORT, "raise(SIGKILL);"),
                                  ("MPI_File shared;", "return MPI_Finalize(); MPI_File shared;"))
        self.furnish(1)
        self.script("run; wait exited; keep-good good.stopline", *job(self.program))
        self.furnish(9)
        self.expect_refusal("may lack the memory")

    def test_untested_change_blames_no_read(self):
        self.prepare((ABORT, ""), ('put("housekeeping.in", "a");', ""),
                     ("MPI_Finalize();", 'MPI_Bcast(&level, 1, MPI_INT, 0, MPI_COMM_WORLD);\n'
                                         'printf("depth %g\\n", level / 7.); MPI_Finalize();'))
        self.expect_refusal("forbids a second job", "--no-second-jobs")
        self.expect_traced("level 9")
        self.assertEqual(len(self.reply["verdicts"]), 1, self.reply)


if __name__ == "__main__":
    unittest.main()
