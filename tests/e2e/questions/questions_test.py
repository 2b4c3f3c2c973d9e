"""The verbs `counts`, `why`, `writes` and `walk`, and the forms of `values` that need the scan."""
import json
import re
import unittest

from question_case import EXITED, NO_RERUN, OFTEN, SOURCES, THREADS, QuestionCase, at, counts, job, number, rows, writes


class Tests(QuestionCase):
    def translations(self):
        return (self.folder / "log").read_text().count(" is translated from ")

    def test_counts_equal_gcov(self):
        self.build("--coverage")
        self.tool(*job("./app", 6, 100, ranks=1))
        report = json.loads(self.tool("gcov", "--json-format", "--stdout", "app-cells.gcda"))
        truth = {line["line_number"]: line["count"] for line in report["files"][0]["lines"]}
        self.assertEqual(truth[number("STORE")], 600)
        self.build()
        file, function, differ, step = self.ask(
            EXITED + "counts cells.c; counts sift; counts differ; counts main steps 2-3 rank 1", *OFTEN,
            *job("./app", 6, 100))
        self.assertEqual({line: counts(file)[line] for line in truth}, truth)
        self.assertEqual(file["data"]["groups"], [[0], [1]])
        self.assertEqual(function["data"]["groups"], [[0, 1]])
        self.assertEqual(list(counts(function)), [line for line in counts(file)
                                                  if number("CLEAR") - 1 <= line <= number("SIFTED") + 1])
        self.assertEqual(list(counts(differ)), [*range(number("RECURSE") - 3, number("RECURSE") + 3), number("TUNE")])
        self.assertEqual(set(counts(differ, 1).values()), {0})
        self.assertEqual([counts(step)[number(one)] for one in ("ALLOCATE", "SWEEP", "GUARD", "END")], [0, 2, 2, 0])

    def test_counts_are_kept(self):
        self.build()
        self.ask(EXITED + "counts sift; counts cells.c; counts sweep", *OFTEN, *job("./app", 6, 100, ranks=1))
        scans = re.findall(r"scan of (\d+) intervals", (self.folder / "log").read_text())
        self.assertEqual(scans, [str(self.translations()), "0", "0"])

    def test_counts_end_at_the_stop(self):
        self.build()
        stopped, watched, crashed = self.ask(
            f"break {at('STORE')} if step == 3 && i == 70; run; wait; counts sweep; delete all; watch u[80]; continue; "
            "wait; counts sweep; delete all; continue; wait; counts main", *job("./app", 4, 100, "crash", ranks=1))
        self.assertEqual([counts(one)[number("STORE")] for one in (stopped, watched)], [270, 281])
        self.assertEqual([counts(crashed)[number(one)] for one in ("SWEEP", "CRASH", "AFTER")], [4, 1, 0])

    def test_optimised_code_is_marked(self):
        self.build("-O3", "-march=native", "-mno-avx512f")  # With masks, one pass of ADD has several elements.
        lines, why, call = self.ask(EXITED + f"counts cells.c; why {at('RESCUE')}; walk sift 2",
                                    *job("./app", 5, 100, ranks=1))
        self.assertEqual([counts(lines)[number(one)] for one in ("SWEEP", "ADD", "RESCUE")], [5, 25, 0])
        self.assertFalse(any(one["exact"] for one in
                             lines["data"]["lines"] + why["data"]["reasons"] + call["data"]["calls"]))
        self.assertEqual({one["location"]["line"] for one in why["data"]["reasons"][0]["branches"]}, {number("GUARD")})
        self.assertEqual(call["data"]["calls"][0]["result"], "10020")

    def test_why(self):
        self.build()
        skipped, never, some = self.ask(
            EXITED + f"why {at('ADD')} steps 2; goto-visit 1 rank 1; expect print u[i] rank 1 = 2008; "
            f"why {at('RESCUE')} rank 0; why {at('TUNE')} rank all", *OFTEN, *job("./app", 5, 100))
        self.assertEqual(skipped["text"], [
            f"[0,1] {at('ADD')} ran 5 times",
            f"  {at('SKIP')}: if (i % 2 == 1 || u[i] > limit) /* SKIP */",
            "    led there 5 times, last with i = 8, u[i] = 2008, limit = 2008 (goto-visit 1)",
            "    led away 7 times, last with i = 11, u[i] = 2011, limit = 2008 (goto-visit 2)"])
        self.assertEqual(never["text"], [
            f"[0] {at('RESCUE')} did not run; never called: rescue",
            f"  {at('GUARD')}: if (step > 1 && total < 0) /* GUARD */",
            "    led away 5 times, last with step = 5, total = 50040 (goto-visit 1)"])
        self.assertEqual(some["text"][2::3], ["    led there once, with rank = 0 (goto-visit 1)",
                                              "    led away once, with rank = 1 (goto-visit 1)"])

    def test_why_after_an_inner_loop(self):
        source = "binning.f90"
        self.build(source=source)
        kept, dropped, lines, why = self.ask(
            EXITED + f"why {at('KEEP', source)}; values point at {at('DROP', source)}; counts binning; "
            f"why {at('DROP', source)}",
            *job("./app", ranks=1))
        self.assertEqual([(one["location"]["line"], one["count"]) for one in kept["data"]["reasons"][0]["branches"]
                          if not one["towards"]], [(number("OUTSIDE", source), 3)])
        self.assertEqual([one["count"] for one in why["data"]["reasons"][0]["branches"]], [3, 16])
        self.assertEqual(rows(dropped), {1: "1", 2: "9", 3: "10"})
        self.assertEqual([counts(lines)[number(one, source)] for one in ("DROP", "KEEP")], [3, 7])

    def test_why_the_ranks_parted(self):
        source = "unsent_flag.f90"
        self.build(source=source)
        why, flag = self.ask("run; wait; why; goto-visit 1 rank 0; goto-visit 1 rank 1; "
                             "writes has_sites", *job("./app"))
        self.assertEqual([(one["line"], branch["location"]["line"], branch["towards"], branch["operands"][0]["value"])
                          for one in why["data"]["reasons"] for branch in one["branches"]],
                         [(number("SITES", source), number("FLAG", source), True, ".TRUE."),
                          (number("SITES", source), number("FLAG", source), False, ".FALSE.")])
        self.assertEqual([(one["rank"], one["count"]) for one in flag["data"]["writes"]], [(1, 0), (0, 1)])

    def test_explain_names_the_branch_that_shifts_the_calls(self):
        source = "unsent_flag.f90"
        self.build(source=source)
        lead = self.stopline("explain", *job("./app"), code=1).split("Lead:")[1]
        self.assertIn(f"[1] {at('FLAG', source)}  turns away, with has_sites = .FALSE.", lead)
        self.assertIn(f"[0] {at('FLAG', source)}  goes on to its call, with has_sites = .TRUE.", lead)
        self.assertIn("never written", lead)
        # Here the branch is right, and one count is wrong.
        text = (SOURCES / source).read_text().replace("    end if", "    else\n      call share(sites, 2)\n    end if")
        (self.folder / source).write_text(text)
        self.tool("mpifort", "-g", source, "-o", "app")
        self.assertIn("Lead: In MPI_Bcast", self.stopline("explain", *job("./app"), code=1).split("  1. ")[0])

    def test_visit_of_a_line_without_instructions(self):
        self.build("-O2")
        self.script(EXITED + f"values limit at {at('CLEAR')}; goto-visit 2; expect where 0 {at('CLEAR')}", *NO_RERUN,
                    *job("./app", 4, 100, ranks=1))

    def test_writes(self):
        self.build()
        cell, part, reduced, local = self.ask(
            f"break {at('END')}; run; wait; writes u[7]; writes u[7] steps 2-3; writes total; goto-visit 3; "
            f"expect print step rank 0 = 2; when limit == 3008 at {at('SIFTED')} rank 0; writes sum; goto-visit 3; "
            "expect print sum rank 0 = 6002", *OFTEN, *job("./app", 5, 100))
        expected = [(str(1000 * step + 7), number("STORE"), step) for step in range(1, 6)]
        self.assertEqual(writes(cell), expected)
        self.assertEqual(cell["text"][0], f"[0] u[7] was written 5 times since its allocation at {at('ALLOCATE')}")
        self.assertEqual(writes(part), expected[1:3])
        self.assertEqual(writes(reduced)[1:], [(f"{step}0040", number("REDUCE"), step) for step in range(1, 6)])
        self.assertEqual(reduced["data"]["writes"][0]["rows"][1]["by"], "MPI_Allreduce")
        self.assertEqual([row[0] for row in writes(local)], ["0", "3000", "6002", "9006", "12012", "15020"])

    def test_walk(self):
        self.build()
        loop, current, recursive = self.ask(
            EXITED + "walk sift 4; goto-visit 5; expect print limit = 4008; walk; walk gauss 2", *OFTEN,
            *job("./app", 5, 100, ranks=1))
        self.assertEqual(loop["text"][0], "[0] sift(n = 12, limit = 4008), call 4 of 5")
        self.assertEqual([line["count"] for line in loop["data"]["calls"][0]["lines"]], [1, 13, 12, 7, 5, 1, 1])
        self.assertEqual([line.split("=> ")[1] for line in loop["text"] if "=>" in line],
                         ["sum = 0", "i = 0, 1, 2, ..., 12", "sum = 4000, 8002, 12006, ..., 20020"])
        self.assertEqual(loop["text"][-1], "  returned 20020")
        self.assertEqual([line["count"] for line in current["data"]["calls"][0]["lines"]], [1, 1, 1])
        self.assertEqual(current["text"][-1], "  has not returned")
        self.assertEqual(recursive["text"][0], "[0] gauss(n = 3), call 2 of 5")
        self.assertEqual([line.split("=> ")[1] for line in recursive["text"] if "=>" in line],
                         ["rest = 3; calls gauss"])
        self.assertEqual(recursive["text"][-1], "  returned 6")

    def test_walk_in_an_inlined_call(self):
        models = SOURCES.parents[1] / "endings/models"
        (self.folder / "model.in").write_text("8 3 0 1\n")
        self.tool("mpicxx", "-g", "-O2", models / "cxx/main.cpp", "-o", "app")
        line = next(i for i, text in enumerate((models / "cxx/rod.h").read_text().splitlines(), 1) if "dt *=" in text)
        _, call = self.ask(EXITED + f"values 0 at rod.h:{line}; goto-visit 4; walk", *job("./app", ranks=1))
        self.assertIn((line, 3), [(one["location"]["line"], one["count"]) for one in call["data"]["calls"][0]["lines"]])

    def test_walk_without_array_bounds(self):
        self.build("-O2", "-fno-inline", source="shaped.f90")
        call, = self.ask(EXITED + "walk eliminate", *job("./app", ranks=1))
        self.assertEqual([one["count"] for one in call["data"]["calls"][0]["lines"]
                          if one["location"]["line"] in (10, 11)], [8, 8])

    def test_busy_line(self):
        self.build()
        line = at("STORE")
        step, some, every, invalid = self.ask(
            EXITED + f"values u[i], i at {line} steps 3; goto-visit 50000; expect print 100000 * step + i = 349999; "
            f"values u[i] / 2 at {line} if step > 1 && i % 10 == 3; values i at {line} if i < 2000 all; "
            f"values *sparse[i % 4] at {line} steps 2", *OFTEN, *job("./app", 5, 50000, ranks=1))
        self.assertEqual(step["text"][-4:], [
            "[0] visit 50000: u[i] = 51999, i = 49999", "[0] summary of 50000 visits; add `all` to list them",
            "[0] u[i]: min 2000 (visit 1), max 51999 (visit 50000), mean 26999.5",
            "[0] i: min 0 (visit 1), max 49999 (visit 50000), mean 24999.5"])
        self.assertEqual(some["text"][-1],
                         "[0] u[i] / 2: min 501.5 (visit 50004), max 26996.5 (visit 249994), mean 13749")
        self.assertEqual(rows(every), {50000 * k + i + 1: str(i) for k in range(5) for i in range(2000)})
        self.assertEqual(invalid["data"]["visits"][0]["statistics"][0]["numbers"], 12500)
        self.assertGreaterEqual(self.translations(), 4)

    def test_when_in_many_short_steps(self):
        self.build()
        self.ask(EXITED + f"when own > 15000 * 5000 at {at('REDUCE')} rank 0-1/2; expect print step rank 0 = 15000",
                 *job("./app", 20000, 12))
        self.assertGreaterEqual(self.translations(), 1)

    def test_busy_line_with_threads(self):
        self.build("-fopenmp")
        lines, every, one, cell = self.ask(
            f"break {at('END')}; run; wait; counts sweep; values i at {at('STORE')} steps 2 all; "
            f"values i at {at('STORE')} if i >= 6000 steps 3; writes u[7000]; goto-visit 2; "
            "expect print u[7000] = 9000", *OFTEN, *job(*THREADS, "./app", 4, 8000, ranks=1))
        self.assertEqual(counts(lines)[number("STORE")], 32000)
        self.assertEqual(sorted(map(int, rows(every).values())), list(range(8000)))
        self.assertEqual(one["data"]["visits"][0]["statistics"][0]["mean"], "6999.5")
        self.assertEqual([row[0] for row in writes(cell)], ["8000", "9000", "10000", "11000"])

    def test_rows_of_workers_are_places(self):
        self.build("-fopenmp")
        visits = (3000, 6000, 8000)
        output = self.script(EXITED + f"values i at {at('STORE')} steps 2 all; " + "; ".join(
            f"goto-visit {one}; print i; expect print step = 2" for one in visits), *NO_RERUN,
            *job(*THREADS, "./app", 4, 8000, ranks=1))
        self.assertEqual(re.findall(r"^\[0\] i = (\d+)", output, re.M),
                         [re.search(rf"visit {one}\b.*: (\d+)", output)[1] for one in visits])

    def test_saved_run(self):
        self.build()
        questions = f"counts sift steps 2-3; why {at('RESCUE')}; walk sift 2; writes u[3]"
        live = self.ask(f"break {at('END')}; run; wait; {questions}; save run.stopline", *job("./app", 4, 100))
        self.assertEqual(counts(live[0])[number("ADD")], 10)
        saved = self.ask(questions, "open", "run.stopline")
        self.assertEqual([one["text"] for one in saved], [one["text"] for one in live])

    def test_neighbours_of_an_unwritten_element(self):
        self.build()
        ghost, = self.ask(EXITED + f"when i == 7 at {at('STORE')}; writes u[i]", *job("./app", 2, 100, ranks=1))
        self.assertEqual([(one["expression"], one["count"]) for one in ghost["data"]["writes"]],
                         [("u[i]", 0), ("u[i-1]", 1), ("u[i+1]", 0)])

    def test_counts_of_two_runs(self):
        text = (SOURCES / "cells.c").read_text()
        (self.folder / "cells.c").write_text("\n\n" + text.replace("total < 0", "total > 0"))
        self.tool("mpicc", "-g", "cells.c", "-o", "good")
        self.stopline("record", "--data=all", "-o", "good.stopline", *job("./good", 4, 100))
        self.build()
        differ, = self.ask(EXITED + "counts differ rank 1", "--reference", "good.stopline", *job("./app", 4, 100))
        self.assertEqual(differ["data"]["onlyBad"], [])
        self.assertEqual({one["count"] for one in differ["data"]["onlyGood"]}, {3})
        self.assertIn(number("RESCUE") + 2, [one["line"] for one in differ["data"]["onlyGood"]])

    def test_a_scan_blocks_no_command(self):
        self.build()
        slow = f"-values i at {at('STORE')} summary within 0.2"
        first, second, quick = self.ask(
            f"break {at('END')}; run; wait; {slow}; expect print tuned = 10; rollback; expect print step = 100; "
            f"cancel; {slow}; reverse-next; values limit at {at('CLEAR')} if limit < 2000",
            *job("./app", 100, 2000000, ranks=1))
        self.assertEqual([one["error"]["code"] for one in (first, second)], ["timeout"] * 2)
        self.assertEqual(rows(quick), {1: "1008"})

    def test_mistakes(self):
        self.build()
        expected = {"counts nowhere": "has no function or source file `nowhere`", "counts sift steps 9": "steps 1 to 4",
                    "why sift": "usage: why", "why other.c:3": "has no code at or after other.c:3",
                    "why": "do not come from different", "walk sift 5": "has made 4 calls of sift",
                    "writes nothing": 'No symbol "nothing"', f"values i,, n at {at('ADD')}": "usage: values"}
        replies = self.ask(f"break {at('END')}; run; wait; " + "; ".join("-" + one for one in expected),
                           *job("./app", 4, 100))
        for reply, text in zip(replies, expected.values(), strict=True):
            self.assertIn(text, reply["error"]["message"])


if __name__ == "__main__":
    unittest.main()
