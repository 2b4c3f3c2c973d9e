"""Programs modelled on bugs that MPI users have reported."""
import unittest

from findings_support import BUILT, HERE, CheckCase, findings_in


class Tests(CheckCase):
    def test_allreduce_on_root_only(self):
        self.assertEqual(self.check("allreduce_on_root_only", 3), [
            "15: error: Deadlock: rank 0 waits in MPI_Allreduce (allreduce_on_root_only.c:15, entered by 1 of 3 ranks) "
            "for ranks 1,2; ranks 1,2 wait in MPI_Finalize (allreduce_on_root_only.c:18) for rank 0; "
            "rank 0 is the odd one out. (ranks 0-2) [deadlock]",
            "18: note: ranks 1,2: MPI_Finalize"])

    def test_root_returns_early(self):
        """Rank 0 goes last, because its exit stops the others wherever they are."""
        text = self.script("break root_returns_early.c:13; run; wait; focus 1,2; continue; wait events 1 3; "
                           "wait events 2 3; focus 0; continue; wait; findings wait",
                           "-n", 3, BUILT / "root_returns_early")
        self.assertIn("Rank 0 exits without MPI_Finalize after MPI_Init. (rank 0) [missing-finalize]", text)
        self.assertIn("Deadlock: ranks 1,2 wait in MPI_Recv (root_returns_early.c:19) for rank 0; "
                      "rank 0 exited without MPI_Finalize.", text)

    def test_wrapping_tags(self):
        self.assertEqual(self.check("tag_wraps", 2)[2:], [
            "17: warning: Rank 1 waits for tag 6000, but the pending message from rank 0 has tag 5000. (ranks 0,1) "
            "[near-match]",
            "14: note: rank 0: MPI_Send to 1 tag 5000 4 B"])
        self.script("findings 2; go; expect where 1 tag_wraps.c:17; expect where 0 tag_wraps.c:14; focus 1; "
                    "expect print step = 1000; expect print tag = 6000", "open", "check.stopline")

    def test_negative_neighbour_is_null(self):
        self.assertEqual(self.check("negative_neighbour_is_null", 3)[2:], [
            "18: warning: Rank 0 received from MPI_PROC_NULL, so the message with tag 4 from rank 1 is never matched. "
            "(ranks 0,1) [near-match]",
            "17: note: rank 1: MPI_Issend to 0 tag 4 4 B"])

    def test_sends_outgrow_buffering(self):
        self.assertEqual(self.check("sends_outgrow_buffering", 3)[::3], [
            "15: error: Deadlock: ranks 0-2 wait in MPI_Send (sends_outgrow_buffering.c:15, 8192 bytes) "
            "for each other. (ranks 0-2) [deadlock]",
            "15: warning: Only buffering prevents a deadlock: ranks 0-2 would wait in MPI_Send "
            "(sends_outgrow_buffering.c:15) for each other. (ranks 0-2, 10 times) [potential-deadlock]"])

    def test_remainder_truncated(self):
        self.assertEqual(self.check("remainder_truncated", 4), [
            "18: error: MPI_Recv on rank 0 has room for 80 bytes, but rank 3 sent 104. (ranks 0,3) [truncation]",
            "16: note: rank 3: MPI_Send to 0 tag 3 104 B"])

    def test_isend_buffer_reused(self):
        self.assertEqual(self.check("isend_buffer_reused", 2), [
            "18: error: The buffer of MPI_Isend changed before the request completed; 3 open requests share it. "
            "(rank 0, 2 times) [buffer-modified]",
            "22: note: rank 0: MPI_Waitall"])

    def test_irecv_into_strided_row(self):
        self.assertEqual(self.check("irecv_into_strided_row", 2)[:2], [
            "14: error: The buffer of MPI_Irecv was freed before the request completed. (rank 0) [buffer-freed]",
            "14: note: rank 0: the memory is freed here"])

    def test_send_requests_leak(self):
        leak = ("15: warning: Rank 0 reaches MPI_Finalize with 3000 requests of this MPI_Isend still open. "
                "(ranks 0,1, 6000 times) [request-leak]")
        self.assertEqual(self.check("send_requests_leak", 2), [
            leak, "15: note: rank 0: MPI_Isend overwrites the handle of that request in `request`"])
        info = self.call(self.stopline, "info", "check.stopline")
        self.assertIn(f"Findings\n  send_requests_leak.c:{leak}\n", info)
        self.assertIn("rank 1: 2990 more from send_requests_leak.c:15", info)
        self.assertEqual(info.count("MPI_Isend to"), 20)

    def test_receive_other_than_probed(self):
        """Either message can come first."""
        self.assertRegex("\n".join(self.check("receive_other_than_probed", 3)),
                         r"21: warning: MPI_Recv uses MPI_ANY_SOURCE, so it can get another message than the probe "
                         r"saw: (80 bytes from rank 2 instead of 40|40 bytes from rank 1 instead of 80) bytes\. .*"
                         r"\[probe-race\]\n18: note: rank 0: MPI_Probe")

    def test_size_probe_takes_data(self):
        found = "\n".join(self.check("size_probe_takes_data", 4, options=["--explore", 3]))
        self.assertIn("tried 1 other race outcome; the last one failed", self.text)
        self.assertRegex(found, r"17: error: The program fails when MPI_Probe at event 7 of rank 0 matches the "
                                r"message with tag 2 from rank \d")
        self.assertRegex(found, r"17: warning: MPI_Probe could have matched a message with tag 2 from rank \d, "
                                r"whose 64 bytes do not fit into the receive's 4\.")
        for text in (found, self.call(self.stopline, "info", "check.stopline")):
            self.assertRegex(text, r"18: error: MPI_Recv on rank 0 has room for 4 bytes, but rank \d sent 64")

    def test_threads_share_collective(self):
        self.assertRegex(self.check("threads_share_collective", 2)[0],
                         r"19: error: Two threads of rank \d are in collectives of MPI_COMM_WORLD at the same time")

    def test_nan_through_halo(self):
        self.assertEqual(self.check("nan_through_halo", 4, code=0)[0],
                         "17: note: The first NaN in a message went from rank 3 to rank 2 in call 5 of this "
                         "MPI_Sendrecv, at offset 0 of its buffer. (ranks 2,3) [nan]")
        self.script("run; wait exited; findings 1; go; focus 3; expect print step = 4",
                    "--checks", "-n", 4, BUILT / "nan_through_halo")

    def test_python(self):
        text = self.call(self.stopline, "check", "-n", 2, "/usr/bin/python3", HERE / "programs/tags.py", code=1)
        self.assertEqual(findings_in(text)[::2], [
            "7: error: Deadlock: rank 0 waits in MPI_Ssend (tags.py:7, 21 bytes) for rank 1; "
            "rank 1 waits in MPI_Mprobe (tags.py:10) for rank 0. (ranks 0,1) [deadlock]",
            "10: warning: Rank 1 waits for tag 3, but the pending message from rank 0 has tag 2. (ranks 0,1) "
            "[near-match]"])


if __name__ == "__main__":
    unittest.main()
