"""`stopline explain` names the cause of each symptom, and blames no correct program."""
import unittest
from pathlib import Path

from explain_case import NO_RERUN, REFERENCE, SOURCES, ExplainCase, job

DEMOS = Path(__file__).resolve().parents[3] / "resources/demo"
STALE = "stale_ghost_behind_good_message.c"
EXCHANGE = ("/* FAULT: ghosts(u) is missing here */", "ghosts(u);")


class Tests(ExplainCase):
    def fault(self, name, *arguments, options="-O0"):
        return self.explain(*arguments, *job(self.build("symptoms.c", options=options), name))

    def test_correct_program(self):
        self.expect_no_symptom(*job(self.build("symptoms.c")))

    def test_unfinished_line(self):
        """The job and Stopline write to one pipe."""
        command = job(self.build("unfinished_line.c"), ranks=1)
        self.assertRegex(self.stopline("explain", "--json", *command), r'all done\n{"')
        self.assertRegex(self.stopline("explain", *command), r"all done\n\w")
        self.assertRegex(self.stopline("check", "--memory", *command), r"all done\nstopline: ")

    def test_too_few_messages(self):
        self.explain(*job(self.build(DEMOS / "rows.c"), ranks=3))
        verdict = self.expect_either("i < middle", "middle = rows / 2")
        self.assertEqual(verdict["steps"][0]["text"], "turns away, with i = 4, middle = 4")
        self.assertIn("rank 0 makes the matching MPI_Send", verdict["evidence"])

    def test_too_few_messages_optimised(self):
        self.explain(*job(self.build(DEMOS / "rows.c", options="-O3"), ranks=3))
        self.expect_either("i < middle")

    def test_null_pointer_from_a_search(self):
        for options, cause in ("-O0", "return NULL"), ("-O2", "lookup(tables, 5, kind)"):
            program = self.build("missing_entry.c", options=options)
            self.explain(*job(program))
            self.assertIn("kind = 5", self.expect_traced(cause, "MPI_Scatter")["steps"][0]["text"])
        output = self.script("run; wait; focus 1; reverse-next; where 1", *NO_RERUN, *job(program))
        self.assertRegex(output, r"> where 1\n.*app.c:30 main")

    def test_skipped_collective(self):
        self.fault("skip")
        self.assertEqual(self.expect_either("SKIP")["steps"][0]["rank"], 1)

    def test_wrong_tag(self):
        self.fault("tag")
        self.expect_either("MPI_", "TAG")

    def test_invalid_arguments(self):
        program = self.build("arguments.c")
        for wrong in ("COUNT", "PEER", "TAG"):
            with self.subTest(wrong):
                self.explain(*job(program, wrong))
                self.expect("lead", "MPI_Recv", f"WRONG {wrong}")

    def test_tag_beside_a_larger_buffer(self):
        self.explain(*job(self.build("arguments.c"), "OTHER"))
        self.expect_either("MPI_", "OTHER TAG")

    def test_wrong_type(self):
        reply = self.explain(*job(self.build("symptoms.c", ("Send(pair, 2, MPI_INT", "Send(pair, 2, MPI_FLOAT"))))
        self.assertEqual((reply["kind"], reply["result"]), ("misuse", "lead"))
        self.assertIn("MPI_FLOAT", reply["verdicts"][0]["claim"])

    def test_receives_in_a_circle(self):
        self.assertEqual(self.fault("order")["result"], "lead")

    def test_loop_of_collectives(self):
        self.explain(*job(self.build("loop_without_progress.c")))
        verdict = self.expect("confirmed", "while (unfinished)", "mine = next < 6", "FAULT", role="traced")
        self.assertIn("rank 1 keeps it going", verdict["claim"])

    def test_loop_without_calls(self):
        self.fault("spin")
        self.assertEqual(self.expect("confirmed", "SPIN", role="traced")["steps"][0]["rank"], 1)

    def test_hidden_progress(self):
        program = self.build("hidden_progress.c", options="-O2")
        for place in ("x87", "thread", "mapping"):
            with self.subTest(place):
                reply = self.explain("--timeout", 3, *job(program, place, ranks=1))
                self.assertEqual(reply["kind"], "unfinished", reply)
                self.assertRegex(str(reply), "may make no progress|may only be slow")
                self.assertNotIn("never ends", str(reply))

    def test_slow_job(self):
        reply = self.fault("slow", "--timeout", 8)
        self.assertEqual((reply["kind"], reply["result"]), ("unfinished", "no cause found"))
        self.assertIn("may only be slow", reply["notes"][-1])

    def heat(self, name, *arguments, options="-O0"):
        return self.explain(*arguments, *job(self.build("heat.c", options=options), name))

    def test_time_step_of_zero(self):
        for options in ("-O0", "-O3"):
            with self.subTest(options):
                self.heat("stands", "--timeout", 3, options=options)
                claim = self.expect_traced("TIME")["claim"]
                self.assertRegex(claim, "its condition compares (0 with 1|1 with 0) in each examined iteration")

    def test_flag_from_a_nan(self):
        self.heat("nan", "--timeout", 3)
        self.assertRegex(self.expect_traced("OPEN", "residual < 1e-3")["claim"], "compares .*nan")

    def test_slow_time_loop(self):
        reply = self.heat("slow", "--timeout", 3)
        self.assertEqual((reply["kind"], reply["result"]), ("unfinished", "no cause found"))
        self.assertRegex(reply["notes"][-1], "its condition compares .*, and later .* may only be slow")

    def test_two_conditions_skip_a_collective(self):
        self.heat("empty")
        texts = [one["text"] for one in self.expect_either("EMPTY")["steps"]]
        self.assertEqual(texts[:2], ["turns away, with cells = 0, faces = 0",
                                     "goes on to its call, with cells = 100, faces = 100"])
        self.heat("emptier")
        self.assertEqual(self.expect_either("EMPTY", "int cells")["steps"][0]["rank"], 1)

    def test_member_by_mistake(self):
        self.heat("member")
        self.assertIn("MEMBER", self.lines("either"))
        self.assertIn("WORKERS", self.lines("input"))

    def test_null_communicator(self):
        self.heat("outsider")
        self.expect("lead", "MPI_Barrier(workers)", "WORKERS")

    def test_number_from_overflow(self):
        for options in ("-O0", "-O3"):
            with self.subTest(options):
                self.heat("overflow", "--number", "mean =", options=options)
                self.assertIn("70000 * 70000 in line 57, which overflows", self.expect_traced("AREA")["claim"])

    def test_number_in_a_string(self):
        far = "static void format(char* text, double x) { sprintf(text, \"%g\", x); }\nstatic void relax"
        self.explain("--number", "mean =", *job(self.build(
            "heat.c", ("static void relax", far),
            ('printf("mean = %g\\n", mean);', 'char text[40]; format(text, mean); printf("mean = %s\\n", text);'))))
        self.expect_traced("MEAN", "AREA")

    def test_nan_from_overflow(self):
        self.explain(*job(self.build("heat.c", ("sum / area", "0.0 / (area - 605032704)")), "overflow"))
        texts = [one["text"] for one in self.expect_traced("MEAN", "AREA")["steps"]]
        self.assertIn("area: 605032704 assigned, after the 32-bit overflow of 70000 * 70000 in line 57", texts)

    def test_return_before_an_exchange(self):
        self.heat("unchanged")
        self.expect_either("UNCHANGED", "exchange(!has")

    def test_number_without_defect(self):
        self.heat("", "--number", "mean =")
        verdict = self.expect_traced("MEAN", "AREA", "MPI_Reduce", "field[i] += 1")
        self.assertEqual(verdict["claim"], "The number is computed here, from these inputs.")

    def test_waiting_for_the_clock(self):
        self.expect_no_symptom(*job(self.build("symptoms.c"), "wait"))

    def test_null_pointer(self):
        self.fault("null")
        self.expect_either("OWNERS", "int owners")

    def test_overwritten_pointer(self):
        self.fault("overrun")
        self.expect("confirmed", "OVERRUN")

    def test_failed_tests(self):
        for name in ("abort", "assert", "division", "exit"):
            with self.subTest(name):
                self.fault(name)
                self.expect_traced(name.upper(), "CELLS")

    def test_exception(self):
        self.explain(*job(self.build("throws.cpp"), "throw"))
        self.expect_traced("width <= 0", "width = 1 - rank")

    def test_nan_from_quotient(self):
        self.fault("nan", "--html", "report.html")
        self.assertIn("computed from 0 / 0", self.expect_traced("DENSITY", "VOLUME")["claim"])
        page = (self.folder / "report.html").read_text()
        self.assertIn("&lt;density&gt;", page)
        self.assertRegex(page, "<mark>.*DENSITY</mark>")

    def test_nan_after_many_iterations(self):
        self.assertIn("skips iterations", self.fault("lasting")["notes"][0])
        self.expect_traced("DENSITY")

    def test_nan_in_optimised_code(self):
        for source, cause in (("symptoms.c", "DENSITY"), ("root.f90", "sqrt"), ("throws.cpp", "width / width")):
            with self.subTest(source):
                self.explain(*job(self.build(source, options="-O3"), *["nan"] * source.endswith(".c")))
                self.expect_traced(cause)

    def test_nan_in_a_file(self):
        for source, line, *arguments in (("profile.f90", 4), ("profile.cpp", 3), ("profile.cpp", 3, "stream")):
            with self.subTest((source, arguments)):
                self.explain(*job(self.build(source), *arguments))
                self.expect_traced("/ mass")
                self.assertIn(f"Line {line} of speed1.txt", self.reply["symptom"])
        self.expect_no_symptom(*job(self.build("profile.f90", ("3 * rank", "7 * rank"))))
        self.assertIn("A NaN in the job's files so far.", self.reply["ruledOut"])

    def test_nan_from_skipped_assignment(self):
        self.explain(*job(self.build(DEMOS / "nan_through_halo.c"), ranks=4))
        self.assertLessEqual(len(self.expect_either("if (rank == size) u[5] = 0;")["steps"]), 9)

    def test_number_from_stale_ghost(self):
        self.explain("--number", "1: ", *job(self.build(STALE)))
        self.assertIn("1.01 * u[i]", str(self.expect_observation("r[i] = u[i + 1]")))
        self.explain("--number", "1: ", *job(self.build(STALE, EXCHANGE)))
        self.assertNotIn("observation", [one["kind"] for one in self.reply["facts"]])

    def other_layout(self, source, *edits):
        program = self.build(source, *edits)
        self.record(program, ranks=1)
        return *REFERENCE, *job(program)

    def expect_tested_lead(self, *lines):
        """Its experiment corrects a value, but does not reach a result that the user sees."""
        verdict = self.expect("lead", *lines)
        self.assertRegex(verdict["evidence"], "In a replay that .* the good run")
        return verdict

    def test_stale_ghost(self):
        self.explain(*self.other_layout(STALE))
        verdict = self.expect_tested_lead("r[i] = u[i + 1]", "MPI_Sendrecv", "1.01 * u[i]")
        self.assertIn("The ghost cell u[7] is stale", verdict["claim"])

    def test_stale_ghost_behind_a_message(self):
        arguments = self.other_layout(STALE)
        line = (SOURCES / STALE).read_text().split("COMPARE")[0].count("\n") + 1
        self.explain("--section", f"s[1:n+1] at app.c:{line}", *arguments)
        self.expect_tested_lead("r[i] = u[i + 1]", "1.01 * u[i]")

    def test_wrong_element(self):
        self.explain(*self.other_layout("halo_row_argument.c"))
        self.expect_traced("*buffer = u[cell]", "last = n - 1")

    def test_wrong_rows_behind_a_reduction(self):
        verdict = self.explain(*self.other_layout("descent.c"))["verdicts"][0]
        self.expect_tested_lead("r[i][j] = source[i][j]", "MPI_Sendrecv", "u[i][j] += length")
        self.assertRegex(verdict["claim"], r"The ghost cell \S+ is stale")
        self.expect_no_symptom(*self.other_layout("descent.c", ("number != 3", "number >= 0")))

    def test_good_run_of_several_ranks(self):
        program = self.build("descent.c", ("number != 3", "number != 3 || size == 3"),
                             ("if (size > 1)", "if (size > 0)"))
        self.record(program, ranks=3)
        self.explain(*REFERENCE, *job(program))
        self.expect_tested_lead("r[i][j] = source[i][j]", "u[i][j] += length")

    def test_correct_exchanges(self):
        self.expect_no_symptom(*self.other_layout(STALE, EXCHANGE))
        self.expect_no_symptom(*self.other_layout("halo_row_argument.c", ("n - 1;", "n;")))

    def test_broadcast_of_the_layout(self):
        settings = "int all; MPI_Comm_size(MPI_COMM_WORLD, &all); MPI_Bcast(&all, 1, MPI_INT, 0, MPI_COMM_WORLD);"
        self.explain(*self.other_layout(STALE, ("MPI_Init(&argc, &argv);", "MPI_Init(&argc, &argv); " + settings)))
        self.expect_tested_lead("r[i] = u[i + 1]")

    def test_sum_that_cancels(self):
        terms = ("int all; MPI_Comm_size(MPI_COMM_WORLD, &all); double left = all == 1 ? 0.1 + 0.2 - 0.3 : 0;"
                 "MPI_Allreduce(MPI_IN_PLACE, &left, 1, MPI_DOUBLE, MPI_SUM, MPI_COMM_WORLD);")
        start = "MPI_Init(&argc, &argv);"
        self.expect_no_symptom(*self.other_layout(STALE, EXCHANGE, (start, start + terms)))
        self.assertIn("rounding error of a sum that is zero", self.reply["notes"][1])

    def other_version(self, source, *edits):
        self.record(self.build(source, name="good"))
        return *REFERENCE, *job(self.build(source, *edits))

    def test_rename(self):
        self.explain(*self.other_version("rename_blamed.cpp", ("count", "total"), ("limit / 2", "limit * 2")))
        self.expect_tested_lead("limit * 2")
        self.assertIn("kept", self.lines("effect"))
        self.expect_no_symptom(*self.other_version("rename_blamed.cpp", ("count", "total")))

    def test_rounding(self):
        rounding = ("(1.0 / (i + 3)) * 7.0", "7.0 / (i + 3)")
        self.explain(*self.other_version("rounding_hides_fault.c", rounding, ("- 0.25", "+ 0.25")))
        self.expect("lead", "+ 0.25")
        self.expect_no_symptom(*self.other_version("rounding_hides_fault.c", rounding))
        silent = ('printf("%g\\n", w[0]);', "")
        self.record(self.build("rounding_hides_fault.c", silent, name="good"))
        self.explain(*REFERENCE, *job(self.build("rounding_hides_fault.c", silent, rounding)))
        self.assertIn("only rounding", self.expect_traced("7.0 / (i + 3)")["claim"])

    def test_terms_that_cancel(self):
        self.explain(*self.other_version("cancellation.c", ("1e-10", "2e-10")))
        self.expect_tested_lead("argc + 2e-10")

    def test_operand_by_experiment(self):
        for options in ("-O0", "-O2"):
            with self.subTest(options):
                self.record(self.build("small_operand.c", name="good", options=options))
                program = self.build("small_operand.c", ("1e-13", "5e-13"), ("1.25", "1.5"), options=options)
                self.explain(*REFERENCE, *job(program))
                self.expect_tested_lead("x * 1.5")
                (self.folder / "good.stopline").unlink()

    def test_difference_only_in_output(self):
        self.explain(*self.other_version(STALE, ("0.1 * r[i]", "0.2 * r[i]")))
        self.assertIn("0.2 * r[i]", self.lines("cause"))

    def test_restart_with_unread_ghost(self):
        program = self.build("restart_blames_unread_ghost.c")
        self.record(program)
        self.expect_no_symptom(*REFERENCE, *job(program, "restart"))
        output = self.script("run; wait exited; diff-origin", *NO_RERUN, *REFERENCE, *job(program, "restart"))
        self.assertIn("this message is no cause", output)
        self.assertNotIn("verdict:", output)

    def test_restart_with_read_ghost(self):
        program = self.build("restart_blames_unread_ghost.c", ("halo[i] -", "halo[i - 1] -"))
        self.record(program)
        self.explain(*REFERENCE, *job(program, "restart"))
        self.assertIn("has not restored u[0]", self.reply["verdicts"][0]["claim"])

    def test_recordings(self):
        for name, cause, role in ("nan", "DENSITY", "traced"), ("skip", "SKIP", "either"), ("null", "OWNERS", "either"):
            with self.subTest(name):
                command = "record" if name == "nan" else "check"
                self.stopline(command, "-o", "run.stopline", *job(self.build("symptoms.c"), name), code=None)
                self.explain("run.stopline")
                self.assertEqual("In a replay" in str(self.expect("lead", cause, role=role)), role == "either")

    def test_verb_and_budget(self):
        output = self.script("-explain; run; wait exited; explain budget 0.001; explain; goto-step 1; "
                             "expect print i rank 1 = 0; explain; -goto-step 99",
                             *NO_RERUN, *job(self.build("symptoms.c"), "nan"))
        self.assertIn("there is no job", output)
        self.assertIn("Incomplete: The time budget of 0.001 s is used up.", output)
        self.assertEqual(output.count("Lead: The printed"), 2, output)
        self.assertIn("choose a step from 1 to", output)

    def test_cancel(self):
        output = self.script("run; wait exited; -explain within 0.02; cancel; explanation; explain",
                             *NO_RERUN, *job(self.build("symptoms.c"), "lasting"))
        cancelled, complete = output.split("Incomplete: The search was cancelled.")
        self.assertNotIn("mass[i] / volume[i]", cancelled)
        self.assertIn("mass[i] / volume[i]", complete)

    def test_bad_input(self):
        for arguments, text in (((), "needs a program"), (("--budget", "x", "app"), "--budget needs"),
                                (("--section", "u", "app"), "needs --reference"), (("none.stopline",), "none.stopline"),
                                (job("./absent"), "left no history"),
                                (("--html", "no/such/file", "app"), "cannot be written"),
                                (("--number", "absent", *job(self.build("symptoms.c"))), "No line of the output")):
            self.assertIn(text, self.stopline("explain", *arguments, code=2))


if __name__ == "__main__":
    unittest.main()
