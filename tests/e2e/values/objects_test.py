"""Fortran's polymorphic objects, strings of deferred length and arrays of assumed rank, and MPI's names."""
import itertools
import re
import unittest

from values_case import PROGRAMS, ValuesCase, at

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
                                f"values given%name at {before}", f"values given at {before}", "parts given",
                                "parts place"],
                               self.build("objects.f90", *options), 1)
        self.assertEqual({text: self.printed(replies[f"print {text}"])[0] for text in OBJECTS}, OBJECTS)
        self.assertEqual(self.data(replies["across given"])["answers"][0]["value"], LAKE)
        self.assertEqual([one["text"] for one in self.data(replies["logs"])["messages"]], [LAKE])
        self.assertEqual(self.visited(replies[f"values given%name at {before}"]), [["'lake'"]])
        self.assertEqual(self.visited(replies[f"values given at {before}"]), [[LAKE]])
        rows = {verb: self.rows(replies[verb]) for verb in ("locals", "parts given")}
        self.assertRegex(rows["locals"]["given"], rf"^wet at 0x\w+ {re.escape(LAKE)}$")
        self.assertEqual([rows["locals"][name] for name in ("text", "own")], ["'tide'", "'tide!'"])
        self.assertEqual(self.rows(replies["parts place"])["label"], "'north'")
        self.assertEqual(rows["parts given"], {"t": "1.5", "water": "0.25", "name": "'lake'"})

    def test_polymorphic_objects(self) -> None:
        self.expect_objects()

    def test_polymorphic_objects_at_o2(self) -> None:
        self.expect_objects("-O2", "-fno-inline")

    def test_polymorphic_arrays(self) -> None:
        """An argument has its own lower bounds, and a section can have gaps or run backwards."""
        program, look, end = self.build("class_arrays.f90"), *(at(one, "class_arrays.f90") for one in ("LOOK", "END"))
        truth = dict(line.split(" is ") for line in self.plain_output(program, 1).splitlines())
        inside, outside = list(truth)[:-3], list(truth)[-3:]
        replies = self.replies([
            f"break {look} if plain(1)%id == 10", f"break {end}", "run", "wait", *(f"print {one}" for one in inside),
            "array gaps%id", "set var gaps(2)%id = 99", "continue", "wait", f"values shifted(1)%id at {look}",
            *(f"print {one}" for one in outside[:2]), "print cells%id", "-print cells(1.5)"], program, 1)
        self.assertEqual({one: re.sub("[(),]", "", self.printed(replies[f"print {one}"])[0]) for one in inside},
                         {one: truth[one] for one in inside})
        self.assertEqual(self.data(replies["array gaps%id"])["arrays"][0]["values"], ["10", "12"])
        self.assertEqual(self.visited(replies[f"values shifted(1)%id at {look}"]), [[truth["shifted(1)%id"]]])
        self.assertEqual(self.printed(replies["print cells%id"]), ["(10, 11, 99, 13)"])
        for text in outside[:2]:
            self.assertEqual(re.sub("[(),]", "", self.printed(replies[f"print {text}"])[0]), truth[text])
        self.assertIn("must be an integer", str(replies["print cells(1.5)"]))

    def test_lost_values_do_not_end_gdb(self) -> None:
        cases = (("class_arrays.f90", "END", "print odd(2)%id", "optimised out"),
                 ("lost_argument.cpp", "LOOK", "parts --values argv", "*argv"))
        for source, marker, verb, answer in cases:
            replies = self.replies([f"break {at(marker, source)}", "run", "wait", "gdb 0 set var $first = 17",
                                    f"-{verb}", "print $first"], self.build(source, "-O2"), 1)
            self.assertIn(answer, str(replies[verb]))
            self.assertEqual(self.printed(replies["print $first"]), ["17"])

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
        any_source, nobody, *_ = self.plain_output(program, 1).split()
        expected = {"world": "MPI_COMM_WORLD", "none": "MPI_COMM_NULL", "types": "{MPI_DOUBLE, MPI_INT}",
                    "op": "MPI_MAX", "request": "MPI_REQUEST_NULL", "none == MPI_COMM_NULL": "1",
                    "pair == MPI_DOUBLE": "0", "MPI_ANY_SOURCE": any_source, "MPI_PROC_NULL": nobody, "i": "2"}
        replies = self.replies([f"break {look} if peers[i] == MPI_PROC_NULL && op == MPI_MAX", "run", "wait",
                                *(f"print {text}" for text in expected), "print pair", "across op",
                                f"values peers[i] == MPI_ANY_SOURCE at {look}", f"values op at {look}",
                                f"values types[i % 2] at {look}"], program, 2)
        self.assertEqual({text: self.printed(replies[f"print {text}"]) for text in expected},
                         {text: [value] * 2 for text, value in expected.items()})
        self.assertEqual(self.data(replies["print world"])["values"][0]["communicator"]["name"], "MPI_COMM_WORLD")
        self.assertRegex(self.printed(replies["print pair"])[0], r"^(0x[0-9a-f]+|-?\d+)$")
        self.assertEqual(self.data(replies["across op"])["answers"], [{"ranks": [0, 1], "value": "MPI_MAX"}])
        self.assertEqual(self.visited(replies[f"values peers[i] == MPI_ANY_SOURCE at {look}"]), [["0", "1"]] * 2)
        self.assertEqual(self.visited(replies[f"values op at {look}"]), [["MPI_MAX"] * 2] * 2)
        self.assertEqual(self.visited(replies[f"values types[i % 2] at {look}"]), [["MPI_DOUBLE", "MPI_INT"]] * 2)

    def test_handles_of_fortran(self) -> None:
        program = self.build("handles.f90", "-O0")
        types, integers = at("TYPES", "handles.f90"), at("INTEGERS", "handles.f90")
        real, add, _, nobody = self.plain_output(program, 1).split()
        modern = {"p": "( comm = MPI_COMM_WORLD, ops = (MPI_MIN, MPI_MAX) )", "p%comm": "MPI_COMM_WORLD",
                  "number": "MPI_INTEGER", "request": "MPI_REQUEST_NULL", "op": "MPI_MAX", "i": "2",
                  "pair == MPI_INTEGER": ".FALSE.", "MPI_MIN == p%ops(1) .and. op /= mpi_min": ".TRUE.",
                  "op%mpi_val == MPI_MAX%mpi_val": ".TRUE."}
        old = {"kind_of_x": real, "MPI_SUM": add, "MPI_PROC_NULL": nobody, "operation == MPI_SUM": ".TRUE.",
               "peers(i)": nobody}
        replies = self.replies([
            f"break {types} if op == MPI_MAX", f"break {integers} if peers(i) == MPI_PROC_NULL", "run", "wait",
            *(f"print {text}" for text in modern), "print pair", "across number", "continue", "wait",
            *(f"print {text}" for text in old), "locals", f"values op at {types}",
            f"values op == MPI_MIN at {types}"], program, 2)
        expected = {**modern, **old}
        self.assertEqual({text: self.printed(replies[f"print {text}"]) for text in expected},
                         {text: [value] * 2 for text, value in expected.items()})
        self.assertEqual(self.data(replies["print p%comm"])["values"][0]["communicator"]["name"], "MPI_COMM_WORLD")
        self.assertRegex(self.printed(replies["print pair"])[0], r"^\( mpi_val = -?\d+ \)$")
        self.assertEqual(self.data(replies["across number"])["answers"], [{"ranks": [0, 1], "value": "MPI_INTEGER"}])
        self.assertEqual(self.visited(replies[f"values op at {types}"]), [["MPI_MIN", "MPI_MAX"]] * 2)
        self.assertEqual(self.visited(replies[f"values op == MPI_MIN at {types}"]), [["1", "0"]] * 2)
        rows = self.rows(replies["locals"])
        self.assertEqual([rows[name] for name in ("kind_of_x", "operation", "three")],
                         [f"{real} (MPI_REAL)", f"{add} (MPI_SUM)", add])

    def test_optional_arguments(self) -> None:
        visit, before = at("VISIT", "optional.f90"), at("BEFORE", "optional.f90")
        names, program = ("n", "shaped", "sized", "object", "copy"), self.build("optional.f90")
        for condition, answer, values, visits in ((".not. present(n)", ".FALSE.", ["<not present>"] * 3, ["0"]),
                                                  ("present(n)", ".TRUE.", ["3", "(4, 5)", "9"], ["0", "1"])):
            replies = self.replies([f"break {visit} if {condition}", "run", "wait", "locals", "print n",
                                    *(f"print present({name})" for name in names), "-print present(e)",
                                    f"values present(n) at {before}"], program, 1)
            self.assertEqual([self.printed(replies[f"print present({name})"]) for name in names], [[answer]] * 5)
            self.assertEqual([self.rows(replies["locals"])[name] for name in ("n", "shaped", "copy")], values)
            self.assertEqual(self.printed(replies["print n"]), values[:1])
            self.assertEqual(self.visited(replies[f"values present(n) at {before}"]), [visits])
            self.assertIn("e is not an argument", str(replies["print present(e)"]))

    def test_strings_are_padded(self) -> None:
        """The truth is what the program prints for the same expressions."""
        program, visit, before = self.build("names.f90"), at("VISIT", "names.f90"), at("BEFORE", "names.f90")
        texts = re.findall(r"print \*, (.*)", (PROGRAMS / "names.f90").read_text())
        truth = [{"T": ".TRUE.", "F": ".FALSE."}.get(word, word) for word in self.plain_output(program, 1).split()]
        for condition in ("name == 'sea'", "name == short"):
            search = f"values i at {before} if {condition}"
            replies = self.replies([f"break {visit} if {condition}", "run", "wait", "print i",
                                    *(f"print {text}" for text in texts), search], program, 1)
            self.assertEqual(self.printed(replies["print i"]), ["3"])
            self.assertEqual([self.printed(replies[f"print {text}"])[0] for text in texts], truth)
            self.assertEqual(self.visited(replies[search]), [["3"]])

    def test_components_named_like_intrinsics(self) -> None:
        """The truth is what the program prints for the same expressions."""
        program, visit, before = self.build("words.f90"), at("VISIT", "words.f90"), at("BEFORE", "words.f90")
        texts = re.findall(r"print \*, (.*)", (PROGRAMS / "words.f90").read_text())
        truth = [{"T": ".TRUE.", "F": ".FALSE."}.get(word, word) for word in self.plain_output(program, 1).split()]
        replies = self.replies([f"break {visit} if world%rank == 3 .and. one%size > 0", "run", "wait",
                                *(f"print {text}" for text in texts), "array world%size", "across world%rank",
                                f"values world%rank at {before}", "whatis title", "origin world%rank", "present",
                                "set var world%rank = 9", "print world%rank + 0"], program, 1)
        self.assertEqual([self.printed(replies[f"print {text}"])[0] for text in texts], truth)
        self.assertEqual(self.data(replies["array world%size"])["arrays"][0]["values"], ["5", "6"])
        self.assertEqual(self.data(replies["across world%rank"])["answers"][0]["value"], "3")
        self.assertEqual(self.visited(replies[f"values world%rank at {before}"]), [["1", "2", "3"]])
        self.assertIn("character (4)", str(replies["whatis title"]))
        self.assertEqual(self.data(replies["origin world%rank"])["links"][-1]["value"], "3")
        self.assertEqual(self.printed(replies["print world%rank + 0"]), ["9"])

    def test_components_in_logical_operands(self) -> None:
        expected = {"i": "2", "i == 2 .and. one%water < 1": ".TRUE.", "i == 1 .or. one%water > 1": ".FALSE.",
                    "(i > 0 .and. one%water > 0) .and. (i < 0 .or. one%water == 0.25)": ".TRUE.",
                    "i == 1 .and. mod(i, i - 2) == 0": ".FALSE."}
        replies = self.replies([f"break {at('VISIT', 'names.f90')} if i >= 2 .and. one%water > 0", "run", "wait",
                                *(f"print {text}" for text in expected)], self.build("names.f90"), 1)
        self.assertEqual({text: self.printed(replies[f"print {text}"])[0] for text in expected}, expected)

    def test_overflowing_division(self) -> None:
        """The quotient wraps around in every evaluator, and neither gdb nor the rank ends."""
        least = str(-2 ** 63)
        for source, marker, remainder in ("handles.c", "LOOK", "least % minus"), (
                "handles.f90", "TYPES", "mod(least, minus)"):
            look = at(marker, source)
            replies = self.replies([
                f"break {look} if least / minus == least", "run", "wait",
                "gdb 0 set var $first = 17", "print least / minus", f"print {remainder}", "continue", "wait",
                f"values least / minus at {look}", "print $first"], self.build(source, "-O0"), 1)
            texts = "least / minus", remainder, "$first"
            self.assertEqual([self.printed(replies[f"print {text}"]) for text in texts], [[least], ["0"], ["17"]])
            self.assertEqual(set(self.visited(replies[f"values least / minus at {look}"])[0]), {least})

    def test_arrays_of_strings(self) -> None:
        visit, before = at("VISIT", "strings.f90"), at("BEFORE", "strings.f90")
        names = "('north', 'south', 'east ')"
        expected = {"names": names, "names(1)": "'south'", "names(1)(2:3)": "'ou'", "names(0:1)": "('north', 'south')",
                    "given(1)": "'south'", "plain(1)": "'north'", "kept(8)": "'p8'", "odd(5)": "'east '",
                    "own": "('abc', 'def')", "sheet(1,2)": "'b1'", "b%tags(2)": "'zw'", "size(names)": "3",
                    "lbound(plain,1)": "1", "size(b%tags)": "2", "allocated(none)": ".FALSE.",
                    "allocated(b%tags)": ".TRUE.", "b": "( tags = ('xy', 'zw'), spare = <not allocated> )"}
        replies = self.replies([f"break {visit} if names(1) == 'south'", "run", "wait", "locals", "-print none(1)",
                                *(f"print {text}" for text in expected), "-print names(3)",
                                "-print sizeof(names)", "parts b", "modules words",
                                f"values own(2) at {before}"], self.build("strings.f90"), 1)
        self.assertEqual({text: self.printed(replies[f"print {text}"])[0] for text in expected}, expected)
        self.assertEqual([self.rows(replies["locals"])[name] for name in ("given", "own")], [names, expected["own"]])
        self.assertEqual(list(self.rows(replies["parts b"])), ["tags", "spare"])
        self.assertEqual(self.rows(replies["parts b"])["tags"], "[2]")
        self.assertIn("{'north', 'south', 'east '}", str(self.data(replies["modules words"])))
        self.assertIn("not allocated", str(replies["print none(1)"]))
        self.assertIn("cannot tell the size", str(replies["print sizeof(names)"]))
        self.assertIn("no such vector element", str(replies["print names(3)"]))
        self.assertEqual(self.visited(replies[f"values own(2) at {before}"]), [["'def'"]])

    def test_modules_leave_other_units_unread(self) -> None:
        (self.gates / "other.c").write_text("int other = 1;\n")
        ask = "gdb 0 maint info symtabs other[.]c"
        replies = self.replies([f"break {at('VISIT', 'strings.f90')}", "run", "wait", "modules words", ask,
                                "gdb 0 list other.c:1", f"{ask}$"], self.build("strings.f90", "other.c"), 1)
        self.assertIn("{'north', 'south', 'east '}", str(self.data(replies["modules words"])))
        self.assertEqual(["other.c" in "".join(replies[one]["text"]) for one in (ask, f"{ask}$")], [False, True])

    def test_arrays_of_strings_at_o2(self) -> None:
        replies = self.replies([f"break {at('VISIT', 'strings.f90')}", "run", "wait", "print names(1)",
                                "print b%tags", "-print own"], self.build("strings.f90", "-O2", "-fno-inline"), 1)
        self.assertEqual([self.printed(replies[f"print {text}"]) for text in ("names(1)", "b%tags")],
                         [["'south'"], ["('xy', 'zw')"]])
        self.assertIn("The array of strings is optimised out here.", str(replies["print own"]))


if __name__ == "__main__":
    unittest.main()
