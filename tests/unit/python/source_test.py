"""Lines, functions and statements in Python source."""
import tempfile
import unittest

from rank_scripts import load

SCRIPT = load("gdbmi/gdb/python/stopline_gdb/python/syntax.py")
SOURCE = '''\
# comment
class Box:
    def grow(self,
             by):
        """Text."""
        global size
        size = by


def grow(): return 1


try:
    pass
except KeyError:
    é = 1; total = (é +
                    2)  # comment
# end
'''


class Tests(unittest.TestCase):
    def setUp(self) -> None:
        file = self.enterContext(tempfile.NamedTemporaryFile("w", encoding="utf-8", suffix=".py"))
        print(SOURCE, end="", file=file, flush=True)
        self.path = file.name

    def test_line_to_stop(self) -> None:
        self.assertEqual([SCRIPT.line_to_stop(self.path, line) for line in (1, 3, 5, 8, 18)], [2, 7, 7, 10, None])

    def test_function_lines(self) -> None:
        self.assertEqual([SCRIPT.function_lines(self.path, *name) for name in (
            ("", "grow"), ("Box", "grow"), ("Bag", "grow"), ("", "size"))], [[7, 10], [7], [], []])

    def test_definition_lines(self) -> None:
        found = [SCRIPT.definition_lines(self.path, *one) for one in ((0, "Box"), (3, "grow"), (10, "grow"), (0, ""))]
        self.assertEqual([(lines[0][0], lines[-1][0]) for lines in found], [(2, 7), (3, 7), (10, 10), (1, 18)])

    def test_statement(self) -> None:
        self.assertEqual([SCRIPT.statement(self.path, line) for line in (10, 15, 17, 99)],
                         ["return 1", "except KeyError:", "total = (é + 2)", ""])

    def test_expression(self) -> None:
        self.assertRaises(SyntaxError, SCRIPT.check_expression, "a = 1")


if __name__ == "__main__":
    unittest.main()
