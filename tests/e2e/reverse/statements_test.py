"""The scanner that finds the operands of a source line."""
import random
import sys
import unittest
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[3] / "resources/gdb"))
from stopline_statements import assignments, references, statement_at, without_side_effects  # noqa: E402


class Tests(unittest.TestCase):
    def test_statements(self) -> None:
        self.assertEqual(statement_at('a = 1;\nb = f("x;y", /* c;\n */ d) + // e\n  g;\nh = 2;', 3, False),
                         "b = f(, d) + g;")
        self.assertEqual(statement_at("a = 1\nb = c + & ! d\n  & e\nf = 2", 3, True), "b = c + e")
        self.assertEqual(statement_at("      a = 1\n      b = c +\n     >  e\n      f = 2", 2, True, True), "b = c + e")

    def test_assignments(self) -> None:
        self.assertEqual(assignments("for (int i = 1; i <= n; i++) if (a != b) v[i] += u[i - 1];"),
                         [("i", "1"), ("i", "i"), ("v[i]", "v[i] + u[i - 1]")])
        self.assertEqual(assignments("double *p = q, u[2] = {a, b}, v[6];"), [("p", "q"), ("u[2]", "{a, b}")])
        self.assertEqual(assignments("*p->x = a == b;"), [("*p->x", "a == b")])
        self.assertEqual(assignments("f(a, b);"), [("", "f(a, b);")])

    def test_references(self) -> None:
        self.assertEqual([one.text for one in references("s->a[i].x * *p + 1e3 * ns::f(y) - *q++", False)],
                         ["s->a[i].x", "*p", "ns::f(y)", "q[0++]"])
        self.assertEqual([one.text for one in references("t%u(i, j) .and. 1.d0 * k", True)], ["t%u(i, j)", "k"])
        self.assertEqual(without_side_effects("b[m++]"), ["b[m - 1]", "b[m]"])
        self.assertEqual(without_side_effects("b[m = 2]"), [])

    def test_mutations(self) -> None:
        chance = random.Random(1)
        for _ in range(3000):
            text = list("for (i = 0; i < n; ++i)\n  s->v[k++] *= f(*p, u(i,\n j)%x) / {a[--b]}; // 'c'\n")
            for _ in range(chance.randrange(8)):
                text[chance.randrange(len(text))] = chance.choice("()[]{};,=+-*&!'\"\n\0é ")
            fortran = chance.random() < 0.5
            for assignment in assignments(statement_at("".join(text), chance.randrange(5), fortran)):
                for reference in references(assignment.source, fortran):
                    self.assertNotRegex(" ".join(without_side_effects(reference.text)), r"\+\+|--|\w =[^=>]")


unittest.main()
