"""Values and frames, as a copy of the rank reads them."""
import ast
import struct
import sys
import threading
import unittest
import weakref
from typing import Any

import numpy as np

from rank_scripts import load


def ask(function: str, *arguments: Any, uncaught: int = 0) -> Any:
    """Level 1 is the caller's frame. The result, or the error's text."""
    script = load("gdbmi/gdb/python/stopline_gdb/python/rank.py")
    saved = sys.stdout, sys.stderr, sys.getrecursionlimit()
    try:
        reply = script.answer(getattr(script, function), 0 if uncaught else threading.get_ident(), uncaught, *arguments)
    finally:
        sys.stdout, sys.stderr = saved[:2]
        sys.setrecursionlimit(saved[2])
    error, result = ast.literal_eval(reply)
    return error or result


def values_of(**variables: Any) -> dict[str, str]:
    exec("rows = ask('variables', 1, True)", {"ask": ask}, variables)
    return {row[0]: row[2] for row in variables["rows"]}


class Hostile:
    def __getattribute__(self, name: str) -> Any:
        raise RuntimeError(name)


class Endless(list):
    def __len__(self) -> int:
        raise SystemExit(3)


class Tests(unittest.TestCase):
    def test_one_value_hides_no_others(self) -> None:
        values = values_of(dead=weakref.proxy(Endless()), hostile=Hostile(), endless=Endless(), count=3)
        self.assertRegex(values.pop("dead"), "^<weakproxy at ")
        self.assertEqual(values, {"hostile": "<Hostile>", "count": "3",
                                  "endless": "<Endless: reading it raises SystemExit: 3>"})

    def test_empty_containers_count_as_elements(self) -> None:
        cyclic: list[Any] = []
        cyclic += [cyclic] * 100
        values = values_of(dicts=[{}] * 2_000_000, rows=np.zeros((10**7, 0)), cyclic=cyclic)
        self.assertEqual(values["dicts"], "[" + "{}, " * 12 + "...]")
        self.assertEqual(values["rows"], "[" + "[], " * 12 + "...]")
        self.assertLess(len(values["cyclic"]), 200)

    def test_float_keeps_its_bits(self) -> None:
        for bits in (0xFFF8_0000_0000_0000, 0x7FF8_0000_0000_0123, 1 << 63):
            number = struct.unpack("d", struct.pack("Q", bits))[0]
            self.assertEqual(ask("element", 1, "number"), (id(number) + 16, struct.pack("Q", bits), "real", False))

    def test_printed_text_is_the_value(self) -> None:
        self.assertEqual(ask("evaluate", 1, "print(1, 'a')"), "1 a")
        self.assertEqual(ask("evaluate", 1, "print('a', file=sys.stderr) or 5"), "a\n5")
        self.assertEqual(ask("evaluate", 1, "print('a' * 10**6)"), "a" * 8000 + "...")
        self.assertEqual(ask("whole", 1, "print(2)")[0][2], "2")

    def test_formats_of_gdb(self) -> None:
        self.assertEqual([ask("console", 1, *question) for question in (
            ("x", "-255"), ("t", "np.arange(3)"), ("", "np.ones((2, 3))"), ("x", "*(int*)0"), ("x", "0.5"))],
            ["-0xff", "[0, 1, 10]", "type = float64[2, 3]", None,
             "/x needs integers, not float. Use format(VALUE, SPECIFICATION)."])

    def test_causes(self) -> None:
        def fail(error: Exception, cause: Any) -> None:
            try:
                try:
                    raise KeyError(1)
                except KeyError:
                    raise OSError(2)
            except OSError as inner:
                raise error from inner if cause else None

        for name in ("last_value", "last_traceback"):
            self.addCleanup(delattr, sys, name)
        for cause, text, labels in ((False, "", []), (True, " from OSError(2) while handling KeyError(1)",
                                                      ["fail [from OSError]", "fail [while handling KeyError]"])):
            try:
                fail(ValueError(3), cause)
            except ValueError as error:
                sys.last_value, sys.last_traceback = error, error.__traceback__
            frames, detail = ask("stack", 1, uncaught=1)
            self.assertEqual(detail, "uncaught ValueError(3)" + text)
            self.assertEqual([frame[0] for frame in frames], ["fail", "test_causes"] + labels)


if __name__ == "__main__":
    unittest.main()
