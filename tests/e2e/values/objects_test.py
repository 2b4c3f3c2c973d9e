"""Fortran's polymorphic objects, strings of deferred length and arrays of assumed rank, and MPI's names in C."""
import itertools
import re
import unittest

from values_case import ValuesCase, at

LAKE, SEA = "( t = 1.5, water = 0.25, name = 'lake' )", "( t = 2.5, water = 0.5, name = 'sea' )"
OBJECTS = {"one": LAKE, "given": LAKE, "one%name": "'lake'", "given%name(2:3)": "'ak'", "many": f"({SEA}, {SEA})",
           "many%t": "(2.5, 2.5)", "many(1:2)%water": "(0.5, 0.5)", "many(2)%name": "'sea'", "sum(many%water)": "1",
           "none": "<not allocated>", "anything": "42", "word": "'hello'", "reals": "(0.5, 1.5)", "reals(2)": "1.5",
           "place": f"( held = {LAKE}, label = 'north', unset = <not allocated> )", "place%label": "'north'",
           "title": "'tide'", "text": "'tide'", "own": "'tide!'", "place%label == 'north'": ".TRUE.",
           "allocated(place%unset)": ".FALSE.", "allocated(title)": ".TRUE.", "rank(many)": "1",
           "mod(-7, size(many))": "-1", "modulo(-7, size(many))": "1", "mod(-1d0, 0.75d0)": "-0.25"}
SUFFIXES = ("", "()", "(1)", "(1,1)", "(1:2)", "(:,1)", "(1,1,1)", "(1)(1:1)", "%t", "%name", "(1:2)%name",
            "(9)%name(1:2)")
FUNCTIONS = ("size", "shape", "lbound", "sum", "allocated", "associated", "rank", "kind", "sizeof", "loc")


def place(marker: str) -> str:
    return at(marker, "objects.f90")


class Tests(ValuesCase):
    def expect_objects(self, *options: str) -> None:
        visit, before = place("VISIT"), place("BEFORE")
        replies = self.replies([f"log {visit} \"{{given}}\"", f"break {visit} if one%name == 'lake'", "run", "wait",
                                *(f"print {text}" for text in OBJECTS), "across given", "locals", "logs",
                                f"values given%name at {before}", f"values given at {before}", "parts given"],
                               self.build("objects.f90", *options), 1)
        self.assertEqual({text: self.printed(replies[f"print {text}"])[0] for text in OBJECTS}, OBJECTS)
        self.assertEqual(self.data(replies["across given"])["answers"][0]["value"], LAKE)
        self.assertEqual([one["text"] for one in self.data(replies["logs"])["messages"]], [LAKE])
        self.assertEqual(self.visited(replies[f"values given%name at {before}"]), [["'lake'"]])
        self.assertEqual(self.visited(replies[f"values given at {before}"]), [[LAKE]])
        rows = {verb: {one["name"]: one["value"] for one in self.data(replies[verb])["ranks"][0]["variables"]}
                for verb in ("locals", "parts given")}
        self.assertRegex(rows["locals"]["given"], rf"^wet at 0x\w+ {re.escape(LAKE)}$")
        self.assertEqual([rows["locals"][name] for name in ("text", "own")], ["'tide'", "'tide!'"])
        self.assertEqual(rows["parts given"], {"t": "1.5", "water": "0.25", "name": "'lake'"})

    def test_polymorphic_objects(self) -> None:
        self.expect_objects()

    def test_polymorphic_objects_at_o2(self) -> None:
        self.expect_objects("-O2", "-fno-inline")

    def expect_assumed_rank(self, *options: str) -> None:
        sheet, row = place("SHEET"), place("ROW")
        replies = self.replies([
            f"break {sheet}", f"break {row}", "run", "wait", "print a", "print sum(a)", "print a(2,3)", "array a",
            "print lbound(a,1)", "-print a(3,1)", "continue", "wait", f"values sum(a) at {sheet}", "print maxval(a)",
            "array a(2:3)", "origin a(2)"], self.build("objects.f90", *options), 1)
        expected = {"a": "((2, 3) (4, 5) (6, 7))", "sum(a)": "27", "a(2,3)": "7", "lbound(a,1)": "1", "maxval(a)": "7"}
        self.assertEqual({text: self.printed(replies[f"print {text}"])[0] for text in expected}, expected)
        self.assertEqual(self.data(replies["array a"])["arrays"][0]["values"], ["2", "3", "4", "5", "6", "7"])
        self.assertEqual(self.data(replies["array a(2:3)"])["arrays"][0]["values"], ["5", "7"])
        self.assertEqual(self.visited(replies[f"values sum(a) at {sheet}"]), [["27"]])
        self.assertIn("The subscript 3 is outside the bounds 1:2 of a.", str(replies["print a(3,1)"]))
        self.assertEqual(self.data(replies["origin a(2)"])["links"][-1]["value"], "5")

    def test_assumed_rank(self) -> None:
        self.expect_assumed_rank()

    def test_assumed_rank_at_o2(self) -> None:
        self.expect_assumed_rank("-O2", "-fno-inline")

    def expect_gdb_to_survive(self, *options: str) -> None:
        """Most of these expressions are wrong. A value in gdb shows that it is still the first one."""
        verbs = [f"break {place('VISIT')}", f"break {place('SHEET')}", "run", "wait",
                 "gdb 0 set var $first = 17"]
        for names in (("given", "text", "own", "many", "none", "anything", "word", "reals", "place"), ("a",)):
            texts = [name + suffix for name, suffix in itertools.product(names, SUFFIXES)]
            texts += [f"{function}({name})" for name, function in itertools.product(names, FUNCTIONS)]
            verbs += [*(f"-print {text}" for text in texts), *(f"-array {name}" for name in names)]
            verbs += ["continue", "wait"] if "given" in names else []
        replies = self.replies([*verbs, "-print mod(1, 0)", "-print modulo(1, size(a) - 6)", "print $first"],
                               self.build("objects.f90", *options), 1)
        self.assertEqual(self.printed(replies["print $first"]), ["17"])
        self.assertIn("Division by zero", str(replies["print mod(1, 0)"]))
        self.assertEqual([verb for verb, reply in replies.items() if "Python" in str(reply)], [])

    def test_no_expression_ends_gdb(self) -> None:
        self.expect_gdb_to_survive()

    def test_no_expression_ends_gdb_at_o2(self) -> None:
        self.expect_gdb_to_survive("-O2", "-fno-inline")

    def test_handles(self) -> None:
        program, look = self.build("handles.c"), at("LOOK", "handles.c")
        any_source, nobody = self.plain_output(program, 1).split()
        expected = {"world": "MPI_COMM_WORLD", "none": "MPI_COMM_NULL", "types": "{MPI_DOUBLE, MPI_INT}",
                    "op": "MPI_MAX", "request": "MPI_REQUEST_NULL", "none == MPI_COMM_NULL": "1",
                    "pair == MPI_DOUBLE": "0", "MPI_ANY_SOURCE": any_source, "MPI_PROC_NULL": nobody, "i": "2"}
        replies = self.replies([f"break {look} if peers[i] == MPI_PROC_NULL && op == MPI_MAX", "run", "wait",
                                *(f"print {text}" for text in expected), "print pair", "across op",
                                f"values peers[i] == MPI_ANY_SOURCE at {look}"], program, 2)
        self.assertEqual({text: self.printed(replies[f"print {text}"]) for text in expected},
                         {text: [value] * 2 for text, value in expected.items()})
        self.assertEqual(self.data(replies["print world"])["values"][0]["communicator"]["name"], "MPI_COMM_WORLD")
        self.assertRegex(self.printed(replies["print pair"])[0], r"^(0x[0-9a-f]+|-?\d+)$")
        self.assertEqual(self.data(replies["across op"])["answers"], [{"ranks": [0, 1], "value": "MPI_MAX"}])
        self.assertEqual(self.visited(replies[f"values peers[i] == MPI_ANY_SOURCE at {look}"]), [["0", "1"]] * 2)


if __name__ == "__main__":
    unittest.main()
