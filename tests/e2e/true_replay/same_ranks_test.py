"""A core file keeps its rank."""
import os
import unittest

from replay_case import ReplayCase, job, printed


class Tests(ReplayCase):
    def test_truncated_core(self):
        self.build("numbered.c")
        self.script(f"{self.to_last()}; gdb 2 gcore a.core; gdb 1 gcore b.core; gdb 0 gcore c.core",
                    *job("./app", ranks=3))
        os.truncate(self.folder / "b.core", 2_000_000)
        output = self.script("print rank rank 0; print rank rank 2", "cores", "./app", "a.core", "b.core", "c.core")
        self.assertEqual(printed(output, "rank", 0) + printed(output, "rank", 2), ["0", "2"], output)
        self.assertEqual(output.count(" is truncated: its last "), 1, output)
        self.assertIn("b.core is truncated", output)
        self.assertIn("is shown under a free number: b.core as rank 1.", output)


if __name__ == "__main__":
    unittest.main()
