"""Findings that name a cause, and the lawful uses that resemble them."""
import json
import unittest

from findings_support import BUILT, MPICH, MarkedCase

NAMED = ("--launcher", MPICH or "mpirun", "-n", 3, BUILT / "named")
SECOND_BUFFER = [
    "again: error: MPI_Buffer_attach is called while a buffer is attached. MPI allows only one. [invalid-argument]",
    "attach: note: rank 0: the first buffer is attached here"]
POLLS = "ranks 0,1 poll in MPI_Iprobe (probe, a message with tag 3) for each other. [deadlock]"


class Tests(MarkedCase):
    def headlines(self, *arguments, **how):
        return [line for line in self.run_marked("causes.c", *arguments, **how) if line.endswith("]")]

    def causes(self, *arguments, **how):
        """The findings other than the one deadlock."""
        found = self.headlines(*arguments, **how)
        self.assertEqual([line.endswith("[deadlock]") for line in found[:1]], [True], found)
        return found[1:]

    def test_any_source(self):
        self.assertEqual(self.causes("any_source", ranks=3), [])
        self.assertIn(". Rank 0 receives from any source (-1 in Open MPI, -2 in MPICH). (ranks 0-2)", self.text)

    def test_open_wildcard(self):
        self.assertEqual(self.causes("open_wildcard", ranks=3), [])

    def test_nonblocking_communicators(self):
        self.assertEqual(self.causes("ibarrier"), [
            "ibarrier: warning: The communicators differ: rank 0 calls MPI_Ibarrier on communicator 2 (dup), but "
            "rank 1 on MPI_COMM_WORLD. [near-match]"])

    def test_different_stacks(self):
        self.assertEqual([line for line in self.causes("branches", "extra_sum") if "near-match" in line], [
            "sum: warning: Before the hang, MPI_Allreduce on MPI_COMM_WORLD first matched calls from different stacks: "
            "rank 0 came from extra, but rank 1 from regular. [near-match]"])

    def test_branches_are_no_cause(self):
        self.assertEqual(self.causes("branches", "receive_only"), [])

    def test_sleeping_polls(self):
        """One rank sleeps for a microsecond, and the other for two seconds."""
        self.assertEqual(self.headlines("sleeps"), ["probe: error: Probable deadlock: " + POLLS])

    def test_polls_at_the_time_limit(self):
        self.assertEqual(self.headlines("dozes", options=["--timeout", 12]), [
            "probe: error: The time limit ended the job with ranks 0,1 in MPI_Iprobe. [timeout]",
            "probe: warning: Possible deadlock at the time limit: " + POLLS])

    def test_members_and_leaks(self):
        self.assertEqual(self.run_marked("causes.c", "members", "leaks"), [
            "local: warning: MPI_Bcast uses MPI_FLOAT for `one.id`, which holds long int. [buffer-type]",
            "heap: warning: MPI_Bcast uses MPI_FLOAT for `cloud.id`, which holds long int. [buffer-type]",
            "member: warning: MPI_Bcast uses MPI_FLOAT for `one.id`, which holds long int. [buffer-type]",
            "first: warning: Rank 0 reaches MPI_Finalize with 200 requests of this MPI_Isend still open. "
            "[request-leak]",
            "second: note: rank 0: MPI_Isend overwrites the handle of that request in `request`",
            "key: warning: 200 attribute keys made here are never freed. [handle-leak]",
            "persistent: note: Rank 0 never frees a persistent request made by this MPI_Send_init. [request-leak]"])

    def test_arguments(self):
        self.assertEqual(self.run_marked("causes.c", "arguments"), SECOND_BUFFER + [
            f"{place}: error: The argument {text}. [invalid-argument]" for place, text in (
                ("stride", "ranges[1] of MPI_Group_range_incl has a stride of zero"),
                ("excluded", "ranks[1] of MPI_Group_excl is 2, but the ranks of its group are 0 to 1"),
                ("dims", "dims[0] of MPI_Dims_create is 3, which does not fit 4 nodes; a free dimension must be 0"),
                ("vector", "blocklength of MPI_Type_vector is -1, which is negative"),
                ("window", "base of MPI_Win_create is a null pointer, but its size is 128 bytes"))])

    def test_lawful(self):
        self.assertEqual(self.run_marked("causes.c", "lawful", "copies"), [
            "copied: warning: Rank 0 reaches MPI_Finalize with a request of this MPI_Irecv still open. [request-leak]"])

    def test_fortran(self):
        self.assertEqual(self.run_marked("fortran_causes.f90"), SECOND_BUFFER + [
            "heap: warning: MPI_Bcast uses MPI_REAL8 for `cloud%id`, which holds integer(kind=8). [buffer-type]",
            "first: warning: Rank 0 reaches MPI_Finalize with a request of this MPI_Isend still open. [request-leak]",
            "second: note: rank 0: MPI_Irecv overwrites the handle of that request in `requests(2)`",
            "key: warning: 12 attribute keys made here are never freed. [handle-leak]"])

    def communicators(self, verbs, *job):
        return [line for line in self.script(verbs, *job).splitlines() if " of rank" in line and "[" in line[:1]]

    def test_communicators(self):
        verbs = ("break named.c:11; break named.c:14; run; wait; across row; print world rank 0; print rank rank 0; "
                 "continue; wait; print row rank 2; events 2; delete 1; delete 2; point 2 5 before; stopline past; go; "
                 "print row rank 2")
        self.assertEqual(self.communicators(verbs, *NAMED), [
            '[0,1] communicator 2 "row" of ranks 0,1',
            '[2] communicator 2 "row" of rank 2',
            "[0]     MPI_COMM_WORLD of ranks 0-2",
            "[2]     communicator 3 of ranks 0-2",
            '[2]     made communicator 2 "row" of rank 2',
            '[2]     on communicator 2 "row" of rank 2',
            '[2]     on communicator 2 "row" of rank 2',
            '[2]     communicator 2 "row" of rank 2'])

    def test_communicators_of_a_recording(self):
        self.call(self.stopline, "record", "-o", "named.stopline", *NAMED)
        reply = json.loads(self.script("events 1 5 5", "--json", "open", "named.stopline").splitlines()[-1])
        self.assertEqual(reply["data"]["events"][0]["communicator"], {"number": 2, "name": "row", "members": [0, 1]})
        self.assertEqual(self.communicators("events 1 9 12", "--verbose", "open", "named.stopline"), [
            "[1]     made communicator 3 of ranks 0-2", "[1]     on communicator 3 of ranks 0-2"])

    def test_python_communicators(self):
        verbs = "break named.py:6; run; wait; print row rank 1; print MPI.COMM_WORLD rank 1"
        self.assertEqual(self.communicators(verbs, "-n", 2, "/usr/bin/python3", self.sources / "named.py"), [
            '[1]     communicator 2 "row" of rank 1', "[1]     MPI_COMM_WORLD of ranks 0,1"])

    def test_fortran_communicators(self):
        verbs = "break fortran_causes.f90:24; run; wait; focus 1; print row; print row_comm; print comm_size"
        self.assertEqual(self.communicators(verbs, "-n", 2, BUILT / "fortran_causes"), [
            '[1]     communicator 2 "row" of rank 1', '[1]     as a handle: communicator 2 "row" of rank 1'])


if __name__ == "__main__":
    unittest.main()
