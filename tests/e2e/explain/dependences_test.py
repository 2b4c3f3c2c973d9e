"""`explain` follows what a symptom depends on: the numbers of a good run, other ranks, and abnormal values."""
import re
import unittest

from explain_case import REFERENCE, SOURCES, ExplainCase, job

PLATE = "dependences/plate.c"
STALE = ("exchange(u);", "if (step != 2) exchange(u);")
SHORT_WALL = ("row <= rows;", "row <= rows - (rank + 1 < ranks);")
NATIVE = "-O3 -march=native"


class Tests(ExplainCase):
    def layouts(self, source, *edits, options="-O2", good=1, bad=2):
        program = self.build(source, *edits, options=options)
        (self.folder / "good.stopline").unlink(missing_ok=True)
        self.record(program, ranks=good)
        return *REFERENCE, *job(program, ranks=bad)

    def expect_stale_row(self, *edits, options=NATIVE):
        self.explain(*self.layouts(PLATE, STALE, *edits, options=options))
        self.assertRegex(self.expect("lead", "RELAX", "MPI_Sendrecv")["claim"], "The ghost cell .* is stale")
        self.assertIn("The first differing result descends from", "".join(self.reply["notes"]))

    def test_stale_row(self):
        self.expect_stale_row()

    def test_stale_row_of_floats(self):
        self.expect_stale_row(("double real", "float real"))

    def test_stale_row_of_tiny_numbers(self):
        self.expect_stale_row(("kScale = 1", "kScale = 1e-70"), options="-O0")

    def test_stale_row_with_wide_vectors(self):
        self.expect_stale_row(options="-Ofast -march=native -mprefer-vector-width=512")

    def test_stale_row_with_threads(self):
        self.environment["OMP_WAIT_POLICY"] = "passive"
        self.expect_stale_row(options="-O2 -fopenmp")

    def test_stale_plane_that_both_runs_receive(self):
        self.explain(*self.layouts("../../../bench/targets/divided_stencil.f90", ("n = 200", "n = 9")))
        verdict = self.expect("lead", "v(i,j,k) = limited", "MPI_STATUS_IGNORE")  # the call's second line
        self.assertRegex(verdict["claim"], r"The ghost cell u\(\d,\d,0\) is stale")

    def test_correct_plate(self):
        self.expect_no_symptom(*self.layouts(PLATE, options=NATIVE))
        self.expect_no_symptom(*self.layouts(PLATE, ('printf("energy %.8e', 'printf("%d %.8e'),
                                             (", energy);", ", ranks, energy);"), bad=3))

    def test_setting_of_one_rank(self):
        self.explain(*self.layouts(PLATE, ("/* SETTING */", "if (rank == 2) rate = 0.125; /* SETTING */"),
                                   options="-O0", good=2, bad=3))
        verdict = self.expect_traced("SETTING")
        self.assertEqual(verdict["steps"][0]["rank"], 2)
        self.assertRegex(verdict["claim"], "reads 0.125, passed to relax .* In the good run it reads 0.15, passed")

    def test_loop_leaves_out_a_row(self):
        self.explain(*self.layouts(PLATE, SHORT_WALL))
        self.assertIn("184 bytes on all ranks together, against 192", self.expect("lead", "WALL")["claim"])

    def test_row_left_out_of_a_uniform_field(self):
        self.explain(*self.layouts(PLATE, SHORT_WALL, ("kScale * (2 +", "0 * (2 +")))
        self.assertIn("184 bytes on all ranks together, against 192", self.expect_observation()["text"])

    def test_row_left_out_of_integers(self):
        self.explain(*self.layouts(PLATE, SHORT_WALL, ("double real", "long real"), ("(real)0.15", "2"),
                                   ("double part", "long part"), ("double energy", "long energy"), ("(double)v", "v"),
                                   ("1, MPI_DOUBLE", "1, MPI_LONG"), ("%.8e", "%ld")))
        self.assertIn("184 bytes on all ranks together, against 192", self.expect_observation()["text"])

    def test_sum_counts_terms_twice(self):
        twice = "for (int n = 0; n <= (rank > 0 && k == 1); ++n) part +="
        self.explain(*self.layouts(PLATE, ("part +=", twice), options="-O0"))
        self.assertIn("Terms may be missing or repeated", self.expect_traced("SUM")["claim"])

    def test_two_faces_share_a_tag(self):
        self.explain(*self.layouts("dependences/two_faces_share_a_tag.c"))
        claim = self.expect_either("MPI_Irecv(in[0]", "MPI_Isend(out[0]", "MPI_Isend(out[1]")["claim"]
        self.assertIn("MPI_Irecv(in[1]", self.lines("either"))
        self.assertIn("Both messages come from rank 1 with tag 5", claim)
        self.assertEqual([float(one) for one in re.findall(r"reads ([\d.]+),", claim)], [23 ** 0.5, 41 ** 0.5])

    def test_four_ranks_need_no_second_tag(self):
        self.expect_no_symptom(*self.layouts("dependences/two_faces_share_a_tag.c", bad=4))

    def case(self, source, *edits, options="-O2"):
        return job(self.build(f"dependences/{source}", *edits, options=options))

    def test_flag_set_on_root_only(self):
        self.explain(*self.case("flag_set_on_root_only.f90", options="-O2 -fno-inline"))
        claim = self.expect_either("if (with_summary)", "BUG", "if (rank /= 0) verbosity = 0")["claim"]
        self.assertRegex(claim, "The deciding values part at app.f90:11: rank 0 stores .* rank 1 skips")

    def test_error_check_is_no_loop_condition(self):
        self.explain("--timeout", 4, *self.case("error_check_taken_for_loop_condition.c"))
        self.assertIn("`left` stays 1", self.expect("confirmed", "left == 0", "left > 1", role="traced")["claim"])

    def test_nan_through_maxval(self):
        self.explain(*self.case("nan_through_maxval.f90"))
        self.assertEqual(self.expect_traced("BUG")["steps"][0]["rank"], 1)

    def test_unset_local(self):
        self.explain(*self.case("unset_local_has_stale_pointer.c"))
        self.assertIn("`log` is never set on the way that rank 1 takes", self.expect("lead", "BUG")["claim"])
        self.assertEqual(len(self.reply["verdicts"]), 1)

    def test_index_beyond_vector_size(self):
        for options in ("-O0", "-O2"):
            self.explain(*self.case("index_beyond_vector_size.cpp", options=options))
            self.assertEqual(self.expect("lead", "BUG", "global_of.push_back(k + 3)")["claim"],
                             "The index `cell` is 5000, but `rows` has the size 5000.")

    def test_absent_optional(self):
        for options in ("-O0", "-O2 -fno-inline -fno-ipa-cp -fno-ipa-sra"):
            self.explain(*self.case("absent_optional_passed_on.f90", options=options))
            self.assertRegex(self.expect("lead", "BUG")["claim"], "`ceiling` is absent in .*search, which passes it on")

    def test_pointer_reduced_as_double(self):
        source = "pointer_reduced_as_double.c"
        self.explain("--number", "cost =", *self.case(source))
        self.assertIn("a pointer or an integer that is read here as", self.expect("lead", "BUG")["claim"])
        self.explain("--number", "cost =", *self.case(source, ("(&x,", "(x,"), ("0.25 + me", "1e-310 * (1 + me)")))
        self.assertEqual(self.reply["verdicts"][0]["claim"], "The number is computed here, from these inputs.")

    def test_far_abnormal_values(self):
        for options in ("-O0", NATIVE):
            program = self.case("far_causes.c", options=options)
            self.explain("--number", "Error:", *program, "overflow")
            self.assertIn("70000 * 70000", self.expect_observation()["text"])
            self.explain("--number", "Error:", *program, "unset")
            self.assertIn("The number depends on memory that was never set.",
                          [one["claim"] for one in self.reply["verdicts"]])
            self.explain("--number", "Error:", *program, "none")
            self.assertEqual([one["claim"] for one in self.reply["verdicts"]],
                             ["The number is computed here, from these inputs."])

    def test_overflow_behind_a_line_that_feeds_itself(self):
        """No other statement lies between the steps, since the copy is that of a library."""
        program = self.case("far_causes.c", options="-O0 -fno-builtin")
        self.explain("--number", "Error:", *program, "overflow")
        self.assertIn("70000 * 70000", self.expect_observation()["text"])
        self.assertGreater(min(one["distance"] for one in self.reply["dependences"]
                               if one["location"]["line"] == 39), 20)

    def test_announced_failure(self):
        program = self.case("far_causes.c", options="-O0")
        self.assertEqual(self.explain(*program, "announced")["symptom"],
                         'Rank 0 prints "ERROR: the front is too fast", and exits with code 0.')
        self.expect_traced("TEST")
        self.expect_no_symptom(*program, "none")

    def test_failure_in_a_program_that_never_returns(self):
        for options in ("-O0", "-O2"):
            self.explain(*self.case("stages.f90", options=options))
            self.assertEqual(self.expect_traced("TEST")["claim"], "This is the last test that has led to the failure.")

    def test_unset_stage_with_a_weight(self):
        self.explain(*self.case("stages.f90", ("[0d0,", "[0.5d0,"), options="-O0"))
        self.assertIn("The failure depends on memory that was never set.",
                      [one["claim"] for one in self.reply["verdicts"]])

    def test_overflow_in_an_integer_power(self):
        self.explain(*self.case("stages.f90", ("u = 2", "u = 2.5d0 * 10**(25 + rank * error) ! POWER"), options="-O0"))
        self.assertIn("in an integer power", self.reply["verdicts"][0]["claim"])
        self.assertIn("POWER", self.lines("traced") + self.lines("input"))

    def test_number_that_a_helper_formats(self):
        self.explain(*self.case("column_writer.cpp", options="-O0"))
        self.assertIn("0 / 0", self.expect_traced("MEAN")["claim"])

    def test_graph_of_stored_runs(self):
        program = *self.case("far_causes.c", ("if (strcmp(fault, \"announced\") == 0 && field[30] > 0)",
                                              "if (field[30] > 0) abort(); else")), "overflow"
        self.stopline("record", "--last", "3600s", "-o", "flight.stopline", *program, code=None)
        self.script("run; wait; save saved.stopline", *program)
        for run in ("flight.stopline", "saved.stopline"):
            self.explain(run)
            self.assertIn("70000 * 70000", self.expect_observation()["text"])

    def test_unreceived_message(self):
        self.explain(*self.case("missed_stop.c", options="-O0"))
        self.assertIn("Rank 1 has not received a message with tag 9 from rank 0.", self.reply["verdicts"][0]["claim"])
        self.assertIn("STOP", self.lines("input"))

    def test_restart_repeats_the_set_up(self):
        program = self.build("dependences/scaled_twice.c")
        self.record(program)
        self.explain(*REFERENCE, *job(program, "restart"))
        self.assertIn("The restart executes this statement with the value that it has read",
                      self.expect_traced("UNITS")["claim"])

    def test_race_goes_before_the_comparison(self):
        self.environment.update(OMP_WAIT_POLICY="passive", OMP_NUM_THREADS="1")
        program = self.build("dependences/shared_temporary.c", options="-O0 -fopenmp")
        self.record(program)
        self.environment["OMP_NUM_THREADS"] = "4"
        self.assertRegex(self.explain(*REFERENCE, *job(program))["verdicts"][0]["claim"],
                         "`weight`.*without synchronisation")

    def test_links_in_a_large_array(self):
        """The ways to these stores lead through earlier rows."""
        program = self.build("../../../bench/targets/stencil.f90", options="-O2 -cpp -DCELLS=110")
        output = self.script("break app.f90:46; run; wait; focus 0; origin u(50,60,2); operand 1; operand 5; operand 1",
                             *job(program, 2))
        self.assertEqual(re.findall(r"(\S+)  assigned to (\S+):", output),
                         [(str(1 / 6 / 6), "u(50,60,2)"), (str(1 / 6 / 6), "v(50,60,2)"),
                          (str(1 / 6), "u(50,60,1)"), (str(1 / 6), "v(50,60,1)")])

    def test_extra_call_of_a_wrapper(self):
        self.explain(*self.case("far_causes.c", ("/* EXTRA */", "share(&side); /* EXTRA */"), options="-O0"), "none")
        self.assertIn("different collective calls from these lines", self.expect_either("EXTRA")["claim"])

    def test_number_of_python(self):
        self.explain("--number", "mean =", *job(self.python(), SOURCES / "dependences/printed_mean.py"))
        self.expect_traced("MEAN")


if __name__ == "__main__":
    unittest.main()
