"""The judge of real programs, on written answers about a small function. No program runs."""
import sys
import tempfile
import unittest
from pathlib import Path

SUITE = Path(__file__).resolve().parents[2] / "suite"
sys.path += [str(SUITE), str(SUITE / "real")]
import real_scores as scores  # noqa: E402
from real_scores import MARKED, OPTIMISED_OUT, PARTLY_CHECKED, REFUSED, RIGHT, WRONG  # noqa: E402
from witnesses import LineFacts  # noqa: E402

SOURCE = """\
void kernel(double *u, int n, int on) {
  for (int i = 0; i < n; i++) {
    if (u[i] > 0)
      u[i] = u[i] * 2;
    if (on)
      u[i] = 5;
    if (n < 0)
      u[i] = 6;
  }
}
"""
GENERAL = "rank 0 runs optimised code here, in which visits can be merged and stores can be moved"
PENDING = "rank 0 may give wrong values for {}, because the assignment at line 273 may still be pending"
FALSE = -98765
VISITS = [1.0, 2.0, 3.0, 4.0, 5.0, 6.0, 7.0]


def write(number, line, by_mpi=False):
    return {"number": number, "lines": [["k.c", line], ["k.c", 2]], "by_mpi": by_mpi, "step": 3}


class Tests(unittest.TestCase):
    def setUp(self):
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.file = f"{folder.name}/k.c"
        Path(self.file).write_text(SOURCE)

    def at(self, line):
        return {"file": self.file, "line": line}

    def place(self, is_optimised, count=7, line=4, **task):
        counts = {2: (11, [10, 1]), 3: (10, [7, 3]), 4: (count, []), 5: (10, [10, 0]), 6: (10, []), 8: (0, [])}
        lines = {(self.file, one): LineFacts(*facts, "kernel", 1, 1) for one, facts in counts.items()}
        visits = [{"call": 1, "numbers": {"u[i]": one + 1.0}, "assigned": 2 * (one + 1.0)}
                  for one in range(min(count, 100))]
        task = {"file": self.file, "line": line, "first": line, "last": line, "operands": ["u[i]"], "target": "u[i]",
                "most": 100, "visit": 2, "visits": {"0": visits},
                "writes": [write(1.0, 6), write(2.0, 4), write(4.0, 4)], **task}
        return scores.Place("", 0, task, lines, is_optimised)

    def expect(self, score, *cases):
        for number, (expected, data, place) in enumerate(cases):
            with self.subTest(case=number):
                self.assertEqual(score(data, place), expected)

    def test_counts(self):
        def counts(is_exact, **by_line):
            return {"lines": [{**self.at(int(name[4:])), "counts": [count], "exact": is_exact}
                              for name, count in by_line.items()]}

        self.expect(scores.score_counts,
                    (RIGHT, counts(True, line3=10, line4=7), self.place(False)),
                    (MARKED, counts(False, line4=4), self.place(True)),
                    (WRONG, counts(False, line4=0), self.place(True)),
                    (WRONG, counts(False, line4=987654), self.place(True)),
                    (OPTIMISED_OUT, counts(False, line2=11), self.place(True)),
                    (WRONG, counts(True, line3=999, line4=7), self.place(False)),
                    (RIGHT, counts(False, line8=0), self.place(True, line=8)),
                    (WRONG, counts(False, line8=10), self.place(True, line=8)))

    def test_why(self):
        def why(runs, is_exact, *branches):
            return {"notes": [] if is_exact else [GENERAL], "reasons": [{
                "line": 4, "runs": runs, "exact": is_exact, "branches": [
                    {"location": self.at(line), "towards": towards, "count": count,
                     "operands": [{"expression": "u[i]", "value": str(one)} for one in values]}
                    for line, towards, count, *values in branches]}]}

        self.expect(scores.score_why,
                    (RIGHT, why(7, True, (3, True, 7, 7), (3, False, 3, -1)), self.place(False)),
                    (WRONG, why(7, True, (3, False, 7), (3, True, 3)), self.place(False)),
                    (WRONG, why(7, True, (3, True, 7), (5, True, 10)), self.place(False)),
                    (WRONG, why(7, True, (3, True, 7, FALSE)), self.place(False)),
                    (WRONG, why(7, True, (3, True, 0)), self.place(False)),
                    (WRONG, why(0, False), self.place(True)))

    def test_values(self):
        def values(numbers, *notes):
            return {"visits": [{"location": self.at(4), "values": [{"value": str(one)} for one in numbers]}],
                    "notes": notes}

        hundred = [one + 1.0 for one in range(100)]
        self.expect(scores.score_values,
                    (RIGHT, values(VISITS), self.place(False)),
                    (PARTLY_CHECKED, values(hundred + [FALSE] * 400), self.place(False, 500)),
                    (OPTIMISED_OUT, values(VISITS[::2], GENERAL), self.place(True)),
                    (WRONG, values(VISITS[::-1], GENERAL), self.place(True)),
                    (WRONG, values([1.0] * 7, GENERAL), self.place(True)),
                    (WRONG, values(hundred[:12] + [FALSE] * 488, GENERAL), self.place(True, 500)),
                    (WRONG, values([], GENERAL), self.place(True)),
                    (MARKED, values([], GENERAL, "rank 0 may have run the line without a visit"), self.place(True)),
                    (WRONG, values([FALSE] * 7, GENERAL, PENDING.format("other")), self.place(True)),
                    (MARKED, values([FALSE] * 7, GENERAL, PENDING.format("u[i]")), self.place(True)),
                    (WRONG, values([one * (1 + 5e-8) for one in VISITS]), self.place(False)),
                    (RIGHT, values([3.0]), self.place(False, step=2, visits={"0": [{"numbers": {"u[i]": 3.0}}]})),
                    (WRONG, values([4.0]), self.place(False, step=2, visits={"0": [{"numbers": {"u[i]": 3.0}}]})))

    def test_print(self):
        def lost(**last):
            return {"values": [{"value": "<optimized out>", "lastValues": [
                {"value": str(FALSE), "earlierIteration": False, **last}] if last else []}]}

        self.expect(scores.score_print,
                    (RIGHT, {"values": [{"value": "2"}]}, self.place(False)),
                    (WRONG, lost(), self.place(False)),
                    (OPTIMISED_OUT, lost(), self.place(True)),
                    (WRONG, lost(remark="the address is that of a replay"), self.place(True)),
                    (MARKED, lost(remark="line 6 may have changed it since it last had a location"), self.place(True)))

    def test_writes(self):
        def writes(rows, *notes, **answer):
            rows = [{"value": str(value), "location": self.at(line), **(rest[0] if rest else {})}
                    for value, line, *rest in rows]
            return {"writes": [{"since": "allocation", "count": len(rows), "rows": rows, **answer}], "notes": notes}

        true = [(1, 6), (2, 4), (4, 4)]
        self.expect(scores.score_writes,
                    (RIGHT, writes(true), self.place(False)),
                    (OPTIMISED_OUT, writes(true[2:], GENERAL), self.place(True)),
                    (WRONG, writes(true[2:], since="limit"), self.place(False)),
                    (WRONG, writes(true, count=777), self.place(False)),
                    (WRONG, writes([*true[:2], (4, 4, {"step": 99})]), self.place(False)),
                    (WRONG, writes([*true[:2], (4, 4, {"event": -1})]), self.place(False)),
                    (WRONG, writes([(value, 2) for value, _ in true]), self.place(False)),
                    (WRONG, writes([], GENERAL, PENDING.format("other")), self.place(True)))

    def links(self, *links):
        first = {"value": "4", "what": "value", "location": self.at(4)}
        return {"first": 2, "links": [first] + [
            {"number": number, "value": str(value), "what": "assigned", "location": self.at(line),
             **(rest[0] if rest else {})} for number, (value, line, *rest) in enumerate(links, 2)]}

    def test_origin(self):
        self.expect(scores.score_origin,
                    (RIGHT, self.links((4, 4)), self.place(False)),
                    (WRONG, self.links((4, 4), (FALSE, 6)), self.place(False)),
                    (WRONG, self.links((4, 4), (4, 8)), self.place(False)),
                    (WRONG, self.links((4, 4, {"rank": 9})), self.place(False)),
                    (WRONG, self.links((4, 4, {"event": -5})), self.place(False)),
                    (WRONG, self.links((4, 2)), self.place(False)),
                    (MARKED, self.links((4, 6, {"otherLines": [4]})), self.place(True)),
                    (WRONG, self.links((4, 6, {"otherLines": [8]})), self.place(True)),
                    (WRONG, self.links((4, 999)), self.place(False, writes=[write(4.0, 6, True)])),
                    (REFUSED, self.links((4, 4, {"what": "unknown: x"})), self.place(False)))

    def test_chain(self):
        chain = self.links((4, 4), (5, 6))
        self.expect(scores.score_chain,
                    (RIGHT, chain, self.place(True, assigned={3: ([5.0], True)})),
                    (WRONG, chain, self.place(True, assigned={3: ([6.0], True)})),
                    (PARTLY_CHECKED, chain, self.place(True, assigned={3: ([6.0], False)})),
                    (WRONG, self.links((4, 4), (6, 8)), self.place(True, assigned={})))

    def test_walk(self):
        def walk(is_exact, runs, count, values):
            assigned = [{"expression": "u[i]", "count": count, "values": [str(one) for one in values]}]
            return {"calls": [{"exact": is_exact, "lines": [
                {"location": self.at(4), "count": runs, "assigned": assigned}]}]}

        self.expect(scores.score_walk,
                    (RIGHT, walk(True, 7, 7, [2, 4, 6, 14]), self.place(False)),
                    (WRONG, walk(True, 999, 7, [2, 4, 6, 14]), self.place(False)),
                    (WRONG, {"calls": [{"exact": False, "lines": []}]}, self.place(True)),
                    (OPTIMISED_OUT, walk(False, 2, 2, [2, 6]), self.place(True)),
                    (WRONG, walk(False, 999, 999, [14, 6, 4, 2]), self.place(True)))


if __name__ == "__main__":
    unittest.main()
