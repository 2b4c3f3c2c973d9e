"""`explain` and `diff` guess nothing, and never rule out a file that differs."""
import json
import re
import subprocess
import unittest

from explain_case import REFERENCE, SOURCES, ExplainCase, job

FOLDER = ("--reference", "good")
SUMMARY = r'printf("Fatal errors: %d\n", fatal);'


class Tests(ExplainCase):
    def case(self, source, *edits, options="-O0"):
        return self.build(f"evidence/{source}", *edits, options=options)

    def keep(self, *command):
        (self.folder / "good").mkdir(exist_ok=True)
        subprocess.run(list(map(str, job(*command, ranks=1))), cwd=self.folder / "good", check=True, timeout=90)

    def record_as(self, name, *command, ranks=2):
        (self.folder / name).unlink(missing_ok=True)
        self.stopline("record", "--data=all", "-o", name, *job(*command, ranks=ranks))

    def test_clean_summary(self):
        harmless = r"""volatile double zero = 0, unused = zero / zero; puts("NaN check: on\nLooking for NaN");
            puts("Aborting on errors: off\nFatal error: none");"""
        self.expect_no_symptom(*job(self.case("clean_summary_words.c", (SUMMARY, harmless + SUMMARY))))

    def test_summary_with_errors(self):
        self.explain(*job(self.case("clean_summary_words.c", ("i * i < 0", "i == 0"))))
        self.assertEqual(self.reply["symptom"], 'Rank 0 prints "Fatal errors: 2", and exits with code 0.')

    def test_words_hide_no_nan(self):
        lines = r'for (int i = 0; i < 9; i++) puts("NaN check done"); printf("mean %g K\n", 0.0 / fatal);'
        self.explain(*job(self.case("clean_summary_words.c", (SUMMARY, lines))))
        self.assertEqual(self.reply["symptom"], 'Rank 0 prints "mean -nan K".')

    def test_unfollowed_nan_in_a_file(self):
        def writing(*rows):
            lines = "".join(rf'fprintf(log, "{row} %g\n", 0.0 / fatal);' for row in rows)
            return job(self.case("clean_summary_words.c", (SUMMARY, f'FILE* log = fopen("log", "w"); {lines}'),
                                 options="-g0"), ranks=1)
        timer = r"CPU times:\nComm: 0.000 0.000"
        self.assertEqual(self.explain(*writing("u = 0 0"))["symptom"], 'Line 1 of log has "u = 0 0 -nan".')
        self.assertIn("a timer that never ran", self.expect_undecided(*writing(timer)))
        self.assertEqual(self.explain(*writing(timer, "mass ="))["symptom"], 'Line 3 of log has "mass = -nan".')

    def test_shorter_run_is_no_cure(self):
        program = self.case("shorter_run_hides_crash.c")
        for text in "cfl = 0.9\ndx = 0.1\nrate = 2\nstep_min = 10\n", "cfl = 5\ndx = 0.1\nrate = 2\n":
            (self.folder / "run.in").write_text(text)
            self.assertEqual(self.explain(*job(program, "run.in"))["result"], "lead")
            self.assertIn("average", str(self.reply["verdicts"][0]["steps"][0]))
            self.assertNotRegex(str([one["claim"] for one in self.reply["verdicts"]]), "step_m|cfl|Courant")

    def test_rewritten_header(self):
        program = self.case("rewritten_header.c")
        self.record(program)
        self.expect_no_symptom(*REFERENCE, *job(program))
        self.assertIn("line 2 of state.txt has 3.5 instead of 4.5",
                      self.explain("--no-second-jobs", *REFERENCE, *job(program, "stale"))["symptom"])

    def test_steered_by_timings(self):
        program = self.case("steered_by_timings.c")
        self.record(program)
        self.expect_no_symptom(*REFERENCE, *job(program))

    def test_substring_is_no_overrun(self):
        source = "substring_beside_array.f90"
        self.stopline("check", "--memory", *job(self.case(source), ranks=1))
        wrong = self.case(source, ("logo(ix, iy) + 1", "iand(logo(ix + 1, iy), 1) + 1"))
        self.assertIn("logo(39,11)", self.stopline("check", "--memory", *job(wrong, ranks=1), code=1))

    def test_intended_infinity(self):
        program = self.case("inviscid_reynolds_banner.c")
        self.expect_no_symptom(*job(program))
        self.assertIn('"Reynolds number = inf"', self.reply["facts"][0]["text"])
        self.assertEqual(self.explain(*job(program, "bug"))["kind"], "misuse")
        self.expect_either("MPI_Recv")

    def test_every_symptom(self):
        late = ("MPI_Finalize();", r'if (rank == 0) printf("drag = %g\n", flux * reynolds); MPI_Finalize();')
        program = self.case("inviscid_reynolds_banner.c", late)
        self.assertEqual(self.explain(*job(program, "bug"))["symptom"], 'Rank 0 prints "drag = inf".')
        self.expect_traced("/ viscosity")
        other, = self.reply["otherSymptoms"]
        self.assertEqual(other["kind"], "misuse")
        self.assertIn("MPI_INT", other["symptom"])
        self.assertEqual(self.reply["next"],
                         ["goto-step 1", "origin EXPRESSION", "values EXPRESSION at app.c:9", "findings"])

    def test_unused_nan_in_the_set_up(self):
        sent = "double z = 0.0 / bad; MPI_Allreduce(MPI_IN_PLACE, &z, 1, MPI_DOUBLE, MPI_SUM, MPI_COMM_WORLD);"
        program = self.case("false_restart_from_equal_timer.c", ("double x =", sent + "\ndouble x ="))
        self.expect_no_symptom(*job(program))
        self.assertIn("before the time loop", self.reply["facts"][0]["text"])

    def test_random_generator_is_no_lead(self):
        noise = "int seed = 1894397146 + rank, draw = seed + seed;\nfor (int i = 0; i < N; i++) u[i] = 1e-9 * draw +"
        scaled = "double a = u[edge] * 2;\ndouble b = a * 3;\ndouble d = b * 5;\ndouble celsius = d"
        self.explain("--number", "probe =", *job(self.case(
            "old_level_ghost_flux.c", ("for (int i = 0; i < N; i++) u[i] =", noise),
            ("double celsius = u[edge]", scaled))))
        self.expect_traced("273.15")
        self.assertIn("overflows", self.expect_observation("seed + seed")["text"])

    def test_old_level_of_a_ghost_cell(self):
        self.explain("--number", "probe =", *job(self.case("old_level_ghost_flux.c")))
        self.expect_traced("273.15", "ghost - old")
        self.assertIn("since the last exchange", self.expect_observation("ghost - old")["text"])

    def test_numbered_keys_and_byte_offset(self):
        (self.folder / "deck.in").write_text("length = 2\nweight = 3\nheight = 4\nrange1 = 5\nrange2 = 8\n"
                                             "mine = 1\nlength = mine\n")
        run = job(self.case("numbered_keys_and_odd_offset.f90"))
        self.assertEqual(self.explain("--number", "dump.bin:double@4", *run)["symptom"],
                         "The value of the double at byte 4 of dump.bin is 15.")
        self.expect_traced("area = length")
        self.assertNotIn("unused", str(self.reply))
        self.assertIn("length of a Fortran record",
                      self.stopline("explain", "--number", "dump.bin:double[0]", *run, code=2))

    def test_equal_timer_is_no_restart(self):
        program = self.case("false_restart_from_equal_timer.c")
        self.record_as("good", program)
        self.record_as("bad", program, "bad")
        self.assertRegex(self.stopline("diff", "good", "bad", code=1), "^First difference.*iteration 21: MPI_Allreduce")

    def test_broadcasts_and_a_bound_in_a_module(self):
        program = self.case("module_bound_and_bcast_notes.f90")
        self.record(program, ranks=1)
        output = self.script("run; wait exited; diff; diff-values mesh::u(1:mesh::n) at app.f90:15",
                             *REFERENCE, *job(program))
        self.assertNotIn("MPI_Bcast", output)
        self.assertIn("8 of 8 values", output)

    def test_scratch_name_and_timers(self):
        program = self.case("scratch_name_and_timers.f90")
        self.record(program)
        self.expect_no_symptom(*REFERENCE, *job(program))
        self.assertRegex(str(self.reply["notes"]), r"scratch\.\d+ with scratch\.\d+")

    def test_timer_without_a_label_in_a_folder(self):
        program = self.case("scratch_name_and_timers.f90", ("print *, 'seconds',", "write(11, *) 'solver',"))
        self.keep(program)
        self.expect_no_symptom(*FOLDER, *job(program))
        self.assertIn("Numbers that come from a clock were left out, as at fort.11:1.", self.reply["notes"])

    def test_indentation_is_a_change(self):
        program = self.case("indented_key.c")
        (self.folder / "good.yaml").write_text("fluid:\n  density: 2\n  viscosity: 0.25\n")
        (self.folder / "bad.yaml").write_bytes(b"fluid:\r\n  density: 2\r\nviscosity: 0.25\r\n")
        self.record_as("good.stopline", program, "good.yaml", ranks=1)
        self.explain("--budget", 400, *REFERENCE, *job(program, "bad.yaml", ranks=1))
        self.assertIn(["bad.yaml:3: viscosity: 0.25 (has other indentation or spacing than in the good run)"],
                      [one["lines"] for one in self.reply["facts"]])
        self.expect_traced("viscosity")

    def test_doubt_about_a_line(self):
        """Each answer that shows the link has its doubt, with and without a comparison."""
        program = self.case("merged_stores.c", options="-O2")
        self.record(program)
        run = *REFERENCE, *job(program, "other")
        verbs = ("catch MPI_Finalize; run; wait; origin grid[1].x rank 0; chain; "
                 "present; diff-origin; operand auto; chain")
        doubt = r"link \d+ may be at line [\d or]+ instead"
        self.assertEqual(len(re.findall(f"note: {doubt}", self.script(verbs, *run))), 4)
        replies = map(json.loads, re.findall('^{".*', self.script(verbs, "--json", *run), re.M))
        chains = [one["data"] for one in replies if one.get("verb") in ("origin", "operand", "chain")]
        self.assertEqual(len(chains), 4)
        assignment = 1 + next(i for i, text in enumerate((self.folder / "app.c").read_text().splitlines())
                              if "c[i].x -=" in text)
        for chain in chains:
            self.assertRegex(str(chain["notes"]), doubt)
            link, = (one for one in chain["links"] if "otherLines" in one)
            self.assertIn(assignment, [link["location"]["line"], *link["otherLines"]])
        self.assertRegex(str(self.explain(*run)["notes"]), r"The step at app.c:\d+ may be at line [\d or]+ instead")

    def test_big_endian_rounding(self):
        program = self.case("big_endian_false_difference.f90", options="-fconvert=big-endian")
        self.keep(program)
        self.assertIn("Wrong results are not ruled out", self.expect_undecided(*FOLDER, *job(program)))
        self.assertIn("bytes of an unknown type differ", str(self.reply["notes"]))

    def test_text_forms_in_a_folder(self):
        program = self.case("fortran_text_forms.f90")
        for form in ("touching", "stars", "exponent", "comma", "wall"):
            with self.subTest(form):
                self.keep(program, form)
                self.assertIn("line 2 of table.txt has", self.explain(*FOLDER, *job(program, form))["symptom"])

    def test_text_forms_in_a_recording(self):
        program = self.case("fortran_text_forms.f90")
        for form, text in ("touching", "-2.93666e+00 instead of -1.37000e+00"), ("stars", "******** instead of 2.855"):
            self.record_as("good.stopline", program, form, ranks=1)
            self.assertIn(text, self.explain(*REFERENCE, *job(program, form))["symptom"])

    def test_integers_stay_undecided(self):
        program = self.case("fortran_text_forms.f90", ("'results'", "'particles', 100 - ranks"))
        self.record_as("good.stopline", program, "none", ranks=1)
        self.assertIn("table.txt", self.expect_undecided(*REFERENCE, *job(program, "none")))
        self.assertIn("98 instead of 99", str(self.reply["notes"]))

    def test_files_of_child_processes(self):
        program = self.case("fortran_text_forms.f90", ("close(10)", "close(10); call system('sh after.sh')"))
        (self.folder / "after.sh").write_text("cp table.txt backup.txt; cp after.sh used.sh")
        self.record_as("good.stopline", program, "d")
        self.expect_no_symptom(*REFERENCE, *job(program, "d"))
        for copy in "backup.txt of table.txt", "used.sh of after.sh":
            self.assertIn(copy, str(self.reply["notes"]))
        (self.folder / "after.sh").write_text("tail -n 1 table.txt > last.txt; cp last.txt backup.txt")
        self.assertIn("last.txt", self.expect_undecided(*REFERENCE, *job(program, "d")))

    def test_copy_that_only_one_run_writes(self):
        extra = "if (rank == 1) then; open(11, file='extra.txt'); write(11, *) 'results'; close(11); end if"
        program = self.case("fortran_text_forms.f90", ("call MPI_Finalize", extra + "\ncall MPI_Finalize"))
        self.record_as("good.stopline", program, "none", ranks=1)
        self.assertIn("extra.txt", self.expect_undecided(*REFERENCE, *job(program, "none")))
        self.assertEqual((self.folder / "extra.txt").read_text(), (self.folder / "table.txt").read_text())

    def test_missing_file(self):
        program = self.case("fortran_text_forms.f90", ("if (rank == 0)", "if (ranks == 1)"))
        self.record_as("good.stopline", program, "d", ranks=1)
        self.assertIn("table.txt", self.expect_undecided(*REFERENCE, *job(program, "d")))

    def test_fill_values_and_packing(self):
        program = self.case("wrong_files_pass.c", options="-Wl,--no-as-needed -lnetcdf")
        for mode in ("fill", "scale", "packed", "large"):
            with self.subTest(mode):
                self.keep(program, mode)
                self.assertIn("out.dat:u[1] is", self.explain(*FOLDER, *job(program, mode))["symptom"])

    def test_h5py(self):
        command = self.python(), SOURCES / "evidence/hdf5_differences_lost.py"
        self.keep(*command)
        self.assertIn("lzf.h5:u[0] is 2.74 instead of 1.37",
                      self.stopline("explain", "--budget", 20, *FOLDER, *job(*command), code=1))
        (self.folder / "good/lzf.h5").unlink()
        self.assertIn("attribute.h5", self.expect_undecided(*FOLDER, *job(*command)))


if __name__ == "__main__":
    unittest.main()
