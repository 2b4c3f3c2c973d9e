"""`diff-values`: an array section in runs with different numbers of ranks or threads."""
import json
import re
import sys
import unittest
from pathlib import Path
from typing import Any

sys.path.append(str(Path(__file__).resolve().parents[1] / "checkpoints"))
from checkpoint_case import BUILD, MPI, NO_RERUN, Case, job  # noqa: E402

SOURCES = Path(__file__).resolve().parent / "programs"
PROGRAMS = BUILD / "tests/e2e/comparing" / MPI
INTERIOR = "plate.u[j * 6 + i] for j = 1:plate.rows + 1, i = 0:6"


def at(marker: str, source: str = "plate.cpp") -> str:
    lines = (SOURCES / source).read_text().splitlines()
    return f"{source}:{next(i for i, text in enumerate(lines, 1) if re.search(rf'[*!] {marker}', text))}"


class Tests(Case):
    maxDiff = None

    def record(self, program: str, ranks: int, *arguments: str, name: str = "good") -> None:
        self.stopline("record", "--data=all", "-o", name, *job(PROGRAMS / program, *arguments, ranks=ranks))

    def replies(self, verbs: str, *command: object) -> list[Any]:
        output = self.script(verbs, *NO_RERUN, "--json", "--reference", "good", *command)
        return [reply for reply in map(json.loads, re.findall("^{.*", output, re.M))
                if reply["verb"].startswith(("diff", "operand"))]

    def debug(self, verbs: str, program: str, ranks: int, *arguments: str) -> list[Any]:
        return self.replies(f"run; wait exited; {verbs}", *job(PROGRAMS / program, *arguments, ranks=ranks))

    def regions(self, reply: Any) -> tuple[int, list[tuple[int, int, str]]]:
        difference = reply["data"]["difference"]
        return difference["number"], [(one["rank"], one["count"], one["section"])
                                      for one in difference["bad"]["regions"]]

    def test_halo(self) -> None:
        self.record("plate_O2", 2)
        found, second = self.debug(f"diff-values {INTERIOR} at {at('STEPPED')}; diff-element 2", "plate_O2", 3, "halo")
        self.assertEqual(self.regions(found), (3, [(1, 6, "plate.u[j * 6 + i] for j = 3, i = 0:6")]))
        self.assertEqual((found["data"]["agreeing"], found["data"]["values"]), (2, 120))
        for reply, element in zip((found, second), found["data"]["difference"]["bad"]["elements"]):
            links = reply["data"]["links"]
            self.assertEqual((links[0]["value"], element["partner"]["rank"]), (element["value"], 1))
            self.assertEqual(element["partner"]["expression"], element["expression"].replace("j = 3", "j = 2"))
            self.assertEqual(f"plate.cpp:{links[-1]['location']['line']}", at("RELAX"))

    def verdict(self, ranks: int, fault: str, options: str = "") -> tuple[str, str, str]:
        self.record("plate", 1, fault)
        verbs = f"diff-values {INTERIOR} at {at('STEPPED')}{options}; -operand auto"
        verdict = [one for one in self.debug(verbs, "plate", ranks, fault) if one["ok"]][-1]["data"]["verdict"]
        return verdict["reason"], *(f"plate.cpp:{verdict[run]['location']['line']}" for run in ("bad", "good"))

    def test_verdict_on_a_message(self) -> None:
        reason, *places = self.verdict(3, "halo")
        self.assertRegex(reason, "^this value goes through a message only in the bad run")
        self.assertEqual(places, [at("UPWARDS"), at("RELAX")])

    def test_verdict_on_a_missing_store(self) -> None:
        self.assertEqual(self.verdict(3, "remainder")[::2],
                         ("the runs have stored this value from different statements", at("RELAX")))

    def test_verdict_on_a_local_size(self) -> None:
        self.assertEqual(self.verdict(2, "size"),
                         ("this statement depends on the layout through plate.rows", at("SCALE"), at("SCALE")))

    def test_verdict_on_a_thin_halo(self) -> None:
        reason, *places = self.verdict(2, "thin")
        self.assertRegex(reason, r"^this statement has filled the neighbours of u\[41\] from a message, but not that")
        self.assertEqual(places, [at("UNPACK"), at("RELAX")])

    def test_verdict_on_a_branch(self) -> None:
        self.assertEqual(self.verdict(2, "choice"),
                         ("this statement depends on the layout through at", at("CHOICE"), at("CHOICE")))

    def test_verdict_on_a_conditional_store(self) -> None:
        reason, *places = self.verdict(2, "source")
        self.assertIn("hold for this element only in the bad run", reason)
        self.assertEqual(places, [at("SOURCE")] * 2)

    def test_verdict_below_the_tolerance(self) -> None:
        """The result exceeds it only after a subtraction."""
        self.assertEqual(self.verdict(2, "cancel", " rtol 1e-6"),
                         ("this statement depends on the layout through plate.rows", at("NUDGE"), at("NUDGE")))

    def test_verdict_after_several_updates(self) -> None:
        self.assertEqual(self.verdict(2, "sweeps")[1], at("FIRST_SWEEP"))

    def test_branch_between_registers(self) -> None:
        self.record("plate_O2", 1, "limiter")
        reply = self.debug(f"diff-values {INTERIOR} at {at('STEPPED')}; operand auto", "plate_O2", 2, "limiter")[-1]
        links = [(f"plate.cpp:{one['location']['line']}", one["what"].split()[0]) for one in reply["data"]["links"]]
        self.assertEqual(links[1:3], [(at("LIMIT"), "decided:"), (at("SHARE"), "assigned")], reply["text"])

    def test_remainder(self) -> None:
        self.record("plate", 1)
        short, rows, members, ragged = self.debug(
            f"diff-values plate.u[6:6 * (plate.rows + 1)] at {at('STEPPED')}; "
            f"diff-values plate.next[j * 6:j * 6 + 6] at {at('ROW')}; "
            f"diff-values plate.probes[:].heat at {at('STEPPED')}; diff-values plate.ages at {at('STEPPED')}",
            "plate", 3, "remainder")
        self.assertEqual(self.regions(short), (1, [(0, 6, "plate.u[24:30]")]))
        self.assertEqual(rows["data"]["per"], "round")
        difference = rows["data"]["difference"]
        self.assertEqual((difference["bad"]["values"], difference["bad"]["unmatched"]), (54, 0))
        self.assertEqual(difference["good"]["regions"], [{"rank": 0, "count": 6, "section": "plate.next[24:30]"}])
        self.assertEqual(self.regions(members), (1, [(0, 1, "plate.probes[3].heat")]))
        self.assertEqual((ragged["data"]["difference"], ragged["data"]["values"]), (None, 40))

    def test_tolerance(self) -> None:
        self.record("plate", 1)
        verb = f"diff-values {INTERIOR} at {at('STEPPED')}"
        exact, near, far = self.debug(f"{verb}; {verb} rtol 2e-13; {verb} rtol 1e-9", "plate", 2, "rounding")
        self.assertEqual(self.regions(exact), (1, [(1, 30, "plate.u[j * 6 + i] for j = 1:6, i = 0:6")]))
        self.assertIn("this may be rounding", " ".join(exact["data"]["warnings"]))
        for reply in near, far:
            self.assertEqual((reply["data"]["difference"], reply["data"]["agreeing"]), (None, 4))

    def test_threads(self) -> None:
        self.record("plate", 1, "threads")
        self.environment.update(OMP_NUM_THREADS="2", OMP_WAIT_POLICY="passive")
        whole, rows = self.debug(f"diff-values {INTERIOR} at {at('STEPPED')}; "
                                 f"diff-values plate.next[j * 6:j * 6 + 6] at {at('ROW')}", "plate", 1, "threads")
        self.assertEqual(self.regions(whole), (2, [(0, 30, "plate.u[j * 6 + i] for j = 6:11, i = 0:6")]))
        self.assertEqual((rows["data"]["per"], self.regions(rows)), ("round", (2, [(0, 30, "plate.next[36:66]")])))

    def test_fortran_in_an_opened_recording(self) -> None:
        self.record("slabs", 2)
        self.record("slabs", 3, "wrong", name="bad")
        line = at("STEPPED", "slabs.f90")
        field, pairs = self.replies(f"diff-values U(1:4,:,1:nz) at {line}; diff-values z at {line}", "open", "bad")
        self.assertEqual(self.regions(field), (2, [(1, 32, "u(1:4,-1:2,1:2)")]))
        self.assertEqual(field["data"]["links"][-1]["location"]["line"], int(at("FILL", "slabs.f90")[10:]))
        self.assertEqual([(one["expression"], one["value"]) for one in pairs["data"]["difference"]["bad"]["elements"]],
                         [("imaginary part of z(1)", "130"), ("imaginary part of z(2)", "140")])

    def test_unfinished_run_and_refusals(self) -> None:
        self.record("plate", 2)
        line = at("STEPPED")
        wrong = {"nothing[0:2]": "`nothing` is unknown", "plate.probes": "the elements are structures",
                 "plate.u[0:1000]": "subscript out of bounds", "plate.u[0:2": "a bracket is not closed",
                 "argv[:]": "a pointer has no length", "plate.u[0:2] * 2": "arithmetic needs a counter"}
        verbs = "; ".join(f"-diff-values {section} at {line}" for section in wrong)
        first, *refused = self.replies(f"break {line} if step == 3; run; wait; "
                                       f"diff-values {INTERIOR} at {line}; {verbs}",
                                       *job(PROGRAMS / "plate", ranks=3))
        self.assertEqual((first["data"]["difference"], first["data"]["agreeing"]), (None, 2))
        self.assertIn("the bad run has 2 visits, and the good run 4", first["data"]["warnings"])
        for reply, text in zip(refused, wrong.values(), strict=True):
            self.assertIn(text, json.dumps(reply["error"]))

    def test_whole_plain_array(self) -> None:
        self.record("plate", 1)
        replies = self.debug(f"diff-values stencil at {at('STEPPED')}; diff-values stencil[1][:] at {at('STEPPED')}",
                             "plate", 1)
        self.assertEqual([(one["data"]["difference"], one["data"]["values"]) for one in replies],
                         [(None, 24), (None, 12)])

    def test_restart(self) -> None:
        self.record("restarts", 2, "every=4")
        line = at("STEPPED", "restarts.c")
        reply, = self.debug(f"diff-values now.v[1:7] at {line}", "restarts", 2, "from=4")
        self.assertEqual((reply["data"]["difference"], reply["data"]["agreeing"]), (None, 8))

    def test_many_ranks_of_the_good_run(self) -> None:
        """Not all of them stay open until their values are needed."""
        self.record("plate", 10)
        reply, = self.debug(f"diff-values {INTERIOR} at {at('STEPPED')}", "plate", 3, "halo")
        self.assertEqual(reply["data"]["difference"]["good"]["regions"],
                         [{"rank": 6, "count": 6, "section": "plate.u[j * 6 + i] for j = 1, i = 0:6"}])


if __name__ == "__main__":
    unittest.main()
