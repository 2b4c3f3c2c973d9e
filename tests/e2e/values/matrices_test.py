"""Every verb that takes an expression gives the same values for the elements of a matrix class.

The truth is what the program itself prints in a plain run. See programs/probe.h.
"""
import os
import re
import sys
import unittest
from pathlib import Path
from typing import NamedTuple

from values_case import PROGRAMS, Reply, ValuesCase, at, line_of

sys.path.append(str(Path(__file__).resolve().parents[1] / "dap"))
from checkpoint_case import STOPLINE  # noqa: E402
from dap_client import Client  # noqa: E402


class Row(NamedTuple):
    element: str
    matrix: str = ""  # It is the object that `array` shows, with the elements (0, 0) to (2, 3).
    is_stored: bool = True  # `origin` and `writes` can follow it.
    has_length: bool = True  # The object knows all its extents, so that it can be reduced.

    @property
    def is_vector(self) -> bool:
        return bool(self.matrix) and "4 * i + j" in self.element

    @property
    def shows_elements(self) -> bool:
        """A library's class is printed as its elements. The user's own classes keep their members."""
        return bool(self.matrix) and self.has_length and self.matrix != "all.grid"


OWN = [Row("all.a(i, j)", "all.a", has_length=False), Row("all.v(i, j)", "all.v", has_length=False),
       Row("all.rows[i][j]", "all.rows", has_length=False), Row("all.grid[i, j]", "all.grid"),
       Row("all.right[i, j]", "all.right"), Row("all.left[i, j]", "all.left"), Row("all.strided[i, j]", "all.strided"),
       Row("all.numbered[12]"), Row('all.named["12"]'), Row("all.grid.wrapped(-2, j)", is_stored=False)]
LIBRARIES = [*(Row(f"all.{name}(i, j)", f"all.{name}") for name in (
                 "dynamic", "fixed", "mapped", "block", "ref", "base", "right", "left", "strided", "padded", "dense")),
             Row("all.vector[4 * i + j]", "all.vector"), Row("all.column(4 * i + j)", "all.column"),
             Row("all.dense[j][i]"), Row("all.vector.y()"), Row("all.dynamic(3 * j + i)"),
             Row("all.fixed(4 * i + j)"),
             *(Row(f"all.{call}()", is_stored=False) for call in ("dynamic.sum", "block.maxCoeff", "vector.norm"))]
LIBRARY_OPTIONS = ("-std=c++17", "-I/usr/include/eigen3", "-I/usr/include/trilinos", "-ltrilinos_kokkoscore",
                   "-ltrilinos_teuchosnumerics", "-ltrilinos_teuchoscomm", "-ltrilinos_teuchoscore")
RANKS = (0, 1)


def cells(rank: int) -> list[float]:
    """All elements in the last pass, row by row."""
    return [1000 + 100 * rank + 10 * i + j + 0.5 for i in range(3) for j in range(4)]


class Tests(ValuesCase):
    def truth(self, program: Path) -> dict[str, list[list[str]]]:
        """The values of each expression, for each rank and then for each pass."""
        found: dict[str, list[list[str]]] = {}
        for rank, text, value in re.findall(r"^(\d) (.*) = (.*)$", self.plain_output(program, 2), re.M):
            found.setdefault(text[1:-1] if text[0] == "(" else text, [[], []])[int(rank)].append(value)
        return found

    def expect_row(self, row: Row, source: str, truth: list[list[str]], replies: dict[str, Reply]) -> None:
        text, look, last = row.element, at("LOOK", source), [passes[-1] for passes in truth]
        self.assertEqual(self.printed(replies[f"print {text}"]), last)
        self.assertEqual([one["value"] for one in self.data(replies[f"across {text}"])["answers"]], last)
        # `values` writes the fewest digits that give the same number.
        self.assertEqual([list(map(float, one)) for one in self.visited(replies[f"values {text} at {look}"])],
                         [list(map(float, one)) for one in truth])
        logs = self.data(replies["logs"])["messages"]
        if '"' not in text:  # the message of a logpoint cannot have quotes
            self.assertEqual([[one["text"].split(" is ")[1] for one in logs
                               if one["rank"] == rank and one["text"].startswith(f"{self.label(row)} is ")]
                              for rank in RANKS], truth)
        self.assertEqual(self.visited(replies[f"values pass at {look} if {text} == {last[1]} rank 1"]), [["1"]])
        first = self.data(replies[f"when {text} == {truth[1][0]} at {look} rank 1"])["visits"][0]["values"]
        self.assertEqual([one["visit"] for one in first], [1])
        if row.is_stored:
            link = self.data(replies[f"origin {text} rank 1"])["links"][-1]
            self.assertEqual((link["value"], link["location"]["line"]), (last[1], line_of("FILL", source)))
            rows = self.data(replies[f"writes {text} rank 1"])["writes"][0]["rows"]
            self.assertEqual([one["value"] for one in rows if one["location"]["line"] == line_of("FILL", source)],
                             truth[1])
        if row.matrix:
            arrays = self.data(replies[f"array {row.matrix}"])["arrays"]
            self.assertEqual([list(map(float, one["values"])) for one in arrays], [cells(rank) for rank in RANKS])
        if row.is_vector:
            folded = self.data(replies[f"array {row.matrix}[0:3][1:3 of 4]"])["arrays"][0]["values"]
            self.assertEqual(list(map(float, folded)), [cells(0)[index] for index in (1, 2, 5, 6, 9, 10)])
        if row.shows_elements:
            extents = "[12]" if row.is_vector else "[3][4]"
            self.assertEqual(self.printed(replies[f"print {row.matrix}"]),
                             [f"{extents} = {{{', '.join(map(str, cells(rank)))}}}" for rank in RANKS])
        if row.matrix and row.has_length:
            sums = [f"{sum(cells(rank)):g}" for rank in RANKS]
            self.assertEqual(self.printed(replies[f"print sum({row.matrix})"]), sums)
            self.assertEqual([one[-1] for one in self.visited(replies[f"values sum({row.matrix}) at {look}"])], sums)

    @staticmethod
    def label(row: Row) -> str:
        return re.sub(r"\W", "_", row.element)

    def expect_hovers(self, program: Path, source: str, expected: dict[str, str]) -> None:
        """An editor's hover may not call the program."""
        client = Client(STOPLINE, self.gates)
        try:
            client.request("initialize", adapterID="stopline")
            client.until(lambda: client.events("initialized"))
            launch = client.send("launch", program=str(program), ranks=1, launcher=os.environ["TEST_LAUNCHER"])
            client.set_breakpoints(PROGRAMS / source, {"line": line_of("LOOK", source)})
            client.request("configurationDone")
            client.result(launch)
            client.wait_stopped(0)
            self.assertEqual({text: client.evaluate(text, 0, context="hover")["result"] for text in expected}, expected)
        finally:
            client.process.stdin.close()
            client.process.stdout.close()
            self.assertEqual(client.leftovers(), [])

    def expect_equal_values(self, source: str, rows: list[Row], *options: str) -> None:
        program, look = self.build(source, *options), at("LOOK", source)
        truth = self.truth(program)
        # The ranks stop only if every element has its value of the last pass.
        condition = " && ".join(f"({row.element} == {truth[row.element][0][1]} || "
                                f"{row.element} == {truth[row.element][1][1]})" for row in rows)
        verbs = [f'log {look} "{self.label(row)} is {{{row.element}}}"' for row in rows if '"' not in row.element]
        verbs += [f"break {at('STOP', source)} if {condition}", "run", "wait", "print pass", "logs", "delete all"]
        for row in rows:
            text, passes = row.element, truth[row.element][1]
            asked = [f"print {text}", f"across {text}", f"values {text} at {look}",
                     f"values pass at {look} if {text} == {passes[1]} rank 1"]
            asked += [f"array {row.matrix}", f"print {row.matrix}"] if row.matrix else []
            asked += [f"array {row.matrix}[0:3][1:3 of 4]"] if row.is_vector else []
            asked += [f"print sum({row.matrix})", f"values sum({row.matrix}) at {look}"] * bool(
                row.matrix and row.has_length)
            asked += [f"writes {text} rank 1", f"origin {text} rank 1", "present"] if row.is_stored else []
            asked += [f"when {text} == {passes[0]} at {look} rank 1", "present", "focus all"]
            verbs += [f"-{one}" for one in asked]
        replies = self.replies(verbs, program, 2)
        self.assertEqual(self.printed(replies["print pass"]), ["1", "1"])
        for row in rows:
            with self.subTest(row.element):
                self.expect_row(row, source, truth[row.element], replies)
        self.expect_hovers(program, source, {row.element: truth[row.element][0][0] for row in rows})

    def test_own_classes_at_o0(self) -> None:
        self.expect_equal_values("own.cpp", OWN, "-std=c++23", "-O0")

    def test_own_classes_at_o2(self) -> None:
        self.expect_equal_values("own.cpp", OWN, "-std=c++23", "-O2")

    def test_libraries_at_o0(self) -> None:
        self.expect_equal_values("libraries.cpp", LIBRARIES, "-O0", *LIBRARY_OPTIONS)

    def test_libraries_at_o2(self) -> None:
        self.expect_equal_values("libraries.cpp", LIBRARIES, "-O2", *LIBRARY_OPTIONS)

    def test_guarded_and_templated_accessors(self) -> None:
        look, copy = at("LOOK", "own.cpp"), at("COPY", "own.cpp")
        replies = self.replies([
            f"break {copy} if copy(i, j) > 1000", "run", "wait", "print copy(i, j)", "delete all",
            f"break {at('STOP', 'own.cpp')}", "continue", "wait", f"values copy(i, j) at {copy}",
            "print all.a(1,2)", "across all.a(1,2)",
            f"values all.a(1,2) at {look}", "print all.v(1,2)", "print sizeof(all.v(1,2))", "array all.right[1][1:3]",
            "origin all.v(1,2) rank 1"], self.build("own.cpp", "-std=c++23", "-O2"), 2)
        last, both = ["1012.5", "1112.5"], [["12.5", "1012.5"], ["112.5", "1112.5"]]
        for text in ("copy(i, j)", "all.a(1,2)", "all.v(1,2)"):
            self.assertEqual(self.printed(replies[f"print {text}"]), last)
        self.assertEqual([one["value"] for one in self.data(replies["across all.a(1,2)"])["answers"]], last)
        self.assertEqual(self.visited(replies[f"values copy(i, j) at {copy}"]), both)
        self.assertEqual(self.visited(replies[f"values all.a(1,2) at {look}"]), both)
        self.assertEqual(self.printed(replies["print sizeof(all.v(1,2))"]), ["8", "8"])
        self.assertEqual(self.data(replies["array all.right[1][1:3]"])["arrays"][0]["values"], ["1011.5", "1012.5"])
        self.assertEqual(self.data(replies["origin all.v(1,2) rank 1"])["links"][-1]["value"], "1112.5")

    def test_default_arguments(self) -> None:
        program, look = self.build("defaults.cpp", "-O2"), at("LOOK", "defaults.cpp")
        texts = ("field(1)", "field(1, 1)", "field(1, 1, 0)", "field.scaled(2)")
        truth = self.plain_output(program, 1).split()
        replies = self.replies([f"break {at('STOP', 'defaults.cpp')} if field(0) > 0 && field(1) > 0", "run", "wait",
                                *(f"print {text}" for text in texts), f"values field(1) at {look}",
                                "-print field()"], program, 1)
        self.assertEqual([self.printed(replies[f"print {text}"])[0] for text in texts], truth)
        self.assertEqual(self.visited(replies[f"values field(1) at {look}"]), [truth[:1]])
        self.assertIn("error", replies["print field()"])

    def test_padding_is_never_summed(self) -> None:
        """Each padded object holds -100 outside its elements."""
        dense = ("dense", "square", "shaped", "counts", "fixed", "leading")
        padded = ("padded", "padded[1][:]", "equal", "lapack", "rounded", "ghosts", "tiled", "behind[0:2][:]")
        parts = ("padded[0:2][0:3]", "ghosts[0:2][0:3]", "pointer[1][:]")
        look = at("LOOK", "padded.cpp")
        for level in ("-O0", "-O2"):
            program = self.build("padded.cpp", level)
            truth = dict(line.split() for line in self.plain_output(program, 1).splitlines())
            replies = self.replies([
                f"break {at('STOP', 'padded.cpp')}", "run", "wait", *(f"-print sum(all.{one})" for one in padded),
                *(f"print sum(all.{one})" for one in (*dense, *parts)), f"-values sum(all.padded) at {look}",
                f"values sum(all.dense) at {look}"], program, 1)
            sums = {one: self.printed(replies[f"print sum(all.{one})"])[0] for one in (*dense, *parts)}
            self.assertEqual(sums, truth)
            for name in padded:
                self.assertIn("may have padding", str(replies[f"print sum(all.{name})"]))
            self.assertIn("because its columns is less", str(replies[f"values sum(all.padded) at {look}"]))
            self.assertEqual(self.visited(replies[f"values sum(all.dense) at {look}"]), [[truth["dense"]]])

    def test_accessor_of_an_edited_source(self) -> None:
        """A saved run has the text from which it was built."""
        source, look = self.gates / "defaults.cpp", at("LOOK", "defaults.cpp")
        source.write_text((PROGRAMS / source.name).read_text())
        program = self.build(str(source), "-O2")
        truth = self.plain_output(program, 1).split()[0]
        self.replies([f"break {at('STOP', source.name)}", "run", "wait", "save run.stopline"], program, 1)
        source.write_text(source.read_text().replace("i + 2 * j + 4 * k", "i + 2 * j + 2 * k"))
        output = self.script(f"print field(1); values field(1) at {look}", "open", "run.stopline")
        self.assertIn(f"[0] field(1) = {truth}\n", output)
        self.assertRegex(output, rf"visit 1: (field\(1\) = )?{truth}\n")

    def test_stencil_that_begins_in_an_accessor(self) -> None:
        """The first instruction of the line belongs to an inlined call, in which i is larger by one."""
        program, line = self.build("stencil.cpp", "-O2"), at("STENCIL", "stencil.cpp")
        total = sum(100 * i + j for i in range(40) for j in range(40))
        expected = {"i": "30", "from(i + 1, 2)": "3102", "*from.cells.data(i, 2)": "3002",
                    "sum(from.cells)": str(total)}
        replies = self.replies([
            f'log {line} "{{i}} {{from(i, 1)}}" if i == 2', f"break {line} if i == 30", "run", "wait", "where",
            *(f"print {text}" for text in expected), "logs", "delete all", f"break {line} if i == 28",
            "reverse-continue", "print from(i, 3)"], program, 1)
        place = self.data(replies["where"])["ranks"][0]["location"]
        self.assertEqual((place["function"], place["line"]), ("relax", line_of("STENCIL", "stencil.cpp")))
        self.assertEqual({text: self.printed(replies[f"print {text}"])[0] for text in expected}, expected)
        self.assertEqual([one["text"] for one in self.data(replies["logs"])["messages"]], ["2 201"] * 38)
        self.assertEqual(self.printed(replies["print from(i, 3)"]), ["2803"])

    def test_missing_key_behind_an_accessor(self) -> None:
        """The call would insert the key, so the element has no history."""
        replies = self.replies([f"break {at('END', 'stencil.cpp')}", "run", "wait", "-writes table(5)",
                                "-origin table(5)", "writes table(4)", "print table.entries.size()"],
                               self.build("stencil.cpp", "-O0"), 1)
        for verb in ("writes", "origin"):
            self.assertIn("table(5) does not exist yet", str(replies[f"{verb} table(5)"]["error"]))
        self.assertEqual(self.data(replies["writes table(4)"])["writes"][0]["rows"][-1]["value"], "101")
        self.assertEqual(self.printed(replies["print table.entries.size()"]), ["1"])

    def test_special_accessors_and_maps(self) -> None:
        program, look = self.build("special.cpp"), at("LOOK", "special.cpp")
        texts = ("plain[1]", "special[1]", "powers(3)", "sizes[-2]", "sum(lists[2])")
        truth = self.plain_output(program, 1).split()
        replies = self.replies([f"break {at('STOP', 'special.cpp')} if special[1] < 0", "run", "wait",
                                *(f"print {text}" for text in texts), f"values special[1] at {look}", "array lists[2]",
                                "-across powers(3)", "-print sizes[2]"], program, 1)
        self.assertEqual([self.printed(replies[f"print {text}"])[0] for text in texts], truth)
        self.assertEqual(self.visited(replies[f"values special[1] at {look}"]), [truth[1:2]])
        self.assertEqual(self.data(replies["array lists[2]"])["arrays"][0]["values"], ["5", "6"])
        self.assertIn("The operator() of powers has to be called", str(replies["across powers(3)"]))
        self.assertIn("its own comparison may find one", str(replies["print sizes[2]"]))

    def test_lost_matrix(self) -> None:
        """The optimiser has dropped the pointer of this view."""
        replies = self.replies([f"break {at('LOST', 'own.cpp')}", "run", "wait", "print view", "-array view"],
                               self.build("own.cpp", "-std=c++23", "-O2"), 1)
        self.assertEqual(self.printed(replies["print view"]), ["<optimized out>"])
        self.assertIn("optimized out", str(replies["array view"]["error"]))

    def test_refusals(self) -> None:
        """Looking changes nothing, and gives no value where the program would have none."""
        refused = {"print all.a(-1, 0)": "The accessor returns no value for these arguments",
                   "print all.grid[0, 4]": "The accessor returns no value for these arguments",
                   "print all.right[3, 0]": "Subscript out of bounds", "array all.right[0:4]": "outside the bounds",
                   "print all.numbered[99]": "The map has no key 99", 'print all.named["x"]': 'The map has no key "x"',
                   "across all.numbered[98]": "The map has no key 98", "array all.counting": "is not an array"}
        after = {"all.numbered.size()": "12", "all.named.size()": "12", "all.counting.calls": "0"}
        replies = self.replies([f"break {at('LOOK', 'own.cpp')}", "run", "wait", *(f"-{verb}" for verb in refused),
                                *(f"print {text}" for text in after), "set var all.v(1, 2) = 7",
                                "print all.v.data[7]"], self.build("own.cpp", "-std=c++23"), 1)
        for verb, reason in refused.items():
            self.assertIn(reason, str(replies[verb]).replace("\\", ""), verb)
        self.assertEqual({text: self.printed(replies[f"print {text}"])[0] for text in after}, after)
        self.assertEqual(self.printed(replies["print all.v.data[7]"]), ["7"])


if __name__ == "__main__":
    unittest.main()
