"""The table has each pair of values that can occur together."""
import itertools
import unittest
from pathlib import Path

# A script decides itself when it explains or saves.
IMPOSSIBLE = {("time_limit", "verb"), ("time_limit", "saved")}


class Table(unittest.TestCase):
    def test_all_pairs(self):
        lines = Path(__file__).with_name("cells.txt").read_text().splitlines()
        columns = list(zip(*(line.split()[1:6] for line in lines if not line.startswith("#"))))
        self.assertEqual([len(set(one)) for one in columns], [2, 12, 8, 4, 2])
        for one, other in itertools.combinations(columns, 2):
            self.assertEqual(set(itertools.product(one, other)) - set(zip(one, other)) - IMPOSSIBLE, set())


if __name__ == "__main__":
    unittest.main()
