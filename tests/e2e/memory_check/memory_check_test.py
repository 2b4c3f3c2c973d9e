"""The ways to the search for memory errors: `check --memory`, its offer, and the verbs."""
import json
import unittest

from memory_support import COVERED, OFFER, MemoryCase, skipped

DAMAGE = ["store: error: Rank 1 writes outside `row` (24 bytes): at offset 24, directly after its end. [heap-overrun]",
          "short: note: rank 1: allocation of 24 bytes"]
CRASH = "load: error: Rank 1 was killed by SIGSEGV (Segmentation fault) in at. [crash]"


class Tests(MemoryCase):
    def test_crash_and_reports(self):
        found = self.search("c_errors.c", "crash", options=("--sarif", "out.sarif", "--html", "out.html"))
        self.assertEqual(found, DAMAGE + [CRASH, skipped(1)])
        self.assertIn(f"stopline: {COVERED} (but its checks of rank 1 are incomplete, as noted).\n"
                      "stopline: 2 errors, 1 note. To debug it, run the job in Stopline and use `check-memory`.",
                      self.text)
        results = json.loads((self.folder / "out.sarif").read_text())["runs"][0]["results"]
        self.assertEqual([one["ruleId"] for one in results], ["heap-overrun", "crash", "incomplete"])
        places = results[0]["locations"] + results[0]["relatedLocations"]
        self.assertEqual([self.marks[one["physicalLocation"]["region"]["startLine"]] for one in places],
                         ["store", "short"])
        self.assertIn("directly after its end", (self.folder / "out.html").read_text())

    def test_debugger_offers_and_goes_there(self):
        text = self.script("run; findings wait; check-memory; goto-finding 1; expect print i rank 1 = 3",
                           "-n", 2, self.built("c_errors.c"), "crash")
        before, _, after = text.partition("> check-memory\n")
        self.assertEqual(self.marked(before), [CRASH])
        self.assertIn(OFFER, before)
        self.assertEqual(self.marked(after), DAMAGE + [CRASH, skipped(1)])
        self.assertNotIn(OFFER, after)
        self.assertIn("[1] is just before the write of 8 bytes at store\n", self.with_marks(after))

    def test_correct_program(self):
        self.assertEqual(self.search("lawful.c", level="O3", stdin="4 6\n", code=0), [])
        self.assertEqual(self.text.splitlines(), [
            "mass 90 letters 2416",
            "stopline: not checked: each subscript by itself, indices between a container's size and capacity, "
            "pointers to dead locals, and some overruns of static, stack and member arrays "
            "(see `stopline check --memory --debug-build FILE`).", f"stopline: {COVERED}.", "stopline: no findings."])

    def test_wrong_options(self):
        for options, error in ((("--memory", "--deep"), "--deep needs a recording file"),
                               (("--memory", "-o", "x"), "--output needs a recording file"),
                               (("--log-size", "1G"), "--log-size needs --memory."),
                               (("--memory", "--log-size", "1"), "--log-size needs a size of at least 1M")):
            self.assertIn(error, self.call(self.stopline, "check", *options, "-n", 2, "true", code=2))


if __name__ == "__main__":
    unittest.main()
