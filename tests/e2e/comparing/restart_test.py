"""`diff` and `diff-origin` between a restarted run and the continuous one."""
import json
import sys
import unittest
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[1] / "checkpoints"))
from checkpoint_case import BUILD, MPI, NO_RERUN, Case, job  # noqa: E402

SOURCE = Path(__file__).resolve().parent / "programs/restarts.c"
PROGRAMS = BUILD / "tests/e2e/comparing" / MPI


def at(marker: str) -> str:
    lines = SOURCE.read_text().splitlines()
    return f"restarts.c:{next(i for i, text in enumerate(lines, 1) if f'/* {marker} */' in text)}"


def aligned(basis: str, good: int = 5) -> str:
    return f"Restart: iteration 1 of {at('RIGHT')} on rank 0 is iteration {good} of the good run ({basis})."


class Tests(Case):
    maxDiff = None

    def record(self, name: str, arguments: str, program: str = "restarts") -> None:
        self.stopline("record", "--data=all", "-o", name, *job(PROGRAMS / program, *arguments.split(), ranks=3))

    def diff(self, arguments: str, *options: str, code: int = 0) -> list[str]:
        self.record("bad", arguments)
        return self.stopline("diff", *options, "good", "bad", code=code).splitlines()

    def test_correct_restart(self) -> None:
        self.record("good", "every=4")
        self.assertEqual(self.diff("from=4"),
                         [aligned("found by equal data"), "No difference in 48 messages and 9 collectives.",
                          f"Note: not compared: calls that only the good run makes, at {at('SAVED')}."])
        restart = json.loads(self.stopline("diff", "--json", "good", "bad"))["restart"]
        self.assertEqual((restart["call"]["iteration"], restart["goodCall"]["iteration"], restart["basis"]),
                         (1, 5, "equal data"))
        self.assertIn("First difference", self.stopline("diff", "--restart", "none", "good", "bad", code=1))
        self.assertIn("(as stated)", self.stopline("diff", "--restart", f"{at('RIGHT')}:2=6", "good", "bad"))
        self.assertIn("First difference", self.stopline("diff", "--restart", f"{at('RIGHT')}=6", "good", "bad", code=1))
        for rule, text in (("5", "--restart needs auto, none, end"), ("other.c:1=2", "has no MPI call at other.c:1"),
                           (f"{at('RIGHT')}=13", "the good run has no iteration 13")):
            self.assertIn(text, self.stopline("diff", "--restart", rule, "good", "bad", code=2))

    def test_other_ends_and_checkpoints(self) -> None:
        self.record("good", "every=4")
        ends = "Note: the {} run makes further iterations, so the comparison ends where iteration {} of"
        lines = self.diff("from=4 until=9 every=3 mpiio=1")
        self.assertEqual(lines[0], aligned("found by equal data"))
        self.assertIn(f"Note: not compared: calls that only the bad run makes, at {at('SAVED')}.", lines)
        self.assertIn(ends.format("good", 6), lines[-1])
        self.assertIn(ends.format("bad", 9), self.diff("from=4 until=20")[-1])
        self.assertEqual(self.diff("from=8 until=9")[0], aligned("found by equal data", 9))

    def test_without_checkpoint_calls(self) -> None:
        """The sums before and after the loop look like those in it."""
        self.record("first", "every=4 until=4")
        self.record("good", "")
        self.assertEqual(self.diff("from=4"),
                         [aligned("found by equal data"), "No difference in 48 messages and 9 collectives."])
        self.assertEqual(self.diff("from=4 until=10")[1], "No difference in 36 messages and 6 collectives.")

    def test_no_equal_data(self) -> None:
        self.record("good", "every=4")
        self.assertEqual(self.diff("from=4 until=10 rounding=1", "--rtol", "1e-9")[0], aligned("found by similar data"))
        self.assertEqual(self.diff("from=4 forget=3", code=1)[0], aligned("if both runs end at the same step"))

    def test_unused_ghost_cells(self) -> None:
        self.record("good", "every=4 stale=1")
        lines = self.diff("from=4 stale=1 every=4")
        self.assertIn(f"but no later data does. The first is from rank 0, {at('RIGHT')}, iteration 1", lines[2])
        self.assertIn("element 1: good",
                      self.stopline("diff", "--restart", f"{at('RIGHT')}:1=5", "good", "bad", code=1))

    def test_shorter_run_is_no_restart(self) -> None:
        self.record("good", "")
        self.assertRegex(self.diff("until=8", code=1)[0], "^First difference: ")

    def forgotten(self, program: str, number: int) -> str:
        self.record("good", "every=4", program)
        return self.script("run; wait exited; diff; diff-origin; operand auto", *NO_RERUN, "--reference", "good",
                           *job(PROGRAMS / program, "from=4", f"forget={number}", ranks=3))

    def test_forgotten_number(self) -> None:
        output = self.forgotten("restarts", 1)
        self.assertIn(aligned("found by equal data"), output)
        self.assertIn(f"First difference: rank 0, {at('SUM')}, iteration 2: MPI_Allreduce", output)
        self.assertIn("in the good run this is iteration 6", output)
        self.assertRegex(output, rf"{at('DAMPING')}  0.5  assigned to now.damping")
        self.assertIn("verdict: in main, the restart has not restored now.damping;", output)

    def test_forgotten_array_in_optimised_code(self) -> None:
        self.assertRegex(self.forgotten("restarts_O2", 2), r"0.125  assigned to now.v\[\d\]")


if __name__ == "__main__":
    unittest.main()
