"""The verbs `save`, `bookmark` and `export`."""
import json
import shutil
import unittest

from relax_case import MEANWHILE, RelaxCase, job, line

OPEN = ("open", "saved.stopline")
TO_STEP_12 = f"break {line('UPDATE')} if step == 12 && i == 5; run; wait; delete all"
TO_STEP_35 = f"break {line('REDUCE')} if step == 35; continue; wait; delete all"


def at_update(step: int, i: int, rank: int = 1) -> str:
    return (f"expect where {rank} {line('UPDATE')}; expect print step rank {rank} = {step}; "
            f"expect print i rank {rank} = {i}")


class Tests(RelaxCase):
    def test_bookmark_after_a_rebuild(self) -> None:
        output = self.script(f"{TO_STEP_12}; show 1; bookmark early u[5] is <b>next</b> # not a comment; {TO_STEP_35}; "
                             "save saved.stopline; continue; wait exited; output", *job("./relax"))
        self.assertRegex(output, r"Saved saved.stopline \([\d.]+ MiB\), with images of ranks 0,1.")
        self.assertIn("step 39 total 2", output)
        self.assertEqual((self.folder / "saved.stopline").stat().st_mode & 0o777, 0o600)
        self.rebuild()
        output = self.script(f"{at_update(12, 5)}; {at_update(12, 5, 0)}; bookmarks; list; output", *OPEN)
        self.assertIn(f"early  [1] event 26  {line('UPDATE')}  u[5] is <b>next</b> # not a comment\n", output)
        self.assertRegex(output, r"> +\d+ +u\[i\] \+= weight\(step\);")
        self.assertIn("step 29 total 2", output)
        self.assertNotIn("step 39", output)

    def test_present_and_further_bookmarks(self) -> None:
        self.script(f"{TO_STEP_12}; bookmark first; {TO_STEP_35}; bookmark gone; bookmark last; delete-bookmark gone; "
                    f"goto-bookmark first; {at_update(12, 5)}; save saved.stopline", *job("./relax"))
        output = self.script(f"expect where 1 {line('REDUCE')}; expect print step rank 1 = 35; goto-bookmark first; "
                             f"{at_update(12, 5)}; present; expect print step rank 0 = 35; -goto-bookmark gone", *OPEN)
        self.assertIn("there is no bookmark gone", output)
        info = self.stopline("info", "saved.stopline")
        self.assertIn(f"Bookmarks\n  first  {line('UPDATE')}\n  last  {line('REDUCE')}\n", info)
        self.assertNotIn("Findings", info)

    def test_place_of_a_search(self) -> None:
        """A run that is saved in its past opens there."""
        self.script(f"break {line('REDUCE')} if step == 35; run; wait; delete all; show 1; origin u[3] rank 1; "
                    f"{at_update(35, 3)}; save saved.stopline", *job("./relax"))
        self.assertIn("saved  [1] event 72", self.script(f"{at_update(35, 3)}; bookmarks", *OPEN))

    def test_place_of_a_search_on_the_heap(self) -> None:
        self.compile("heap_fill")
        found = (f"expect where 1 {line('FILL', 'heap_fill.c')}; expect print step rank 1 = 3; "
                 "expect print cell rank 1 = 5")
        self.script(f"break {line('END', 'heap_fill.c')}; run; wait; delete all; show 1; origin field[5] rank 1; "
                    f"{found}; bookmark fifth; save saved.stopline; save calls.stopline none", *job("./heap_fill"))
        self.assertNotIn("warning", self.script(f"{found}; focus 1; reverse-next; reverse-next; "
                                                "expect print cell rank 1 = 4", *OPEN))
        self.assertIn("The bookmark fifth may lead to an earlier visit of its line on rank 1.",
                      self.script("goto-bookmark fifth", "open", "calls.stopline"))

    def test_rewritten_files(self) -> None:
        """The job rewrites two inputs before it is saved, and one afterwards."""
        self.compile("rewrite")
        for name, text in (("early", "1\n"), ("large", "10\n" + " " * (9 << 20)), ("late", "100\n")):
            (self.folder / f"{name}.dat").write_text(text)
        to_late = f"break {line('LATE', 'rewrite.c')}"
        output = self.script(f"{to_late}; run; wait; save saved.stopline none; save saved.stopline none; continue; "
                             "wait exited", *job("./rewrite", ranks=1))
        self.assertIn("The original contents of large files are in saved.stopline.files.", output)
        self.assertEqual(len(list((self.folder / "saved.stopline.files").iterdir())), 1)
        replay = f"{to_late}; replay; wait; expect print sum rank 0 = 111"
        self.script(f"save copy.stopline; {replay}; save saved.stopline none; replay; wait; "
                    "expect print sum rank 0 = 111", *OPEN)
        self.assertNotIn("warning", self.script(replay, *OPEN))
        shutil.rmtree(self.folder / "saved.stopline.files")
        self.assertNotIn("warning", self.script(f"{replay}; continue; wait exited", "open", "copy.stopline"))
        self.assertIn("large.dat is not protected", self.script(f"{to_late}; replay; wait", *OPEN))
        self.assertEqual([(self.folder / f"{name}.dat").read_text().strip() for name in ("early", "large", "late")],
                         ["2", "20", "222"])

    def test_exports_are_not_files_of_the_job(self) -> None:
        output = self.script(f"{TO_STEP_12}; origin u[3] rank 1; export chain chain.html; present; "
                             f"export findings found.txt; {TO_STEP_35}; undo", *job("./relax"))
        self.assertNotIn("not protected", output)

    def test_rebuilt_before_saving(self) -> None:
        output = self.script(f"{TO_STEP_12}; {MEANWHILE}; save saved.stopline", *job("./relax"), meanwhile=self.rebuild)
        self.assertNotIn("has no copy", output)
        self.script(f"{at_update(12, 5)}; focus 1; break weight; reverse-continue; finish", *OPEN)

    def test_crash_and_exit(self) -> None:
        self.script("run; wait; save saved.stopline", *job("./relax", "crash"))
        self.script(f"expect where 1 {line('CRASH')}", *OPEN)
        self.script("run; wait exited; save saved.stopline", *job("./relax"))
        self.script(f"focus 0; break {line('PRINT')}; reverse-continue; expect print step rank 0 = 39", *OPEN)
        self.assertIn("exited with code 0", self.stopline("info", "saved.stopline"))

    def test_long_trace(self) -> None:
        """The debugger has dropped its copy of the early blocks."""
        self.script(f"break {line('END')}; run; wait within 300; save saved.stopline none",
                    *job("./relax", "well", 200_000, ranks=1))
        info = self.stopline("info", "saved.stopline")
        self.assertRegex(info, r"\n  0 +400002 events")
        self.assertNotIn("missing", info)

    def test_without_images(self) -> None:
        output = self.script(f"{TO_STEP_12}; bookmark early; {TO_STEP_35}; save saved.stopline", "--rewind", "rerun",
                             *job("./relax"))
        self.assertIn(", without images.", output)
        self.script(f"goto-bookmark early; {at_update(12, 5)}", *OPEN)

    def test_notes_on_a_flight_recording(self) -> None:
        self.stopline("record", "--last", "5s", *job("./relax", "crash"), code=None)
        self.script(f"focus 1; break {line('UPDATE')} if i == 2; reverse-continue; delete all; bookmark cause see u; "
                    "save saved.stopline", "open", "run.stopline")
        (self.folder / "run.stopline").unlink()
        self.rebuild()
        self.script(f"{at_update(30, 2)}; present; expect where 1 {line('CRASH')}", *OPEN)

    def test_bookmarks_of_another_user(self) -> None:
        self.script(f"{TO_STEP_12}; bookmark early; save saved.stopline", *job("./relax"))
        self.environment["XDG_CONFIG_HOME"] = str(self.gates / "other")
        self.assertIn("The saved ranks are not restored yet", self.script("save copy.stopline", *OPEN))
        output = self.script(f"goto-bookmark early; {at_update(12, 5)}", "open", "copy.stopline", "--yes")
        self.assertIn("The saved ranks are not restored yet", output)

    def test_refusals(self) -> None:
        source = (self.folder / "relax.c").read_text()
        output = self.script(f"-save saved.stopline; -bookmark early; {TO_STEP_12}; -save relax.c; -save no/such; "
                             "-export chain chain.txt", *job("./relax"))
        for text in ("there is no run yet", "there is no job whose place could be kept",
                     "relax.c is not saved: it is a source file, which", "no/such is not saved: ",
                     "there is no chain"):
            self.assertIn(text, output)
        self.assertEqual((self.folder / "relax.c").read_text(), source)
        self.assertEqual(list(self.folder.glob("*.part")) + list(self.folder.glob("*.stopline")), [])

    def test_export(self) -> None:
        self.script("run; findings wait; export findings found.txt; export findings found.sarif; "
                    "export findings found.html; pause; show 1; origin u[3] rank 1; export chain chain.txt; "
                    "export chain chain.html", *job("./relax", "hang"))
        self.assertRegex((self.folder / "found.txt").read_text(), r"(?s)^relax.c:\d+: error: Deadlock.*\n1 error\n$")
        results = json.loads((self.folder / "found.sarif").read_text())["runs"][0]["results"]
        self.assertEqual([result["ruleId"] for result in results], ["deadlock"])
        self.assertIn("MPI_Recv(u, 1, MPI_DOUBLE", (self.folder / "found.html").read_text())
        self.assertIn(f"2. [1] {line('UPDATE')}  233.5  ", (self.folder / "chain.txt").read_text())
        self.assertIn("i &lt; 8", (self.folder / "chain.html").read_text())


if __name__ == "__main__":
    unittest.main()
