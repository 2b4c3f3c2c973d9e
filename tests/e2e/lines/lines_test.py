"""The questions name true lines and values in ordinary programs, and chains go on."""
import json
import re
import sys
import unittest
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[1] / "questions"))
from question_case import BUILD, EXITED, NO_RERUN, QuestionCase, counts, job, rows  # noqa: E402

SOURCES = Path(__file__).resolve().parent / "programs"
COMPILERS = {".c": ["mpicc"], ".cpp": ["mpicxx", "-DOMPI_SKIP_MPICXX"], ".f90": ["mpifort"], ".F90": ["mpifort"]}
ASKING = "values", "counts", "why", "writes", "walk", "origin", "operand", "chain", "list", "good", "print"


def branches(reply):
    return [(one["location"]["line"], one["towards"], one["count"]) for one in reply["data"]["reasons"][0]["branches"]]


def operands(reply, branch):
    return {one["expression"]: one.get("value") for one in reply["data"]["reasons"][0]["branches"][branch]["operands"]}


def assigned(reply):
    return {(line["location"]["line"], one["expression"]): one["values"]
            for line in reply["data"]["calls"][0]["lines"] for one in line["assigned"]}


def written(reply):
    return [(row["value"], row["location"]["line"]) for row in reply["data"]["writes"][0]["rows"]]


def candidates(reply):
    return [int(line) for lines in re.findall(r"may be at line ([\d or]+) instead", str(reply["data"]["notes"]))
            for line in lines.split(" or ")]


def links(reply):
    return [(one["rank"], one["location"]["line"], one["value"]) for one in reply["data"]["links"]]


class LineCase(QuestionCase):
    def compile(self, source, *flags, output="app"):
        self.source = source
        self.tool(*COMPILERS[Path(source).suffix], "-g", *flags, SOURCES / source, "-o", output)

    def line(self, marker):
        lines = (SOURCES / self.source).read_text().splitlines()
        return next(i for i, text in enumerate(lines, 1) if re.search(rf"[*!#/] {marker}\b", text))

    def at(self, marker):
        return f"{Path(self.source).name}:{self.line(marker)}"

    def replies(self, verbs, *command, ranks=1, options=()):
        output = self.script(verbs, "--json", *options, *NO_RERUN, *job(*(command or ["./app"]), ranks=ranks))
        return [one for one in map(json.loads, re.findall("^{.*", output, re.M)) if one["verb"] in ASKING]


class Tests(LineCase):
    def test_optimised_template(self):
        self.compile("energy.cpp", "-O2")
        lines, why, values, call = self.replies(
            EXITED + f"counts energy.cpp; why {self.at('ADD')}; values sum at {self.at('ADD')}; goto-visit 5; walk")
        reason = why["data"]["reasons"][0]
        self.assertEqual((reason["line"], reason["runs"], counts(lines)[self.line("ADD")]), (self.line("ADD"), 5, 5))
        self.assertEqual(list(rows(values).values()), ["0", "1.5", "7.5", "21", "45"])
        self.assertEqual(assigned(call)[self.line("ADD"), "sum"], ["1.5", "7.5", "21", "45"])

    def test_shared_store(self):
        self.compile("defaults.c", "-O2")
        writes, own, second, fourth, call = self.replies(
            "catch MPI_Barrier; run; wait; writes params.viscosity; writes params.dt; origin params.viscosity; "
            "present; origin params.ny; walk set_defaults")
        self.assertEqual(written(writes) + written(own), [("-5", self.line("VISCOSITY")), ("0.001", self.line("DT"))])
        self.assertEqual([one["data"]["links"][-1]["what"] for one in (second, fourth)],
                         ["assigned to p->viscosity: p->viscosity = -5.0;", "assigned to p->ny: p->ny = 7;"])
        self.assertEqual(assigned(call)[self.line("NY"), "p->ny"], ["7"])

    def test_select_case(self):
        self.compile("schemes.f90")
        lines, call, second, default, values = self.replies(
            f"break {self.at('DEFAULT')}; " + EXITED + f"counts advance; walk advance; why {self.at('SECOND')}; "
            f"why {self.at('DEFAULT')}; values scheme at {self.at('DEFAULT')}")
        self.assertEqual([counts(lines)[self.line(one)] for one in ("SELECT", "DEFAULT")], [3, 0])
        self.assertNotIn(self.line("DEFAULT"), [one["location"]["line"] for one in call["data"]["calls"][0]["lines"]])
        for why in second, default:
            self.assertEqual((branches(why), operands(why, 0)), ([(self.line("SELECT"), False, 3)], {"scheme": "1"}))
        self.assertEqual(rows(values), {})

    def test_branches(self):
        self.compile("branches.c", "-fopenmp")
        lines, clip, one_line, case, default = self.replies(
            EXITED + "counts branches.c; " + "; ".join(f"why {self.at(one)}" for one in
                                                       ("CLIP", "ONE_LINE", "CASE", "DEFAULT")))
        self.assertEqual(counts(lines)[self.line("CLIP")], 0)
        self.assertEqual(branches(clip), [(self.line("TEST"), False, 1000)])
        self.assertIn("    its own test failed 5 times, last with dt = 15 (goto-visit 3)", one_line["text"])
        for why, kind in (case, "2"), (default, "5"):
            self.assertEqual(branches(why), [(self.line("SWITCH"), True, 1), (self.line("SWITCH"), False, 4)])
            self.assertEqual(operands(why, 0), {"kind": kind})

    def test_exceptions(self):
        self.compile("throws.cpp")
        passed, caught = self.replies(EXITED + f"why {self.at('PASSED')}; why {self.at('CAUGHT')}")
        self.assertEqual(branches(passed)[-1], (self.line("CALL"), False, 2))
        self.assertIn("as by an exception", passed["data"]["notes"][0])
        self.assertEqual(caught["data"]["reasons"][0]["runs"], 2)
        self.assertIn("only through an exception", caught["data"]["notes"][0])

    def test_writes(self):
        self.compile("stores.c", "-fopenmp")
        names = "mass[1] table[100] copy[100] twice[100] cell.isSolid cell.isGhost cell.level u[0] hits".split()
        found = dict(zip(names, self.replies(
            f"break {self.at('LAST')}; run; wait; " + "; ".join(f"writes {one} rank 0" for one in names)), strict=True))
        self.assertEqual({name: [row[0] for row in written(reply)] for name, reply in found.items() if name != "hits"},
                         {"mass[1]": ["42"], "table[100]": ["100"], "copy[100]": ["100"], "twice[100]": ["100", "101"],
                          "cell.isSolid": [], "cell.isGhost": ["0", "1", "1"], "cell.level": ["-2"],
                          "u[0]": ["2", "4"]})
        self.assertTrue(found["mass[1]"]["text"][0].endswith(f"since its allocation at {self.at('ALLOCATE')}"))
        self.assertEqual([name for name, reply in found.items() if "in other memory too" in str(reply["text"])],
                         ["u[0]"])
        self.assertEqual(len(written(found["hits"])), 6)
        self.assertIn("the value of a later write", str(found["hits"]["data"]["notes"]))

    def test_reloaded_library(self):
        for name in "first", "second":
            self.compile("plugins.c", "-shared", "-fPIC", f"-D{name.upper()}", output=f"{name}.so")
        self.compile("plugins.c")
        lines, values = self.replies(f"break {self.at('LAST')}; run; wait; counts model; "
                                     f"values n at {self.at('SECOND')}")
        self.assertEqual((counts(lines)[self.line("SECOND")], rows(values)), (1, {1: "2"}))

    def test_included_fortran_and_arguments(self):
        self.compile("weights.F90")
        call, = self.replies(EXITED + "walk weigh", ranks=2)
        values = assigned(call)
        self.assertEqual([values[one] for one in ((1, "square"), (2, "w(1)"), (3, "w(2)"))], [["9"], ["10"], ["8"]])
        self.assertEqual({key: value for key, value in values.items() if key[0] >= self.line("REDUCE")},
                         {(self.line("REDUCE"), "total"): ["18"], (self.line("HALVE"), "total"): ["9"]})

    def test_optimised_fortran_values(self):
        self.compile("gas.f90", "-O2", "-fno-inline")
        call, = self.replies(EXITED + "walk update")
        masses = 2, 4, 6, 24
        for key, formula in (((self.line("INVERSE"), "inverse"), lambda mass: 1 / mass),
                             ((self.line("HEAT"), "heat(i, k)"), lambda mass: 3 * (1 / mass) + mass),
                             ((self.line("SPEED"), "speed(i, k)"), lambda mass: (3 / mass + mass) ** 0.5 / mass)):
            for shown, mass in zip(assigned(call)[key], masses, strict=True):
                self.assertAlmostEqual(float(shown), formula(mass), 12)

    def test_optimised_values_equal_unoptimised_ones(self):
        shown = {}
        for level in "-O0", "-O2", "-O3":
            self.compile("kernel.cpp", level)
            shown[level] = assigned(*self.replies(EXITED + "walk advance"))
        true = {key: values for key, values in shown.pop("-O0").items() if key[1] != "i"}
        self.assertEqual(len(true), 14)
        for level, values in shown.items():
            self.assertEqual({key: one for key, one in values.items() if not set(one) <= set(true[key])}, {}, level)
        # GCC gives the stores of 32 and 34 to another line, merges those of 38 and 39, and drops 29 and 47.
        self.assertEqual(sorted(line for line, _ in true.keys() & shown["-O2"].keys()),
                         [28, 30, 36, 37, 40, 43, 45, 48])

    def test_head_of_a_loop(self):
        for source, level, tests, last in (("clipped.cpp", "-O0", 12, 7), ("clipped.cpp", "-O2", 12, 7),
                                           ("upwind.f90", "-O0", 10, 5)):
            with self.subTest(source=source, level=level):
                self.compile(source, level)
                lines, values, late = self.replies(EXITED + f"counts {source}; values i at {self.at('HEAD')}; "
                                                   f"values i at {self.at('HEAD')} if i == 4")
                self.assertEqual((counts(lines)[self.line("HEAD")], len(rows(values))), (tests, tests))
                first = 1 if source.endswith(".f90") else 0
                self.assertEqual(list(rows(values).values())[:last], [str(first + one) for one in range(last)])
                self.assertEqual(list(rows(late).values()), ["4", "4"])

    def test_store_of_successive_assignments(self):
        self.compile("clipped.cpp", "-O2")
        writes, added, clipped = self.replies("catch MPI_Barrier; run; wait; writes energies[1]; origin energies[1]; "
                                              "present; origin energies[2]")
        self.assertIn(self.line("ADD"), [written(writes)[-1][1], *candidates(writes)], writes["text"])
        for chain in added, clipped:
            self.assertIn(self.line("ADD"), [links(chain)[1][1], *candidates(chain)], chain["text"])

    def test_store_with_the_line_of_its_neighbour(self):
        self.compile("clipped.cpp", "-O2")
        writes, fourth, eighth = self.replies(
            "catch MPI_Barrier; run; wait; writes nodes[15]; origin nodes[11]; present; origin nodes[15]")
        self.assertEqual(written(writes), [("21", self.line("EIGHTH"))])
        self.assertEqual([links(one)[1][1:] for one in (fourth, eighth)],
                         [(self.line("FOURTH"), "5"), (self.line("EIGHTH"), "21")])

    def test_wide_stores_of_one_line(self):
        self.compile("state.F90", "-O2", "-fno-inline")
        replies = self.replies(f"break {self.at('LAST')}; run; wait; " +
                               "; ".join(f"writes u({part}, 2)" for part in range(1, 7)))
        for part, reply in enumerate(replies, 1):
            self.assertIn(self.line(f"PART{part}"), [written(reply)[-1][1], *candidates(reply)], reply["text"])

    def test_line_without_code_stays_in_its_function(self):
        self.compile("clipped.cpp", "-O2")
        refused, = self.replies(EXITED + f"-values cell at {self.at('ACCESSOR')}")
        self.assertIn(f"line {self.line('ACCESSOR')}, which is optimised out", refused["error"]["message"])

    def test_values_without_instructions(self):
        shown = {}
        for level in "-O0", "-O2":
            self.compile("upwind.f90", level, "-fno-inline")
            shown[level] = assigned(*self.replies(EXITED + "walk advect"))
        optimised = {key: values for key, values in shown["-O2"].items() if key[1] not in ("i", "k")}
        self.assertIn((self.line("SHARE"), "share"), optimised)
        self.assertEqual(optimised, {key: shown["-O0"][key] for key in optimised})

    def test_retries_of_an_atomic_update(self):
        self.compile("atomic.cpp", "-fopenmp")
        lines, = self.replies(EXITED + "counts atomic.cpp")
        self.assertEqual(counts(lines)[self.line("UPDATE")], 2000)

    def test_lost_subscript(self):
        self.compile("gas.f90", "-O2", "-fno-inline", "-fopenmp")  # with which no counter is derived
        for refused in self.replies(f"break {self.at('SPEED')}; run; wait; continue; wait; -origin mass(i, k); "
                                    "-writes mass(i, k)"):
            self.assertRegex(refused["error"]["message"], r"because i( and k)? (is|are) optimised out here")

    def test_walk_after_a_rebuild(self):
        self.source = "weights.F90"
        for name in self.source, "weights.inc":
            (self.folder / name).write_text((SOURCES / name).read_text())
        self.tool("mpifort", "-g", self.source, "-o", "app")
        (self.folder / "rebuild").write_text(f"sed -i '1i !\\n!' {self.source} && mpifort -g {self.source} -o app\n")
        before, after = self.replies(EXITED + "walk weigh 1; shell sh rebuild; walk weigh")
        self.assertTrue((self.folder / self.source).read_text().startswith("!\n!\n"))
        self.assertEqual(after["text"], before["text"])

    def test_lost_argument(self):
        self.compile("tally.c", "-O2")
        late = self.at("LATE")
        matches, early, refused, named = self.replies(
            EXITED + f"values twice at {late} if limit == 70000; values limit at {late} if twice < 6; "
            f"-values twice at {late} if spent > 0; values spent at {late} if twice < 2")
        self.assertEqual([list(rows(one).values()) for one in (matches, early)], [["140000"], ["0", "1", "2"]])
        self.assertIn("`spent` is optimised out at this line", refused["error"]["message"])
        self.assertIn("has no location for `spent`", str(named["data"]["notes"]))

    def test_running_maximum_and_new_chain(self):
        for level in "-O2", "-O0":
            self.compile("maximum.c", level)
            top, _, chain = self.replies(EXITED + 'goto-output "largest"; origin top[1]; origin unrelated; chain')
            self.assertEqual(links(top)[1:], [(0, self.line("LARGER"), "1e+09")])
            self.assertEqual([(one["expression"], one["value"]) for one in top["data"]["operands"] if not one["index"]],
                             [("table[7]", "1e+09")])
            self.assertEqual([one["value"] for one in chain["data"]["links"]], ["0.125"] * 2)

    def test_wrapper_and_endless_loop(self):
        self.compile("wrapped.f90")
        lines, chain = self.replies(f"break {self.at('LAST')}; run; wait; counts wrapped.f90; origin dt rank 0",
                                    ranks=2)
        self.assertEqual([one["what"] for one in chain["data"]["links"][1:3]],
                         [f"{way} by MPI_Bcast in share, called at {self.at('SHARE')}" for way in ("received", "sent")])
        self.assertEqual([counts(lines).get(self.line(one)) for one in ("ENDLESS", "SHARE", "END")], [None, 3, 0])

    def test_pending_send(self):
        self.compile("pending.c", "-O2")
        chain, = self.replies(f"break {self.at('LAST')}; run; wait; origin in[15000] rank 0", ranks=2)
        self.assertEqual(links(chain)[2:], [(1, self.line("SEND"), "-7"), (1, self.line("FAULT"), "-7")])
        self.assertEqual(chain["data"]["notes"], ["link 4 changes the buffer of MPI_Isend before that send is "
                                                  "complete; the buffer had 50 at the call"])

    def test_pending_send_in_python(self):
        self.source = "pending.py"
        chain, = self.replies(f"break {self.at('LAST')}; run; wait; origin data[15000] rank 0", self.python(),
                              SOURCES / self.source, ranks=2)
        self.assertEqual(links(chain)[-1], (1, self.line("FAULT"), "-7"))

    def test_read_of_a_written_file(self):
        self.compile("restart.c", "-O2", "-w")
        large, small, text = self.replies(
            f"break {self.at('LAST')}; run; wait; origin loaded[2000] rank 0; present; origin few[2] rank 0; present; "
            "origin parsed rank 0", ranks=2)
        for chain, value, reading, writing in ((large, "501", "READ", ["WRITE", "STATE"]),
                                               (small, "102.5", "FEW", ["FLUSH", "BUFFER", "SMALL"])):
            self.assertEqual(links(chain)[1:], [(0, self.line(reading), value),
                                                *((1, self.line(one), value) for one in writing)], chain["text"])
        self.assertEqual([one["what"] for one in large["data"]["links"][1:3]],
                         ["read from byte 16000 of state.bin", "written to state.bin"])
        self.assertEqual(links(text)[1:3], [(0, self.line("SCAN"), "3.8"), (1, self.line("PRINT"), "3.75")],
                         text["text"])
        self.assertIn("3.75", [one["value"] for one in text["data"]["operands"]])

    def test_read_of_a_file_that_is_written_again(self):
        self.compile("restart.f90")
        chain, = self.replies(f"break {self.at('LAST')}; run; wait; origin loaded(7)")
        self.assertEqual(links(chain)[-1], (0, self.line("STATE"), "7.25"), chain["text"])
        self.assertIn(("step", "2"), [(one["expression"], one["value"]) for one in chain["data"]["operands"]])

    def test_read_of_a_file_of_the_good_run(self):
        self.compile("restart.c", "-w")
        self.tool(BUILD / "bin/stopline", "record", "--data=all", "-o", "good.stopline", *job("./app"))
        verbs = f"break {self.at('LAST')}; run; wait; origin loaded[2000] rank 0"
        alone, = self.replies(verbs, "./app", "restart", ranks=2)
        self.assertEqual((links(alone)[-1], alone["data"]["summary"]),
                         ((0, self.line("READ"), "501"), "read from byte 16000 of state.bin"))
        chain, good = self.replies(f"{verbs}; good chain rank 1", "./app", "restart", ranks=2,
                                   options=["--reference", "good.stopline"])
        self.assertEqual(links(chain)[2:], [(1, self.line(one), "501") for one in ("WRITE", "STATE")], chain["text"])
        self.assertEqual(chain["data"]["links"][2]["what"], "in the good run, written to state.bin")
        self.assertIn("2000", [one["value"] for one in good["data"]["reply"]["operands"]])

    def test_python_package(self):
        self.source = "stock.py"
        last = self.at("LAST")
        self.source = "depot/shelf.py"
        listed, method, chain = self.replies(
            f"list {self.at('PART')}; break {last}; run; wait; counts Shelf.rows; origin len(part) rank 0",
            self.python(), "-B", SOURCES / "stock.py")
        self.assertIn(self.line("PART"), [one["line"] for one in listed["data"]["lines"] if "# PART" in one["text"]])
        self.assertEqual(counts(method), {self.line("PLAN") - back: 1 for back in range(3)})
        self.assertEqual(chain["data"]["links"][0]["value"], "3")
        self.assertIn("part = ", chain["data"]["links"][-1]["what"])


if __name__ == "__main__":
    unittest.main()
