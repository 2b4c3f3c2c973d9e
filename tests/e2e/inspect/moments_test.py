"""All ranks at the same moment, the whole array, and work between the tries of a poll."""
import json
import unittest
from typing import Any

from inspect_support import PROGRAMS, InspectCase, placed

PLATE = ("--rewind", "auto", "-n", 4, PROGRAMS / "plate")


class Tests(InspectCase):
    def replies(self, verbs: str, *job: object) -> list[dict[str, Any]]:
        """Of the verbs that are marked with a star. The others must succeed."""
        lines = [line.strip() for line in placed(verbs).replace("\n", ";").split(";") if line.strip()]
        output = self.call(self.stopline, "--batch", "-", "--json", "--wait", 60, *job, seconds=240,
                           stdin="".join(line.replace("*", "-", line[0] == "*") + "\n" for line in lines))
        replies = [json.loads(line) for line in output.splitlines() if line.startswith("{")]
        return [reply for line, reply in zip(lines, replies) if line[0] == "*"]

    def values(self, reply: dict[str, Any]) -> list[tuple[list[int], str]]:
        return [(answer["ranks"], answer["value"]) for answer in reply["data"]["answers"]]

    def test_whole_array_and_align(self) -> None:
        end, wrong, assigns, third, apart, moved, level, again = self.replies("""
            break @FINISH; run; wait; *whole-array heat ghost 1; *whole-array heat grid 3x1
            *whole-array heat offset rank = 0, 0
            goto-iteration 3; up; *whole-array heat offset 4 * place[0] + 10, 6 * place[1] ghost 1
            point 0 call 9 before; stopline past; go; up; *across step; *align; *across step; *align""", *PLATE)
        self.assertEqual(end["text"], [
            "double [0:8][0:12], grid 2x2 of communicator 2: 96 values, min 6000 at [0][0], max 6151 at [7][11], "
            "mean 6075.15789, 1 NaN or infinite (first at [5][8] on rank 3)",
            "[0] [0:4][0:6]", "[1] [0:4][6:12]", "[2] [4:8][0:6]", "[3] [4:8][6:12]"])
        self.assertEqual(wrong["error"]["message"], "The grid must have 4 ranks, as in 4x1.")
        self.assertEqual(assigns["error"]["message"], "The offset rank = 0 would change the program.")
        self.assertEqual(third["text"][0], "double [10:18][0:12], placed by offsets: 96 values, "
                                           "min 2000 at [10][0], max 2151 at [17][11], mean 2075.5")
        self.assertEqual(self.values(apart), [([0, 2], "4"), ([1, 3], "3")])
        self.assertEqual(apart["data"]["iterationNote"], "ranks 1,3 are in an earlier iteration than rank 0")
        self.assertEqual(moved["data"]["moved"], [1, 2, 3])
        self.assertEqual(self.values(level), [([0, 1, 2, 3], "4")])
        self.assertNotIn("iterationNote", level["data"])
        self.assertEqual(again["text"], ["no rank has a place nearer to rank 0"])

    def test_align_keeps_the_shown_rank_at_a_past_value(self) -> None:
        apart, level, cell, undone, nearest = self.replies("""
            break @FINISH; run; wait; show 1; values cell at @FILL rank 1; goto-visit 30 rank 1
            *across step; align; *across step; *print cell rank 1; undo; *across step
            point 2 call 7 before; go nearest; *across step""", *PLATE)
        self.assertEqual(apart["data"]["iterationNote"], "ranks 0,2,3 are in a later iteration than rank 1")
        self.assertEqual(level["data"]["answers"][-1]["value"], "2")
        self.assertNotIn("iterationNote", level["data"])
        self.assertEqual(cell["text"], ["[1] cell = 11"])
        for reply in (undone, apart):  # The verification ends in the background, at any time.
            self.assertIn(reply["data"].pop("trust")["state"], ("unchecked", "verified"))
        self.assertEqual(undone["data"], apart["data"])
        self.assertEqual(self.values(nearest), [([0, 1, 2, 3], "3")])

    def test_failed_test_is_no_time_in_mpi(self) -> None:
        ranks, profile, compared = self.replies(
            "break @WORK; run; wait stopped 0; *ranks; delete 1; continue; wait exited; *profile;"
            "replay; wait exited; *compared",
            "-n", 2, PROGRAMS / "overlap")
        self.assertEqual(ranks["text"][0],
                         placed("[0] stopped at breakpoint  after 5 MPI_Test (nothing yet)  @WORK main"))
        self.assertTrue(ranks["data"]["ranks"][0]["betweenTries"])
        tests = [site for site in profile["data"]["sites"] if site["longestCall"]["function"] == "MPI_Test"]
        self.assertEqual([site["calls"] for site in tests], [1, 1])
        self.assertLess(max(site["totalNs"] for site in tests), 3e8, "each is followed by 0.6 s of work")
        self.assertTrue(compared["data"]["equal"])


if __name__ == "__main__":
    unittest.main()
