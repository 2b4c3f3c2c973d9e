"""Datatypes, lists of counts, handles, sums and files, and correct programs that resemble their misuse."""
import unittest

from findings_support import MPICH, RECEIVES_NOT_CHECKED, MarkedCase


class Tests(MarkedCase):
    def test_buffers(self):
        self.assertEqual(self.run_marked("data.c", "pointers", "lists", "indexed", "sums"), [
            "gatherv: error: The blocks that MPI_Gatherv receives overlap; compare its counts and displacements. "
            "[buffer-overlap]",
            "indexed: error: The send and receive buffers of MPI_Sendrecv overlap. [buffer-overlap]",
            "last_block: error: The buffer of MPI_Isend changed before the request completed. [buffer-modified]",
            "wait: note: rank 0: MPI_Wait",
            "alltoallv: error: In MPI_Alltoallv, rank 0 sends MPI_INT to rank 0, which expects MPI_FLOAT. "
            "[type-mismatch]",
            "fewer: error: In MPI_Gatherv, rank 1 sends 8 bytes to rank 0, which expects 12. [collective-mismatch]",
            "fewer: note: rank 1: MPI_Gatherv root 0",
            "pointer: warning: MPI_Allreduce uses MPI_FLOAT for `weights`, which holds double. [buffer-type]",
            "member: warning: MPI_Bcast uses MPI_INT for `grid.cells`, which holds long int. [buffer-type]",
            "sum: warning: The MPI_SUM of MPI_Allreduce overflows: element 1 adds up to 2147483648, but the limit of "
            "MPI_INT is 2147483647. [integer-overflow]",
            "negative: warning: The MPI_SUM of MPI_Reduce overflows: element 0 adds up to -9223372036854775809, but "
            "the limit of MPI_LONG_LONG_INT is -9223372036854775808. [integer-overflow]"])

    def test_dangling_pointers(self):
        self.assertEqual(self.run_marked("dangling.c", "named"), [
            "named: warning: MPI_Bcast uses MPI_DOUBLE for `counts`, which holds int. [buffer-type]"])

    def test_leaks_and_files(self):
        self.assertEqual(self.run_marked("data.c", "leaks", "files"), [
            "overlap: error: Ranks 0 and 1 both write bytes 12-15 of the file `plot.bin`, and nothing orders the "
            "writes. [file-overlap]",
            "overlap: note: rank 1: MPI_File_write_at_all",
            "view: error: Ranks 0 and 1 both write bytes 208-211 of the file `plot.bin`, and nothing orders the "
            "writes. [file-overlap]",
            "view: note: rank 1: MPI_File_write",
            "open: warning: MPI_File_open of `absent.bin` failed with MPI_ERR_NO_SUCH_FILE, and the program goes on "
            "to use the file. [file-error]",
            "read: note: rank 0: MPI_File_read_all",
            "persistent: warning: Rank 0 never frees 100 persistent requests made by this MPI_Send_init. "
            "[request-leak]",
            "persistent: note: rank 0: MPI_Send_init overwrites the handle of that request in `request`",
            "uncommitted: warning: 100 datatypes made here are never freed. [datatype-leak]",
            "group: warning: 100 groups made here are never freed. [handle-leak]",
            "operation: warning: 100 operations made here are never freed. [handle-leak]",
            "info: note: The info object made here is never freed. [handle-leak]"])
        events = self.script("events 1", "open", "check.stopline")
        self.assertIn("MPI_File_write_at_all at offset 12, bytes 12-19", events)
        self.assertIn("MPI_File_write at offset 0, parts of bytes 208-219", events)

    def test_repeated_calls(self):
        found = self.run_marked("data.c", "repeats")
        self.assertEqual([text for text in found if "note: rank" not in text and "potential-deadlock" not in text], [
            "shrunk: error: MPI_Recv may write 24 bytes, but its buffer ends after 20 (in an allocation of 20 bytes). "
            "[buffer-too-small]",
            "shared: error: MPI_Recv receives into memory that an incomplete MPI_Irecv receives into. [buffer-overlap]",
            "expects: error: MPI_Recv on rank 1 expects MPI_INT, but rank 0 sent MPI_FLOAT. [type-mismatch]",
            "retyped: warning: MPI_Send uses MPI_FLOAT for `block`, which holds int. [buffer-type]",
            "nan: note: The first NaN in a message went from rank 0 to rank 1 in call 5 of this MPI_Send, at offset 0 "
            "of its buffer. [nan]"])

    def test_statuses(self):
        self.assertRegex(self.run_marked("data.c", "statuses")[0],
                         r"statuses: error: MPI_Waitall needs (48|40) bytes for its statuses, but the allocation ends "
                         r"after (24|20)\. \[buffer-too-small\]")

    def test_stale_handle(self):
        self.assertEqual(self.run_marked("data.c", "stale")[:2], [
            "stale: error: The argument datatype of MPI_Bcast is a datatype that was already freed. [invalid-argument]",
            "free: note: rank 0: the handle is freed here"])
        self.assertNotIn("[timeout]", self.text)

    def test_unset_request(self):
        self.assertEqual(self.run_marked("data.c", "unset"), [
            "unset: error: The argument array_of_requests[1] of MPI_Waitall is not a request; it may never have been "
            "set. It is `requests[1]`. [invalid-argument]"])

    def test_fortran(self):
        found = self.run_marked("bindings.f90", "kind", "overflow", "status")
        self.assertRegex(found[0], r"status: error: MPI_Sendrecv needs 2[04] bytes for its status, but `status` has "
                                   r"room for 4\. \[buffer-too-small\]")
        self.assertEqual(found[1:], [
            "kind: warning: MPI_Allreduce uses MPI_REAL for `values`, which holds real(kind=8). [buffer-type]",
            "overflow: warning: The MPI_SUM of MPI_Allreduce overflows: element 0 adds up to 3000000000, but the "
            "limit of MPI_INTEGER is 2147483647. [integer-overflow]"])

    def test_fortran_stale_handle(self):
        self.assertEqual(self.run_marked("bindings.f90", "stale")[:2], [
            "stale: error: The argument datatype of MPI_Bcast is a datatype that was already freed. "
            "[invalid-argument]", "free: note: rank 0: the handle is freed here"])

    def test_no_ierror(self):
        self.assertEqual(self.run_marked("bindings.f90", "ierror")[0],
                         "ierror: error: MPI_Bcast gets 5 arguments, but takes 6, ending with ierror. MPI stores its "
                         "result through a stray pointer. [invalid-argument]")

    def test_lookalikes(self):
        self.check("lookalikes", 2, code=0)
        self.assertEqual(self.text.replace(RECEIVES_NOT_CHECKED, ""), "stopline: no findings.\n")

    def test_callbacks_without_checks(self):
        self.assertIn("\nno findings\n", self.script("run; wait exited; findings", "--launcher", MPICH or "mpirun",
                                                     "-n", 2, self.program_of("lookalikes.c")))

    @unittest.skipIf(MPICH, "Debian builds mpi4py for Open MPI")
    def test_correct_python(self):
        self.run_marked("scripts.py", "correct", code=0)
        self.assertEqual(self.text.replace(RECEIVES_NOT_CHECKED, ""), "stopline: no findings.\n")


if __name__ == "__main__":
    unittest.main()
