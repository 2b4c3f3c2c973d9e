"""The scanner that finds statements, and the variables of an expression."""
import random
import sys
import unittest
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[3] / "resources/gdb"))
from stopline_statements import assigns, references, statement_at  # noqa: E402


class Tests(unittest.TestCase):
    def test_statements(self) -> None:
        self.assertEqual(statement_at('a = 1;\nb = f("x;y", /* c;\n */ d) + // e\n  g;\nh = 2;', 3, False),
                         "b = f(, d) + g;")
        self.assertEqual(statement_at("a = 1\nb = c + & ! d\n  & e\nf = 2", 3, True), "b = c + e")
        self.assertEqual(statement_at("      a = 1\n      b = c +\n     >  e\n      f = 2", 2, True, True), "b = c + e")

    def test_references(self) -> None:
        self.assertEqual([one.text for one in references("s->a[i].x * *p + 1e3 * ns::f(y) - *q++", False)],
                         ["s->a[i].x", "*p", "ns::f(y)", "*q++"])
        self.assertEqual([one.text for one in references("t%u(i, j) .and. 1.d0 * k", True)], ["t%u(i, j)", "k"])

    def test_assignments(self) -> None:
        """The debugger's own scanner passes the same table."""
        table = Path(__file__).resolve().parents[2] / "unit/replay/language/expressions.txt"
        rows = [line.split(None, 2) for line in table.read_text().splitlines() if line.startswith(("c ", "fortran "))]
        self.assertGreater(len(rows), 50)
        for language, effects, text in rows:
            self.assertEqual(assigns(text, language == "fortran"), "assigns" in effects, text)

    def test_mutations(self) -> None:
        chance = random.Random(1)
        for _ in range(3000):
            text = list("for (i = 0; i < n; ++i)\n  s->v[k++] *= f(*p, u(i,\n j)%x) / {a[--b]}; // 'c'\n")
            for _ in range(chance.randrange(8)):
                text[chance.randrange(len(text))] = chance.choice("()[]{};,=+-*&!'\"\n\0é ")
            fortran = chance.random() < 0.5
            statement = statement_at("".join(text), chance.randrange(5), fortran)
            self.assertTrue(assigns("a = " + "".join(text), fortran))
            for reference in references(statement, fortran):
                self.assertTrue(all(inner in reference.text for inner in reference.inner), statement)


unittest.main()
