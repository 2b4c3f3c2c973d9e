"""The blocks of MPI_PROC_NULL in a neighbourhood collective are neither counted, logged nor checked."""
import unittest

from foreign_case import Case, job, line

SOURCE = "absent_neighbours.c"
FACE_BYTES = 80_000


class Tests(Case):
    def setUp(self):
        super().setUp()
        self.build("app", SOURCE)

    def test_true_bytes(self):
        self.stopline("record", "--data=all", *job("./app"))
        summary = self.stopline("info", "run.stopline")
        for function in "MPI_Neighbor_alltoall", "MPI_Neighbor_allgather", "MPI_Ineighbor_alltoallv":
            self.assertRegex(summary, rf"{function} .* {2 * FACE_BYTES} bytes sent")
        self.assertEqual((self.folder / "run.stopline").stat().st_size // FACE_BYTES, 6)
        self.assertEqual(self.stopline("verify", "run.stopline").count("is verified"), 2)
        self.assertIn("no findings", self.stopline("check", *job("./app")))

    def test_origins(self):
        verbs = [f"break {line(SOURCE, 'END')}; run; wait; delete all"]
        for element, rank, mark, side in (("in[3][5] rank 0", 1, "FILL", 2), ("gathered[2][5] rank 1", 0, "FILL", 3),
                                          ("listed[2][5] rank 1", 0, "FILL", 3), ("in[4][5] rank 0", 0, "BORDER", 4)):
            verbs.append(f"origin {element}; expect where {rank} {line(SOURCE, mark)}; "
                         f"expect print 10 * side + i rank {rank} = {side}5; undo")
        self.script("; ".join(verbs), "--rewind", "checkpoint", *job("./app"))


if __name__ == "__main__":
    unittest.main()
