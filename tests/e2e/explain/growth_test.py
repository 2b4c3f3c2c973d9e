"""`explain` finds the start of a blow-up."""
import subprocess
import unittest

from explain_case import DEMO, ExplainCase, job

VENT = "room.in:6: vent 200 500 17.5 1.62"


class Tests(ExplainCase):
    def room(self, *edits, options="-O2", setting=("", "")):
        (self.folder / "room.in").write_text((DEMO / "room.in").read_text().replace(*setting))
        return job(self.build(DEMO / "room.c", *edits, options=options))

    def rod(self, *edits, steps=400, dt=0.4, omega=0, limit=0):
        (self.folder / "rod.in").write_text(f"steps {steps}\ndt {dt}\nomega {omega}\nlimit {limit}\n")
        return job(self.build("growth/rod.cpp", *edits, options="-O3"))

    def expect_growth(self, statement, *words):
        verdict = self.expect_traced(statement)
        for text in words:
            self.assertIn(text, verdict["claim"])
        return verdict["growth"]

    def expect_vent(self, *words):
        return self.expect_growth("+= vent->rate *", "`air[72][256]` on rank 1 grows", "in an oscillation", *words)

    def expect_no_growth(self):
        self.assertEqual([one for one in self.reply["verdicts"] + self.reply["facts"] if one.get("growth")], [])

    def test_late_growth(self):
        self.explain("--html", "report.html", *self.room())
        plot = self.expect_vent("from step 500 on", "about 1.03", f": {VENT}")
        self.assertEqual((plot["rank"], plot["element"], plot["start"]), (1, "air[72][256]", 500))
        self.assertEqual([one["step"] for one in plot["points"][-319:]], list(range(400, 719)))
        self.assertEqual(round(plot["points"][-1]["size"]), 10280)
        self.assertIn("largest > 1e4", self.lines("effect"))
        self.assertRegex((self.folder / "report.html").read_text(), "<svg.*<polyline.*>step 500</text>")

    def test_stable_room(self):
        self.expect_no_symptom(*self.room(setting=("1.62", "0.162")))

    def test_long_run(self):
        run = self.room(("step <= room.steps", "step <= 9 * room.steps"), setting=("500", "3002"))
        self.explain(*run)
        self.expect_vent("from step 3002 on")

    def test_without_debug_information(self):
        self.explain(*self.room(options="-O2 -g0"))
        self.assertRegex(self.expect_observation()["text"],
                         "^The data sent by MPI_Allreduce on rank 1 grows from iteration 503 on")

    def test_flight_recording(self):
        self.stopline("record", "--last", "3600s", "-o", "run.stopline", *self.room(), code=1)
        self.explain("run.stopline")
        self.expect_vent("from step 500 on")

    def test_growth_before_the_saved_time(self):
        """Steps 551 to 599 overflow the log. The next ones sleep until the ranks can afford a checkpoint."""
        ballast = ("        exchange();",
                   "int usleep(unsigned); if (step >= 600 && step < 610) usleep(300000);\n"
                   "static int ballast[150000]; ballast[0] = step; if (step > 550 && step < 600)\n"
                   "MPI_Allreduce(MPI_IN_PLACE, ballast, 150000, MPI_INT, MPI_MAX, MPI_COMM_WORLD); exchange();")
        self.stopline("record", "--last", "3600s", "--log-size", "16M", "-o", "run.stopline", *self.room(ballast),
                      code=1)
        self.explain("run.stopline")
        self.expect_vent("began before the saved time")

    def test_fill_value_behind_a_tail_call(self):
        program = self.build("growth/fill_value.f90", options="-O2")
        subprocess.run([program, "prepare"], cwd=self.folder, check=True, timeout=60)
        self.explain(*job(program, "inflow.bin"))
        self.expect_growth("read (unit, pos", "`salt(0,5)` on rank 1", "to 9.96921e+36 in step 121", "one wild value",
                           "byte 240 of inflow.bin")
        for statement in ("salt(0, 1:rows) = inflow", "highest > 50"):
            self.assertIn(statement, self.lines("effect"))

    def test_behind_a_catch(self):
        self.explain(*self.rod(dt=0.7, limit=1e20))
        self.expect_growth("settings.dt *", "from step 1 on", "rod.in:2: dt 0.7")
        self.assertIn("energy > settings.limit", self.lines("effect"))

    def test_overflow(self):
        self.assertEqual(self.explain(*self.rod(dt=4))["kind"], "nan")
        self.expect_growth("settings.dt *", "from step 1 on", "rod.in:2: dt 4")

    def test_courant_number(self):
        run = self.rod(("    Field heat(", "settings.dt /= 2; Field heat("))
        (self.folder / "rod.in").write_text("steps 400\ncfl 1.4\nomega 0\nlimit 1e20\n")
        self.explain("--budget", 400, *run)
        self.assertNotIn("second job", str(self.reply))
        self.assertEqual(self.reply["verdicts"][0]["growth"]["start"], 1)

    def test_negative_state_does_not_blame_its_root(self):
        self.explain(*self.rod(("energy += heat[i] * heat[i];", "volatile double root = std::sqrt(heat[i]);\n"
                                                                "energy += root;"), ("1 + std", "2 + std"),
                               ("exchange(heat);", "exchange(heat); heat[20] -= 0.7 * rank;"), steps=30))
        self.expect_traced("std::sqrt")

    def test_iteration_limit(self):
        self.explain(*self.rod(omega=2.3))
        self.expect_traced("iteration < kMostIterations")
        fact = self.expect_observation("settings.omega *")
        self.assertIn("rod.in:3: omega 2.3", fact["text"])
        self.assertEqual(fact["growth"]["start"], 1)

    def test_solver_in_a_later_step(self):
        self.explain(*self.rod(("check(energy);", "if (step == 9) settings.omega *= 2;"), omega=1.15))
        self.assertRegex(self.expect_observation("settings.omega *")["text"],
                         r"from iteration 1 of the loop at app.cpp:\d+ in step 9")

    def test_steady_heating_is_no_blow_up(self):
        self.explain(*self.rod(("= heat[i] + settings", "= heat[i] + 0.5 + settings"), limit=1e6))
        self.expect_traced("energy > settings.limit")
        self.expect_no_growth()


if __name__ == "__main__":
    unittest.main()
