"""The verbs `values`, `when`, `goto-visit` and `save-values`."""
import json
import re
import sys
import unittest
from pathlib import Path
from typing import Any

sys.path.append(str(Path(__file__).resolve().parents[1] / "checkpoints"))
from checkpoint_case import BUILD, MPI, NO_RERUN, Case, job  # noqa: E402

SOURCES = Path(__file__).resolve().parent / "programs"
PROGRAMS = BUILD / "tests/e2e/past_values" / MPI
EXITED = "run; wait exited; "


def at(marker: str, source: str = "series.c") -> str:
    lines = (SOURCES / source).read_text().splitlines()
    return f"{source}:{next(i for i, text in enumerate(lines, 1) if re.search(rf'[*!] {marker}', text))}"


def listed(reply: Any, rank: int = 0) -> str:
    """The values of one rank, with a question mark for a missing one."""
    return " ".join(visit.get("value", "?") for visit in reply["data"]["visits"][rank]["values"])


class Tests(Case):
    maxDiff = None

    def debug(self, verbs: str, command: str, *options: object, ranks: int = 1) -> list[Any]:
        """The replies of `values` and `when`."""
        program, *arguments = command.split()
        output = self.script(verbs, "--json", "--debug-log", "log", *NO_RERUN, *options,
                             *job(PROGRAMS / program, *arguments, ranks=ranks))
        return [reply for reply in map(json.loads, re.findall("^{.*", output, re.M))
                if reply["verb"] in ("values", "when")]

    def check(self, command: str, line: str, expected: dict[str, str], by_gdb: int = 0) -> None:
        replies = self.debug(EXITED + "; ".join(f"values {text} at {line}" for text in expected), command)
        self.assertEqual({reply["data"]["expression"]: listed(reply) for reply in replies}, expected)
        self.assertEqual(len(re.findall("gdb evaluates.*", (self.folder / "log").read_text())), by_gdb)

    C_VALUES = {"energy": "2 4 8 16", "cell->weight": "0 0.1 0.2 0.3", "cell[0].history[step % 3] / 4": "0.5 1 2 4",
                "cell->next->id": "? -1 ? -3", "counter": "4294967292 4294967294 0 2",
                "grid[step][2] + 1": "1 101 201 301", "step > 1 && !isnan(energy)": "0 0 1 1"}

    def test_c(self) -> None:
        self.check("series_O0 4", at("STEP"), self.C_VALUES | {"step << 2": "0 4 8 12"}, by_gdb=1)

    def test_optimised_c(self) -> None:
        self.check("series_O2 4", at("STEP"), self.C_VALUES)

    def test_inlined_copies(self) -> None:
        for level in ("O0", "O2"):
            self.check(f"series_{level} 2", at("INLINED"), {"10 * step + copy": "1 2 3 11 12 13"})

    def test_calls_and_text(self) -> None:
        self.check("series_O0 2", at("STEP"), {"scaled(energy)": "20 40", "cell->history": "{2, 0, 0} {2, 4, 0}"},
                   by_gdb=1)

    CXX_VALUES = {"steps": "1 2 3", "m_values[steps - 1]": "100 121 144", "this->m_values.size()": "1 2 3",
                  "m_values.at(1)": "? 121 121", "shift[1]": "10 11 12", "gravity": "10 11 12"}

    def test_cxx(self) -> None:
        self.check("members_O0", at("ADVANCE", "members.cpp"), self.CXX_VALUES | {"this->at(0)": "100 100 100"})

    def test_optimised_cxx(self) -> None:
        self.check("members_O2", at("ADVANCE", "members.cpp"), self.CXX_VALUES)

    FORTRAN_VALUES = {"U(2, 2)": "6 18 36", "u(3, 1)": "? ? ?", "cycle_count": "10 20 30",
                      "p%path(2) ** 2 .gt. 0.5d0": "0 1 1"}

    def test_fortran(self) -> None:
        self.check("fields_O0", at("STEP", "fields.f90"), self.FORTRAN_VALUES)
        self.check("fields_O0", at("RELAX", "fields.f90"), {"v(i - 1, 2)": "0 2 4 0 6 12 0 12 24"})

    def test_optimised_fortran(self) -> None:
        self.check("fields_O2", at("STEP", "fields.f90"), self.FORTRAN_VALUES)
        self.check("fields_O2", at("RELAX", "fields.f90"), {"cycle_count": "10 10 10 20 20 20 30 30 30"})

    def check_threads(self, program: str, optimised: bool = False) -> None:
        line = at("CELL", "team.c")
        marks, cells, shifted, when = self.debug(
            EXITED + f"values number at {at('MARK', 'team.c')}; "
            f"values cells[i] at {line}; values i << 1 at {line}; when cells[i] == 38 at {line}; "
            "expect print cells[4] = 38; expect print cells[5] = 15", program)
        self.assertEqual(sorted(map(int, listed(marks).split())), [0, *range(10, 16), *range(20, 26)])
        by_thread: dict[int, list[str]] = {}
        for visit in cells["data"]["visits"][0]["values"]:
            by_thread.setdefault(visit["thread"], []).append(visit["value"])
        self.assertEqual(by_thread[0], ["10", "11", "30", "32"])
        self.assertEqual(sorted(by_thread.values())[1:], [["12", "13", "34", "36"], ["14", "15", "38", "40"]])
        if not optimised:  # the line has no code then, and gdb already sees the next i
            self.assertEqual(sorted(map(int, listed(shifted).split())), sorted([0, 2, 4, 6, 8, 10] * 2))
        self.assertNotEqual(when["data"]["visits"][0]["values"][0]["thread"], 0)

    def test_threads(self) -> None:
        self.check_threads("team_O0")

    def test_optimised_threads(self) -> None:
        self.check_threads("team_O2", optimised=True)

    def test_ranks_and_intervals(self) -> None:
        energy, when, token, never = self.debug(
            EXITED + f"values energy at {at('STEP')}; save-values out.csv; goto-visit 7 rank 2; "
            f"expect print step rank 2 = 6; when energy > 40 at {at('STEP')} rank 1-2; "
            "expect print energy rank 2 = 48; "
            f"when token >= 0 at {at('TOKEN')}; expect print token rank 1 = 0; -when energy < 0 at {at('STEP')}",
            "series_O0 30", "--checkpoint-interval", "8events", ranks=3)
        for rank in range(3):
            self.assertEqual([float(text) for text in listed(energy, rank).split()],
                             [(rank + 1) * 2.0 ** step for step in range(1, 31)])
        self.assertEqual(energy["text"][31], "[1] visit 2: 8")
        self.assertEqual((self.folder / "out.csv").read_text().splitlines()[:3],
                         ["rank,visit,event,thread,value", "0,1,2,0,2", "0,2,4,0,4"])
        self.assertEqual(when["text"],
                         ["[1] first holds at visit 5", "[2] first holds at visit 4, where the rank now stands"])
        self.assertEqual([line for line in token["text"] if "stands" in line],
                         ["[1] first holds at visit 1, where the rank now stands"])
        self.assertEqual(never["error"]["message"], "the condition held at no past visit of that line")

    def test_the_past_ends_at_the_live_stop(self) -> None:
        query = f"values step at {at('STEP')}"
        replies = self.debug(f"break {at('INLINED')} if step == 3; run; wait; {query}; goto-visit 2; {query}; present; "
                             f"delete all; break {at('END')}; continue; wait; {query}", "series_O0 101")
        self.assertEqual([listed(reply) for reply in replies], ["0 1 2 3"] * 2 + [" ".join(map(str, range(101)))])

    def test_mistakes(self) -> None:
        unknown, nowhere, usage, moved = self.debug(
            EXITED + f"-values enrgy at {at('STEP')}; -values step at other.c:3; -values step series.c:3; "
            f"values step at {at('NO CODE')}", "series_O0 2")
        self.assertIn('No symbol "enrgy"', unknown["error"]["message"])
        self.assertIn("has no code at or after other.c:3", nowhere["error"]["message"])
        self.assertIn("usage: values EXPRESSION[, ...] [at FILE:LINE", usage["error"]["message"])
        self.assertEqual(listed(moved), "0 1")
        self.assertRegex(moved["text"][-1], rf"has no code, so {at('STEP')} was used")

    def test_partial_results_and_cancel(self) -> None:
        slow, quick = self.debug(
            EXITED + f"-values step at {at('STEP')} within 1; cancel; values token at {at('TOKEN')}",
            "series_O2 900000", "--checkpoint-interval", "1000000events")
        self.assertEqual(slow["error"]["code"], "timeout")
        steps = listed(slow).split()
        self.assertEqual(steps, [str(step) for step in range(len(steps))])
        self.assertEqual(len(listed(quick).split()), 1)


if __name__ == "__main__":
    unittest.main()
