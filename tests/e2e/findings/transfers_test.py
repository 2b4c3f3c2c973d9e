"""Pair types, and the arguments of one-sided calls."""
import unittest

from findings_support import MarkedCase


class Tests(MarkedCase):
    def errors(self, mode):
        return [line for line in self.run_marked("transfers.c", mode) if ": note: " not in line]

    def test_pairs(self):
        self.assertEqual(self.errors("pairs"), [
            "pair: error: MPI_Recv on rank 1 expects MPI_DOUBLE, but rank 0 sent MPI_2INT. [type-mismatch]",
            "located: error: MPI_Recv on rank 1 expects MPI_LONG_INT, but rank 0 sent MPI_DOUBLE_INT. [type-mismatch]"])

    def test_origin_and_target(self):
        differ = "error: The datatypes of origin and target differ:"
        self.assertEqual(self.errors("types"), [
            f"put: {differ} MPI_Put on rank 1 reads MPI_INT, but stores MPI_FLOAT. [type-mismatch]",
            f"get: {differ} MPI_Get on rank 1 reads MPI_FLOAT, but stores MPI_INT. [type-mismatch]"])

    def test_endless_transfer(self):
        """Open MPI's default component retries the transfer for ever."""
        self.environment["OMPI_MCA_osc"] = "rdma"
        self.assertEqual(self.errors("null"), [
            "null: error: The argument origin_addr or result_addr of MPI_Put is a null pointer. [invalid-argument]"])

    def test_endless_transfer_before_a_memory_search(self):
        self.environment["OMPI_MCA_osc"] = "rdma"
        self.assertEqual([line for line in self.run_marked("transfers.c", "null", options=("--memory",))
                          if ": note: " not in line], [
            "null: error: The argument origin_addr or result_addr of MPI_Put is a null pointer. [invalid-argument]"])


if __name__ == "__main__":
    unittest.main()
