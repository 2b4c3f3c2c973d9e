"""The check of the source for assignments, without gdb."""
import random
import sys
import unittest
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[1] / "reverse"))
from scanned import scanned  # noqa: E402
from stopline_gdb.source.assignments import may_assign  # noqa: E402


def in_c(text: str, pointer: bool = False) -> bool:
    """For the statement that begins at the @."""
    before = text[:text.index("@")].split("\n")
    return may_assign(scanned(text.replace("@", ""), ".c"), len(before), len(before[-1]) + 1, "x", pointer, False)


class Tests(unittest.TestCase):
    def test_c(self) -> None:
        for text in ("@x = 1;", "a = 1; @x\n  += 2;", "@++x;", "y = @x--;", "@x <<= 1;", "@f(a, &x);", "@x.a[2] = 0;",
                     "if (c) @x = 1;", "for (i = 0; i < n; @x++) f();", "@while ((x = f()) != 0) g();",
                     "@std::swap(a, x);"):
            self.assertTrue(in_c(text), text)
        for text in ("@y = x;", "x = 1; @y = 2;", "@if (x < 0) x = 0;", "for (x = 0; @x < n; ++x) f();", "@y = x == 1;",
                     "for (;; ++x) @y = x;", "@s.x = p->x = 1;", "@xx = a & x;", "@f(\"x = 1\" /* x++ */);",
                     "@a[x] = 1;"):
            self.assertFalse(in_c(text), text)

    def test_pointers(self) -> None:
        for text, changes in (("@*x = 1;", False), ("@x[1] = 1;", False), ("@x->a++;", False), ("@f(&x[1]);", False),
                              ("@++x->a;", False), ("@*x++ = 1;", True), ("@x = x->next;", True),
                              ("@release(&x);", True)):
            self.assertEqual(in_c(text, True), changes, text)

    def test_fortran(self) -> None:
        for text, changes in (("X = 1", True), ("do x = 1, n", True), ("do 10 x = 1, n", True), ("if (c) x = 2", True),
                              ("x%a = &\n 1", True), ("read(5, *) x", True), ("y = x", False),
                              ("a(x) = 1 ! x = 1", False),
                              ("if (x == 1) stop", False), ("call f(x=y)", False), ("s%x = 1", False)):
            self.assertEqual(may_assign(scanned(text, ".f90"), text.count("\n") + 1, 0, "x", False, False),
                             changes, text)
        call = scanned("call f(a, x)", ".f90")
        self.assertEqual([may_assign(call, 1, 0, "x", False, memory) for memory in (False, True)],
                         [False, True])

    def test_any_text(self) -> None:
        generator = random.Random(1)
        words = ["x", "if", "for", "(", ")", "{", ";", "\n", "\"", "'", "/*", "*/", "//", "=", "&", "[", "#", "\\", " ",
                 "!"]
        for _ in range(60):
            text = "".join(generator.choices(words, k=generator.randrange(30)))
            fortran = generator.random() < 0.5
            source = scanned("      y\n" + text, generator.choice([".f", ".f90"]) if fortran else ".c")
            self.assertFalse(may_assign(source, generator.randrange(6), generator.randrange(40), "absent", fortran,
                                        True), text)


if __name__ == "__main__":
    unittest.main()
