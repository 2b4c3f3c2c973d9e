"""Reductions of slices, `values` and `when` without a line, the change within a step, and the logged reductions."""
import json
import re
import subprocess
import sys
import unittest
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[1] / "claims"))
from claims_case import ClaimsCase, error, job, text  # noqa: E402

HERE = Path(__file__).resolve().parent
OPEN = ("open", "run.stopline")


def by_step(reply):
    """The value of each moment on its first rank."""
    return {one["step"]: one["values"][0].get("value") for one in reply["data"]["moments"]}


class Tests(ClaimsCase):
    def build(self, source, *options):
        self.source = HERE / "programs" / source
        if source.endswith(".cpp"):
            subprocess.run(["mpicxx", "-g", self.source, *options, "-o", "app"], cwd=self.folder, check=True,
                           timeout=120)
        elif not source.endswith(".py"):
            super().build(self.source, *options)

    def command(self, *arguments):
        return job(*([self.python(), self.source] if self.source.suffix == ".py" else ["./app"]), *arguments)

    def all_replies(self, verbs, *arguments):
        """The replies by their commands."""
        self.output = self.script(verbs, "--json", *arguments)
        found = [json.loads(one) for one in self.output.splitlines() if one.startswith("{")]
        return {reply["command"].lstrip("-"): reply for reply in found}

    def expect_search(self, array, cell, *arguments, before=""):
        """The four commands find the write of step 23 in any of the rings."""
        verbs = [f"values allsum({array})", f"when abs(allsum({array}) - 64.25) > 1e-6", f"whole-array {array} change",
                 f"writes {cell} steps 23 rank 1", f"print allsum({array}) rank 0"]
        replies = self.all_replies(before + "; ".join(verbs), *arguments)
        values, when, change, writes, total = (replies[one] for one in verbs)
        self.assertEqual((when["data"]["step"], when["data"]["holding"]), (23, [0, 1]), when)
        self.assertEqual(change["data"]["step"], 23)
        self.assertEqual(change["data"]["largest"][0],
                         {"rank": 1, "element": cell, "change": "0.5", "before": "1", "after": "1.5"})
        self.assertEqual([abs(float(one["change"])) for one in change["data"]["largest"][1:]], [0.25, 0.25])
        self.assertEqual(writes["data"]["writes"][0]["rows"][-1]["location"]["line"], self.line("BUG"), writes)
        self.assertEqual(total["data"]["values"][0]["value"], "64.75")
        return values, when

    def expect_live_search(self, array, cell):
        # Each further checkpoint would add a step to the values.
        values, when = self.expect_search(array, cell, "--checkpoint-interval", "1h", *self.command(),
                                          before=self.to_last() + "; ")
        self.assertEqual(by_step(values), {step: "64.75" if step > 23 else "64.25" for step in range(1, 42, 2)})
        self.assertEqual(when["data"]["notes"], ["searched the borders of time steps 1–23"])

    def expect_numbers(self, expected):
        """gdb's helpers and the replays give the same numbers."""
        verbs = [f"{verb} {one}{clause}" for one in expected
                 for verb, clause in (("print", ""), ("values", " steps 40"))]
        replies = self.all_replies("; ".join([self.to_last(), "focus 0", *verbs]), *self.command())
        printed = {one: float(replies[f"print {one}"]["data"]["values"][0]["value"]) for one in expected}
        replayed = {one: float(by_step(replies[f"values {one} steps 40"])[41]) for one in expected}
        self.assertEqual(printed, expected)
        self.assertEqual(replayed, expected)

    def test_live_search(self):
        self.build("shift.c")
        self.expect_live_search("u[1:n+1]", "u[20]")

    def test_optimised_vectors(self):
        self.build("shift.cpp", "-O1")
        self.expect_live_search("u[1:33]", "u[20]")

    def test_fortran(self):
        self.build("shift.f90")
        self.expect_live_search("u(:,1:n)", "u(2,10)")

    def test_python(self):
        self.build("shift.py")
        self.expect_live_search("u[1:,:]", "u[10,1]")

    def test_reductions_in_c(self):
        self.build("shift.c")
        self.expect_numbers({
            "sum(ages)": 1280, "min(table)": -10, "max(table[0:3])": 49, "count(isnan(table[:][:]))": 1,
            "sum(abs(table[0][0:20]))": 100, "sum(table[0:2][1:20:2])": 200, "count(table[1][:] > 25.5)": 4,
            "sum(rows[1:3][0:20])": 380, "sum(ages[0:4][0:8])": 1280,
            "sum(rows[2][1:3][1:3 of 5])": -4, "sum(particles[:].mass)": 95,
            "sum(particles[2:5].kind)": 3, "max(table[1][:] - table[0][:] * 2)": 30, "sum(ages[3:3])": 0,
            "allcount(u[1:n+1] != 1)": 2, "allmax(u[1:n+1])": 1.5, "allmin(rank + 3)": 3, "allsum(ages) / 512": 5,
            "allsum(ages) / 1024": 2.5, "abs(allmin(table) + 9.5)": 0.5, "count": 7, "allsum(count) + rank": 14})

    def test_reductions_in_fortran(self):
        """At the end, rank 0 has both the cell with 1.25 and that with 1.5."""
        self.build("shift.f90")
        self.expect_numbers({
            "count(u(:,1:n) > 1)": 2, "max(u(1,1:n))": 1.25, "min(abs(u - 2))": 0.5, "allcount(isnan(u))": 0,
            "allmax(u)": 1.5, "allsum(ages) / 1024": 2.5, "allmin(2)": 6})

    def test_reductions_in_python(self):
        self.build("shift.py")
        self.expect_numbers({
            "sum(ring.u[1:])": 32.75, "count(u[1:, 0] > 1)": 1, "max(abs(u - 2))": 1, "min(listed)": -4,
            "sum(listed[:2])": 3.5, "allcount(isnan(u))": 0, "allmax(u[1:-1:1])": 1.5, "allsum(ages) / 1024": 2.5,
            "-allsum(len(ages)) // 5": -13, "count((u[1:] > 0) & (u[1:] < 1.1))": 30})

    def test_names_and_refusals(self):
        self.build("shift.c")
        refused = {"print sum(u)": "The length is unknown", "print sum(ages[0:33])": "outside the bounds",
                   "values sum(ages[0:33])": "subscript out of bounds",
                   "values sum(nothing[0:2])": "`nothing` is unknown",
                   "when sum(ages[0:allmax(n)]) > 0": "cannot stand in",
                   "when allsum(ages) < 0": "held at none", "values --reductions 3": "has the curves 1 to 2"}
        verbs = [self.to_last(), "print max(ages) rank 0", "values max(ages)", *(f"-{verb}" for verb in refused)]
        replies = self.all_replies("; ".join(verbs), *self.command())
        self.assertEqual(replies["print max(ages) rank 0"]["data"]["values"][0]["value"], "-2")
        self.assertEqual({one["value"] for one in replies["values max(ages)"]["data"]["moments"][-1]["values"]}, {"-2"})
        for verb, reason in refused.items():
            self.assertIn(reason, error(replies[verb]))
        self.assertIn("searched the borders of time steps 1–40", text(replies["when allsum(ages) < 0"]))

    def test_ends_of_the_loop_and_single_ranks(self):
        self.build("shift.c")
        verbs = ["when allmin(ages) == 40", "whole-array ages change", "when allsum(u[1:n+1]) > 0",
                 "when max(u[1:n+1]) > 1.4", "when allmax(ages) == 7 steps 5-9", "print step"]
        replies = self.all_replies("; ".join([self.to_last(), *verbs]), "--checkpoint-interval", "50ms",
                                   *self.command(40, 10000))
        last, change, first, single, passing, step = (replies[one]["data"] for one in verbs)
        self.assertEqual((last["step"], change["step"], change["min"], change["max"]), (40, 40, 1, 1))
        self.assertEqual((first["step"], first["fromStart"]), (None, True))
        self.assertEqual((single["step"], single["holding"]), (23, [1]))
        self.assertEqual((passing["step"], [one["value"] for one in step["values"]]), (7, ["8", "8"]))

    def test_undo_brings_the_frame_back(self):
        self.build("shift.c")
        verbs = [self.to_last(), "point 0 5 before", "go alone", "up", "rollback", "undo", "print step rank 0"]
        replies = self.all_replies("; ".join(verbs), *self.command())
        self.assertEqual(replies["print step rank 0"]["data"]["values"], [{"rank": 0, "value": "1"}])

    def test_cell_of_a_flat_matrix(self):
        self.build("shift.c")
        verbs = ["when allmax(u[0:4][2:6 of 8]) > 1.4", "whole-array u[0:4][2:6 of 8] change"]
        when, change = map(self.all_replies("; ".join([self.to_last(), *verbs]), *self.command()).get, verbs)
        self.assertEqual(when["data"]["step"], 23)
        self.assertEqual(change["data"]["largest"][0]["element"], "u[20]")

    def test_small_change_beside_a_front(self):
        self.build("front.c")
        verbs = ["when allmax(u[12][0:16]) > 0", "whole-array u grid 2x1 ghost 0 change"]
        change = self.all_replies("; ".join([self.to_last(), *verbs]), *self.command())[verbs[1]]
        self.assertEqual([one["change"] for one in change["data"]["largest"]], ["5"] * 5)
        self.assertEqual(change["data"]["isolated"],
                         [{"rank": 1, "element": "u[12][9]", "change": "0.25", "before": "0", "after": "0.25"}])
        self.assertIn("differ most from those of their neighbours:\n[1] u[12][9]: 0.25", text(change))

    def expect_curves(self, replies, steps):
        mass, number = replies["values --reductions"]["data"]["curves"]
        title = f"MPI_Allreduce at {self.at('TOTAL')}, call {{}} of 2 in a row"
        self.assertEqual(mass, {"title": title.format(1), "count": steps, "first": "64.25", "last": "64.75",
                                "min": "64.25", "max": "64.75"})
        self.assertEqual((number["title"], number["last"]), (title.format(2), str(2 * steps)))
        points = replies["values --reductions 2"]["data"]["points"]
        self.assertEqual([point["value"] for point in points], [str(2 * point["visit"]) for point in points])
        self.assertEqual(replies["print step rank 0"]["data"]["values"][0]["value"], "1")

    CURVES = "values --reductions; values --reductions 2; goto-visit 1; frame 1; print step rank 0"

    def test_curves(self):
        self.build("shift.c")
        replies = self.all_replies(f"{self.to_last()}; {self.CURVES}", *self.command(5000))
        self.expect_curves(replies, 5000)
        self.assertLess(len(replies["values --reductions 2"]["data"]["points"]), 5000)

    def test_curves_of_fortran(self):
        self.build("limits.f90")
        replies = self.all_replies(f"{self.to_last()}; values --reductions", *self.command())
        curves = replies["values --reductions"]["data"]["curves"]
        self.assertEqual({one["title"]: (one["count"], one["first"], one["last"]) for one in curves},
                         {f"MPI_Allreduce at {self.at('LEAST')}": (20, "1", "20"),
                          f"MPI_Allreduce at {self.at('WORST')}": (20, "-1", "-20"),
                          f"MPI_Allreduce at {self.at('MOST')}": (20, "1.5", "20.5")})

    def test_flight_recording(self):
        self.build("shift.c")
        self.stopline("record", "--last", "1h", "--save", "all", "-o", "run.stopline", *self.command(40, 0, "abort"),
                      code=None)
        self.expect_search("u[1:n+1]", "u[20]", *OPEN)

    def record_history(self, *command, interval="300ms"):
        self.environment["STOPLINE_HISTORY_IGNORE_TIMERS"] = "1"
        self.stopline("record", "--history", "2G", "--checkpoint-interval", interval, "-o", "run.stopline", *command,
                      code=None)

    def expect_true_sets(self, array, before=""):
        """Each rank's `ages` has the number of its step. No replay may be needed for that."""
        verbs = [f"values sum({array}) - 32 * step rank all", f"values max({array}) rank 0"]
        differences, ages = map(self.all_replies(before + "; ".join(verbs), *OPEN).get, verbs)
        inside = [one for one in differences["data"]["moments"] if "MPI_Init" not in one["label"]][:-1]
        self.assertGreater(len(inside), 0, self.output)
        self.assertEqual({value.get("value") for one in inside for value in one["values"]}, {"0"}, self.output)
        return ages

    def test_sets_in_c(self):
        self.build("shift.c")
        self.record_history(*self.command(40, 80000))
        steps = {step: age for step, age in by_step(self.expect_true_sets("ages[0:n]")).items() if step is not None}
        self.assertGreater(len(steps), 0, self.output)
        self.assertEqual(steps, {step: str(step) for step in steps})
        self.expect_curves(self.all_replies(self.CURVES, *OPEN), 40)
        self.expect_search("u[1:n+1]", "u[20]", *OPEN)

    def test_sets_in_fortran(self):
        self.build("shift.f90")
        self.record_history(*self.command(80000))
        self.expect_true_sets("ages")
        self.expect_search("u(:,1:n)", "u(2,10)", *OPEN)

    def test_sets_in_python(self):
        self.build("shift.py")
        self.record_history(*self.command(0.08))
        self.assertIn("several functions have a variable `step`", self.script("values step", *OPEN, code=1))
        self.expect_true_sets("ages", before="time-steps; ")
        self.expect_search("u[1:,:]", "u[10,1]", *OPEN)

    def expect_pulses(self, *arguments, before=""):
        """Each condition holds at one border only. Some of those end or begin a stage of the search."""
        steps = [1, 6, 7, 13, 14, 30, 48]
        verbs = [f"when allsum(done) == {8 * step}" for step in steps]
        replies = self.all_replies(before + "; ".join([*verbs, "print done[3] rank 1"]), *arguments)
        self.assertEqual([replies[one]["data"]["step"] for one in verbs], steps)
        self.assertEqual(replies["print done[3] rank 1"]["data"]["values"][0]["value"], "48")

    def test_stages_miss_no_border(self):
        self.build("pulse.c", "-Wno-unknown-pragmas")
        self.record_history(*self.command(), interval="1h")
        self.expect_pulses(*OPEN)

    def test_stages_with_threads(self):
        self.build("pulse.c", "-fopenmp")
        self.expect_pulses(*self.command(), before=self.to_last() + "; ")

    def test_damage_spreads_through_stencil(self):
        """These are the commands of the batch guide."""
        self.build("diffusion.c", "-O2")
        self.record_history(*job("./app", ranks=3), interval="1s")
        guide = (HERE.parents[2] / "resources/docs/tutorial-batch.md").read_text()
        shown = guide.split("## Wrong numbers spread")[1].split("```")[1]
        verbs = re.findall(r"^> (.*)", shown, re.M)
        values, when, change, writes = map(self.all_replies("; ".join(verbs), *OPEN).get, verbs)
        masses = {step: float(mass) for step, mass in by_step(values).items() if step is not None}
        self.assertGreater(max(masses), 137)
        for step, mass in masses.items():
            if step not in (136, 137, 138):
                self.assertAlmostEqual(mass, 192.5 if step > 137 else 192, delta=0.15)
        self.assertEqual(when["data"]["step"], 137)
        largest = change["data"]["largest"][0]
        self.assertEqual((change["data"]["step"], largest["rank"], largest["element"]), (137, 1, "u[20]"))
        self.assertEqual(writes["data"]["writes"][0]["rows"][-1]["location"]["line"], self.line("BUG"))


if __name__ == "__main__":
    unittest.main()
