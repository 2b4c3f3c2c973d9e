"""The lint's rules for C++ statements."""
import sys
import unittest
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[2] / ".ci"))
import statement_rules  # noqa: E402

THROWING = "int inner() { throw Error(); } int outer() { return inner(); } int plain() { return 1; }"


def faults(body):
    return [text for _, text in statement_rules.faults(f"{THROWING}\nTask<> f() {{ {body} }}")]


class Tests(unittest.TestCase):
    def test_refused(self):
        for body, expected in (
                ("c ? f() : g();", "as a statement"),
                ("if (a) { c ? void(m_next = save) : request(save); }", "as a statement"),
                ("connect([this] { ready ? launch() : void(); });", "as a statement"),
                ("A a{{x}, outer()};", "nested braces")):
            with self.subTest(body):
                found = faults(body)
                self.assertEqual(len(found), 1, found)
                self.assertIn(expected, found[0])

    def test_accepted(self):
        for body in ("while (a && co_await g({1, 2})) { co_await h(a ? b : c); }",
                     "co_await until([&] { return a && (b ? c : d); });",
                     "x = c ? f() : g(); h(c ? 1 : 2); return c ? f() : g();",
                     'say("c ? f() : g();"); // c ? f() : g();\n',
                     'const auto pattern = uR"re(a?"; b ? c : d;)re"_s;',
                     "A a{B{x}, outer()}; A b{{x}, plain()}; A c{outer(), {x}};"):
            with self.subTest(body):
                self.assertEqual(faults(body), [])

    def test_line(self):
        found = statement_rules.faults("#define A \\\n 1\n/*\n*/ void f() {\na ? b : c; }")
        self.assertEqual([line for line, _ in found], [5])


if __name__ == "__main__":
    unittest.main()
