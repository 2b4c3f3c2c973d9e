"""Message data is decoded by its datatype."""
import unittest

from reverse_case import ReverseCase, answers, at


class Tests(ReverseCase):
    def test_datatypes(self) -> None:
        sixteen = ", ".join(["int32, float"] * 8)
        expected = ["2 x {double, int32}\n  {0.5, 1} {1.5, 2}\n",
                    "2 x {2 int32}\n  {1, 2} {3, 4}\n",
                    "1 x {2 double}\n  {0.25, -1}\n",
                    "4 x int32\n  1 2 3 4\n",
                    "2 x {int32, float}\n  {0, 1.5} {2, 3.5}\n",
                    f"1 x {{{sixteen}}}\n  {{0, 1.5, 2, 3.5, 4, 5.5, 6, 7.5, 8, 9.5, 10, 11.5, 12, 13.5, 14, 15.5}}\n",
                    "68 x byte\n  00 00 00 00 00 00 c0 3f ",
                    "1 x {300 int32, 300 float}\n"]
        verbs = "; ".join(f"payload 0 {3 + 2 * i}" for i in range(len(expected)))
        output = self.debug(f"break {at('DONE', 'shapes.c')}; run; wait; {verbs}", "shapes_c")
        for text, answer in zip(expected, answers(output, "payload"), strict=True):
            self.assertIn(f"tag 0: {text}", answer)


if __name__ == "__main__":
    unittest.main()
