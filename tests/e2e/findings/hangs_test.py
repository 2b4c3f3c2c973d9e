"""Hangs in polling loops, and the causes of deadlocks."""
import unittest

from findings_support import MarkedCase

SPIN = ("test: error: Probable deadlock: rank 2 polls in MPI_Test (test, a receive with tag 5) for rank 1; "
        "ranks 0,1 wait in MPI_Allreduce (allreduce, entered by 2 of 3 ranks) for rank 2; rank 2 is the odd one out. "
        "[deadlock]")


class Tests(MarkedCase):
    def causes(self, hang):
        """The first lines of the findings other than the one deadlock."""
        found = [line for line in self.run_marked("hangs.c", hang) if line.endswith("]")]
        self.assertEqual(sum(line.endswith("[deadlock]") for line in found), 1, found)
        return [line for line in found if not line.endswith("[deadlock]") and ": note: " not in line]

    def test_spin(self):
        self.assertEqual(self.run_marked("hangs.c", "spin", ranks=3)[0], SPIN)

    def test_spin_in_the_debugger(self):
        text = self.script("run; findings wait", "--wait", 60, "--checks", "-n", 3, self.program_of("hangs.c"), "spin")
        self.assertEqual(self.marked(text)[0], SPIN)

    def test_probes(self):
        self.assertEqual(self.causes("probes"), [
            "probe: warning: Rank 1 waits for tag 3, but the pending message from rank 0 has tag 4. [near-match]"])
        self.assertIn("ranks 0,1 poll in MPI_Iprobe (probe, a message with tag 3) for each other",
                      self.with_marks(self.text))

    def test_work_between_polls(self):
        self.assertEqual(self.run_marked("hangs.c", "works", code=0), [])

    def test_ibarrier(self):
        self.assertEqual(self.causes("ibarrier"), [
            "blocking: error: Ranks call different collectives on one communicator: MPI_Barrier on rank 0, "
            "MPI_Ibarrier on rank 1. [collective-mismatch]"])

    def test_communicators(self):
        self.assertEqual(self.causes("communicators"), [
            "barrier: warning: The communicators differ: rank 0 calls MPI_Barrier on MPI_COMM_WORLD, but rank 1 on "
            "communicator 2 (dup). [near-match]"])

    def test_unstarted_send(self):
        self.assertEqual(self.causes("unstarted_send"), [
            "send_init: warning: Rank 0 has not started this persistent send, while rank 1 waits for its message. "
            "[near-match]"])

    def test_unstarted_receive(self):
        self.assertEqual(self.causes("unstarted_receive"), [
            "recv_init: warning: Rank 1 has not started this persistent receive, so the message from rank 0 is never "
            "matched. [near-match]"])

    def test_persistent_tag(self):
        self.assertEqual(self.causes("persistent_tag"), [
            "recv_init: warning: Rank 1 waits for tag 2, but the pending message from rank 0 has tag 1. [near-match]"])

    def test_same_counts(self):
        """Whether it hangs depends on the MPI."""
        self.assertEqual(self.run_marked("hangs.c", "same_counts")[0], "counts: error: In MPI_Alltoallv, rank 0 sends "
                         "0 bytes to rank 1, which expects 4. [collective-mismatch]")


if __name__ == "__main__":
    unittest.main()
