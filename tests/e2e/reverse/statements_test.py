"""The scanner that finds statements, and the variables of an expression."""
import contextlib
import random
import unittest
from pathlib import Path

from scanned import scanned
from stopline_gdb.source.declarations import Procedure, actual_argument
from stopline_gdb.source.keywords import positional  # noqa: E402
from stopline_gdb.source.statements import assigns, references, tokens

PROCEDURE = """subroutine sweep(n, low, u, &
                 v, w)
  interface
    subroutine other(u)
      real :: u(7)
    end subroutine
  end interface
  REAL(KIND=8), DIMENSION(low-2:n(1), & ! u(9)
     & 0:*) :: u, v(max(n(1), 2))
  real w(low:, :)
  real, allocatable :: work(:), grown(:)
  allocate(work(-1:n(2)), grown(4), stat=error)
  grown = [grown, 1.0]
  if (n(1) > 0) low = 1
  call other(v(2:), &
             scale=u(1, 0))
contains
  subroutine inner
    real :: v(3)
  end subroutine
end subroutine
"""


class Tests(unittest.TestCase):
    def test_statements(self) -> None:
        source = scanned('a = 1;\nif (c) b = f("x;é", /* c;\n */ d) + // e\n  g;\n\nh = 2;', ".c")
        self.assertEqual([source.text_at(line) for line in (3, 5, 7)], ['if (c) b = f("x;é", d) + g;', "", ""])
        self.assertEqual(scanned("a = 1\nb = c + & ! d\n  & e\nf = 2", ".f90").text_at(3), "b = c + e")
        self.assertEqual(scanned("      a = 1\n      b = c +\n     >  e\n      f = 2", ".inc").text_at(2), "b = c + e")

    def test_references(self) -> None:
        self.assertEqual([one.text for one in references("s->a[i].x * *p + 1e3 * ns::f(y) - *q++", False)],
                         ["s->a[i].x", "*p", "ns::f(y)", "*q++"])
        self.assertEqual([one.text for one in references("t%u(i, j) .and. 1.d0 * k", True)], ["t%u(i, j)", "k"])

    def test_assignments(self) -> None:
        """The debugger's own scanner passes the same table."""
        table = Path(__file__).resolve().parents[2] / "unit/replay/debugger/session/language/expressions.txt"
        rows = [line.split(None, 2) for line in table.read_text().splitlines() if line.startswith(("c ", "fortran "))]
        self.assertGreater(len(rows), 50)
        for language, effects, text in rows:
            fortran = language == "fortran"
            self.assertEqual(assigns(positional(text) if fortran else text, fortran), "assigns" in effects, text)

    def test_keyword_arguments(self) -> None:
        for text, plain in (("size(a, dim=1)", "size(a, 1)"), ("size(a,kind=8) == n", "size(a) == n"),
                            ("LBOUND(dim = 2, array = c(1, 2)%u)", "LBOUND(c(1, 2)%u, 2)"),
                            ("u(size(u, dim=size(v, dim=1)))", "u(size(u, size(v, 1)))"),
                            ("mod(p=3, a=n) >= 1", "mod(n, 3) >= 1"), ("any(mask=u==0)", "any(u==0)"),
                            ("s == 'size(a, dim=1)'", "s == 'size(a, dim=1)'")):
            self.assertEqual(positional(text), plain)
        for text in ("size(dim=1)", "size(a, n=1)", "size(a, 1, dim=2)", "sum(a, mask=m)", "abs(a=1, 2)"):
            self.assertRaises(ValueError, positional, text)

    def test_mutated_keyword_arguments(self) -> None:
        chance = random.Random(3)
        for _ in range(3000):
            text = list("size(a(mod(i, p=2), :), dim=1) + lbound(dim=2, array=c%u) == len('(')")
            for _ in range(chance.randrange(6)):
                text[chance.randrange(len(text))] = chance.choice("(),:=%'\"\n\0é ")
            with contextlib.suppress(ValueError):
                self.assertLessEqual(positional("".join(text)).count("="), text.count("="))

    def test_declared_bounds(self) -> None:
        sweep = Procedure(scanned(PROCEDURE, ".f90"), 1)
        self.assertEqual([sweep.bounds(name, False) for name in ("u", "v", "w", "n")],
                         [[None, ("0", "*")], [("1", "max(n(1),2)")], [None, ("1", "")], []])
        self.assertEqual([sweep.bounds(name, True) for name in ("work", "grown")], [[("-1", "n(2)")], []])
        fixed = scanned("      subroutine f(a)\nc     real a(2)\n      double precision b, a(0:n,\n     >  5)", ".f")
        self.assertEqual(Procedure(fixed, 1).bounds("a", False), [("0", "n"), ("1", "5")])

    def test_actual_arguments(self) -> None:
        sweep = Procedure(scanned(PROCEDURE, ".f90"), 1)
        self.assertEqual(sweep.dummies("sweep"), ["n", "low", "u", "v", "w"])
        (lines, arguments), = sweep.calls("other")
        self.assertEqual(list(lines), [15, 16])
        self.assertEqual([actual_argument(["x", "y", "scale"], arguments, name) for name in ("x", "y", "scale")],
                         ["v(2:)", None, "u(1,0)"])

    def test_mutated_procedures(self) -> None:
        chance = random.Random(2)
        for _ in range(100):
            text = list(PROCEDURE)
            for _ in range(chance.randrange(8)):
                text[chance.randrange(len(text))] = chance.choice("(),:;=*&!'\"\n\0é ")
            procedure = Procedure(scanned("".join(text), ".f90"), chance.randrange(3))
            plain = "".join("".join(text).lower().split())
            for bounds in filter(None, procedure.bounds("v", False) + procedure.bounds("work", True)):
                self.assertLessEqual(set("".join(bounds)), set(plain + '1"'))
            self.assertLessEqual(len(procedure.calls("other")), 2)
            self.assertEqual("".join("".join(tokens("".join(text))).lower().split()), plain)

    def test_mutations(self) -> None:
        chance = random.Random(1)
        for _ in range(3000):
            text = list("for (i = 0; i < n; ++i)\n  s->v[k++] *= f(*p, u(i,\n j)%x) / {a[--b]}; // 'c'\n")
            for _ in range(chance.randrange(8)):
                text[chance.randrange(len(text))] = chance.choice("()[]{};,=+-*&!'\"\n\0é ")
            fortran = chance.random() < 0.5
            statement = "".join(text)
            self.assertTrue(assigns("a = " + "".join(text), fortran))
            for reference in references(statement, fortran):
                self.assertTrue(all(inner in reference.text for inner in reference.inner), statement)


unittest.main()
