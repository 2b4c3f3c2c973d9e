"""A replay of MPI_Init changes the program's streams as MPI did."""
import unittest

from foreign_case import Case, job


class Tests(Case):
    def test_search_for_data_races(self):
        self.build("prints", "prints.c", "-fopenmp")
        self.assertEqual(self.stopline("check", "--threads", *job("./prints", ranks=1)),
                         "9\nstopline: the search for data races has covered the whole history of rank 0.\n"
                         "stopline: no findings.\n")


if __name__ == "__main__":
    unittest.main()
