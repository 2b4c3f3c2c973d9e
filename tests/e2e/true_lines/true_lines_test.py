"""Each answer names the statement that ran, and has no false doubt."""
import json
import re
import shutil
import subprocess
import sys
import unittest
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[1] / "trust"))
from trust_case import MPI, TrustCase, job, visits  # noqa: E402

SOURCES = Path(__file__).resolve().parent / "programs"
COMPILERS = {".c": "mpicc", ".cpp": "mpicxx", ".f90": "mpif90"}
TO_END = "catch MPI_Finalize; run; wait"


def branches(reason):
    return [(one["location"]["line"], one["towards"], one["count"]) for one in reason["branches"]]


class Tests(TrustCase):
    def build(self, source, *options):
        self.source = SOURCES / source
        compiler = COMPILERS[self.source.suffix]
        subprocess.run([shutil.which(f"{compiler}.{MPI}") or compiler, "-g", "-w", self.source, *options, "-o", "app"],
                       cwd=self.folder, check=True, timeout=120)

    def ask(self, verbs, *arguments, ranks=1):
        """All replies of each verb."""
        self.output = self.script(verbs, "--json", *(arguments or job("./app", ranks=ranks)))
        found = {}
        for reply in map(json.loads, re.findall('^{".*', self.output, re.M)):
            found.setdefault(reply.get("verb"), []).append(reply)
        return found

    def counts(self, reply):
        found = (re.match(r" *(\d+) +~?(\d+) ", text) for text in reply["text"])
        return {int(one[2]): int(one[1]) for one in found if one}

    def test_spill(self):
        self.build("spill.c", "-O2")
        chain = self.ask(f"{TO_END}; origin weight[3]; operand 1")["operand"][0]["data"]
        self.assertEqual([(one["location"]["line"], one["value"]) for one in chain["links"]],
                         [(self.line("first = weight[0]"), "0")], self.output)
        self.assertEqual([(one["expression"], one["value"]) for one in chain["operands"] if not one["index"]],
                         [("weight[0]", "0.75")])
        self.assertEqual(chain["notes"], [])

    def test_merged_calls(self):
        self.build("merged_calls.f90", "-O2", "-fno-inline")
        lines = sorted([self.line("MPI_SUM"), self.line("MPI_MIN")])
        got = self.ask(f"{TO_END}; events 0 3 3; origin share rank 0; operand auto; save run.stopline", ranks=2)
        place = got["events"][0]["data"]["events"][0]["location"]
        self.assertEqual(sorted([place["line"], *place["otherLines"]]), lines)
        self.assertRegex(got["events"][0]["text"][0], rf"merged_calls.f90:{place['line']} or {place['otherLines'][0]}$")
        self.assertRegex(self.output, rf"{self.at('MPI_SUM')}  21.5  reduced by MPI_Allreduce")
        self.assertRegex(self.ask("events 0 3 3", "open", "run.stopline")["events"][0]["text"][0], r"\(approximate\)$")
        explained = self.stopline("explain", "--number", "points", *job("./app"), code=None)
        self.assertRegex(explained, rf"{self.at('MPI_SUM')} .*reduced by MPI_Allreduce")
        self.assertNotIn("MPI_MIN", explained)

    def test_lost_copy(self):
        self.build("lost_copy.cpp", "-O2")
        explained = self.stopline("explain", *job("./app"), code=None)
        self.assertIn("It is computed from 0 / 0 in line " + str(self.line("g.u[i] = ")), explained)
        self.assertRegex(explained, r"traced .* with .* = 1, g.dx = 0")
        self.assertNotRegex(explained, r"g\.u\[(-\d|\d\d)")

    def test_wide_store(self):
        self.build("wide_store.c", "-O2")
        self.stopline("record", "--data=all", "-o", "good.stopline", *job("./app"))
        run = "--reference", "good.stopline", *job("./app", "other")
        got = self.ask(f"{TO_END}; origin grid[1].x rank 0; present; diff-origin; operand auto; chain", *run)
        members = [self.line(f"c[i].{name} -=") for name in ("mass", "x", "y", "z")]
        for verb in "origin", "operand", "chain":
            link, = (one for one in got[verb][0]["data"]["links"] if "otherLines" in one)
            self.assertEqual(sorted([link["location"]["line"], *link["otherLines"]]), members)
            self.assertIn("may be at line", str(got[verb][0]["data"]["notes"]))
        self.assertRegex(self.stopline("explain", *run, code=None), r"may be at line [\d or]+ instead")

    def test_new_object(self):
        """One store sets the zeros of a new object and the members that the next statements assign."""
        self.build("new_object.cpp", "-O2")
        exact = {"local.mass": "local.mass =", "local.heat": "Cell local", "local.owner": "Cell local"}
        # The debug information does not have these pointers yet, so both statements remain candidates.
        likely = {"cell.heat": "<Cell>()", "cell.id": "cell->id =", "field[1]": "<double[]>",
                  "counts[1]": "counts[1] ="}
        got = self.ask(f"break {self.at('printf')}; run; wait; " + "; ".join(f"writes {one}" for one in exact | likely))
        for (name, text), reply in zip((exact | likely).items(), got["writes"], strict=True):
            first = reply["data"]["writes"][0]["rows"][-1]["location"]["line"]
            others = list(map(int, re.findall(r"may be at line (\d+) instead", str(reply["data"]["notes"]))))
            self.assertIn(self.line(text), [first, *others], name)
            self.assertLessEqual(len(others), name in likely, name)

    def test_abort_in_cold_code(self):
        """The compiler moves the call of abort out of the function, but its variables keep their past."""
        self.build("cold_abort.c", "-O2")
        got = self.ask("run; wait; writes state.sum; origin state.sum")
        self.assertEqual([one["value"] for one in got["writes"][0]["data"]["writes"][0]["rows"]], ["0", "1", "3", "6"])
        self.assertEqual(got["origin"][0]["data"]["links"][-1]["location"]["line"], self.line("sum += "))

    def test_first_line(self):
        self.build("first_line.c", "-O2")
        walks = self.ask("break advance; run; wait; walk; continue; wait; continue; wait; walk")["walk"]
        for walk, dt in zip(walks, (1, 3), strict=True):
            self.assertRegex(walk["text"][0], rf"advance\(f = 0x\S+, dt = {dt}\)$")
            self.assertEqual([text.strip() for text in walk["text"][2:3]], ["has not returned"])

    def test_last_pass(self):
        self.build("last_pass.cpp", "-O2")
        got = self.ask("break advance ignore 19; run; wait; origin a.cells[1762]; walk; "
                       "present; origin a.cells[1761]; walk")
        for walk, passes in zip(got["walk"], (39, 38), strict=True):
            self.assertRegex("\n".join(walk["text"]), rf" {passes} +{self.line('b[m + 1][j] =')}  b\[m \+ 1\]")

    def test_copied_guard(self):
        self.build("copied_guard.c", "-O2")
        got = self.ask(f"{TO_END}; why {self.at('total += step')}; why {self.at('  on_two(step);')}; "
                       f"why {self.at('MPI_Barrier')}")
        *skipped, barrier = (one["data"]["reasons"][0] for one in got["why"])
        self.assertEqual([branches(one) for one in skipped], [[(self.line("rank == 2"), False, 20)]] * 2)
        self.assertEqual((barrier["runs"], {one[0] for one in branches(barrier)}), (20, {self.line("for (")}))

    def test_spin(self):
        for level in "-O2", "-O0":
            self.build("spin.c", level)
            got = self.ask(f"tbreak sweep rank 1; run; wait stopped 1; continue; sleep 2; pause; "
                           f"why {self.at('i = next[i]')} rank 1; why", ranks=2)
            named, plain = ([one for one in reply["data"]["reasons"] if one["rank"] == 1][0] for reply in got["why"])
            self.assertEqual((named["runs"], plain["runs"], plain["uncalled"]), (6, 0, []), self.output)
            for reason in named, plain:
                last = reason["branches"][-1]
                self.assertEqual((last["location"]["line"], last["towards"]), (self.line("if (member[i])"), False))
                self.assertEqual([(one["expression"], one["value"]) for one in last["operands"]],
                                 [("member[i]", "0"), ("i", "6")])

    def expect_stop_at_last_call(self):
        got = self.ask(f"break {self.at('MPI_Finalize')}; run; wait; expect where 0 {self.at('MPI_Finalize')}; "
                       f"print u(2); walk; continue; wait exited; counts {self.source.name}")
        self.assertEqual(got["print"][0]["text"], ["[0] u(2) = 7"])
        walked = "\n".join(got["walk"][0]["text"])
        self.assertRegex(walked, rf"  1 +{self.line('MPI_Init(e)')}  call MPI_Init")
        self.assertNotRegex(walked, "MPI_Finalize|end program")
        counts = self.counts(got["counts"][0])
        self.assertEqual([counts[self.line(text)] for text in ("MPI_Init(e)", "u = 7", "MPI_Finalize")], [1, 1, 1])
        return counts

    def test_last_call(self):
        self.build("last_call.f90")
        self.assertEqual(self.expect_stop_at_last_call()[self.line("end program")], 1)

    def test_lent_line(self):
        self.build("lent_line.f90")
        self.assertEqual(self.expect_stop_at_last_call()[self.line("sum(u)")], 1)

    def test_end_of_loop(self):
        self.build("end_of_loop.f90")
        place, used = self.at("end do"), self.line("MPI_Finalize")
        output = self.script(f"break {place} if step == 3; run; wait exited; breakpoints", *job("./app", ranks=1))
        self.assertIn(f"Line {used - 1} has no code, so breakpoint 1 stops at line {used}.", output)
        self.assertIn(f"1 {place} if step == 3 (moved to line {used}) hits 0", output)

    def test_crash_after_call(self):
        self.build("crash_after_call.c", "-O2")
        writes = self.ask("run; wait stopped 1; writes state.group rank 1", ranks=2)["writes"][0]
        self.assertIn("state.group was written once", writes["text"][0])
        self.assertEqual(writes["data"]["notes"], [])
        self.expect_no_doubt(writes)

    def expect_values_without_doubt(self, expression, line, values):
        reply = self.ask(f"{TO_END}; values {expression} at {self.at(line)}")["values"][0]
        self.assertEqual(visits(reply), values)
        self.assertNotIn("wrong values", self.output)

    def test_uncompiled_assignment(self):
        self.build("uncompiled.c", "-O2")
        self.expect_values_without_doubt("all", "printf", [1])

    def test_assignment_in_region(self):
        self.build("region.c", "-O2", "-fopenmp")
        self.expect_values_without_doubt("sum", "MPI_Allreduce", [915, 1891])

    def test_later_error_check(self):
        """The way to a call that never returns does not lead to the code behind that call."""
        self.build("usage.c", "-O2")
        why = self.ask(f"{TO_END}; why {self.at('FILE_NAME')}", *job("./app", "-i", "x", "-t", "2", ranks=1))["why"][0]
        lines = [line for line, *_ in branches(why["data"]["reasons"][0])]
        self.assertEqual(max(lines), self.line("FILE_NAME") - 1)

    def test_later_test(self):
        self.build("later_test.c", "-O2")
        why = self.ask(f"{TO_END}; why {self.at('INNER')}", *job("./app", ranks=1))["why"][0]
        lines = {line for line, *_ in branches(why["data"]["reasons"][0])}
        self.assertEqual(lines, {self.line("INNER") - 1, self.line("INNER")})

    def test_argument_of_merged_call(self):
        self.build("merged_argument.c", "-O2")
        for kind in "sparse", "dense":
            got = self.ask(f"{TO_END}; origin cells; operand 1", *job("./app", kind, ranks=1))
            self.assertEqual(got["operand"][0]["data"]["links"][-1]["location"]["line"], self.line(kind.upper()))

    def test_shared_end_of_inlined_call(self):
        self.build("shared_tail.c", "-O2", "-Wl,--no-as-needed", "-lm")
        data = self.ask(f"{TO_END}; values cell at {self.at('DOWN')}")["values"][0]["data"]
        is_marked = any("may give wrong values for cell" in note for note in data["notes"])
        shown = [one["value"] for one in data["visits"][0]["values"] if "value" in one]
        self.assertEqual(shown not in ([], ["1", "3", "5"]), is_marked, data)

    def test_borrowed_store(self):
        self.build("borrowed_store.f90", "-O2")
        got = self.ask(f"{TO_END}; writes dt; why {self.at('code = 22')}; origin dt")
        first, second = self.line("dt = a"), self.line("dt = b")
        link = got["origin"][0]["data"]["links"][-1]
        self.assertIn(sorted([link["location"]["line"], *link.get("otherLines", [])]), ([first], [first, second]))
        self.assertRegex(str(got["writes"][0]["data"]["notes"]), f"at line {first} may be at line {second} instead")
        why = got["why"][0]["data"]
        self.assertEqual(why["reasons"][0]["uncalled"], [])
        self.assertRegex(str(why["notes"]), "has run an inlined copy of choose .* may have run there")

    def test_updated_operand(self):
        self.build("updated_operand.c", "-O2", "-Wl,--no-as-needed", "-lm")
        got = self.ask(f"{TO_END}; goto-time-step 3; origin speed; operand 1")
        root, update = got["origin"][0]["data"], got["operand"][0]["data"]
        self.assertEqual([(one["expression"], one["value"]) for one in root["operands"]], [("energy", "7")])
        self.assertEqual(update["links"][-1]["location"]["line"], self.line("energy -="))
        self.assertNotIn("a sum of", self.output)
        explained = self.stopline("explain", *job("./app"), code=None)
        self.assertIn("-nan assigned to speed, with energy = -0.5", explained)
        self.assertNotRegex(explained, rf"before the loop|{self.at('printf(')} .* computed")

    def test_merged_branches(self):
        self.build("merged_branches.c", "-O2")
        got = self.ask(f"{TO_END}; why {self.at('a + 7')}; counts {self.source.name}; "
                       f"why {self.at('SECOND')}; walk pick")
        for verb in "why", "counts":
            self.assertIn(f"may share the code of {self.at('a + 7')} with other", str(got[verb][0]))
        self.assertNotIn("may share", str(got["why"][1]))
        self.assertEqual(re.findall("FIRST|SECOND", "\n".join(got["walk"][0]["text"])), ["SECOND"])

    def test_worker_call(self):
        self.build("worker_call.c", "-O2", "-fopenmp")
        got = self.ask(f"{TO_END}; writes total all", "--env", "OMP_WAIT_POLICY=passive", *job("./app", ranks=1))
        self.assertEqual(re.findall(r"visit \d+: (\d+) at", "\n".join(got["writes"][0]["text"])), list("123456"))


if __name__ == "__main__":
    unittest.main()
