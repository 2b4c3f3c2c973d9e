"""The checks of one-sided communication, and `check --deep`."""
import os
import re
import sys
import unittest
from pathlib import Path

HERE = Path(__file__).resolve().parent
sys.path.insert(0, str(HERE.parent / "install"))
from support import BUILD, Case  # noqa: E402

BUILT = BUILD / "tests/e2e/one_sided" / os.environ.get("TEST_VARIANT", "")
LAUNCHER = os.environ.get("TEST_LAUNCHER", "mpirun")


def mark_of(file, line):
    """The @ mark of a source line, or else its number."""
    return ((HERE / file).read_text().splitlines()[int(line) - 1].split("@") + [line])[1]


def findings_in(text):
    """Each finding as its marks and its text."""
    found = []
    for file, line, level, rest in re.findall(r"([\w.]+):(\d+): (error|warning|note): (.*)", text):
        if rest.endswith("]"):
            found.append(([mark_of(file, line)], f"{level}: {rest}"))
        elif re.match(r"ranks? \d", rest):
            found[-1][0].append(mark_of(file, line))
    return sorted((" ".join(marks), text) for marks, text in found)


class Tests(Case):
    maxDiff = None

    def check(self, program, ranks, *cases, options=(), code=1):
        self.text = self.call(self.stopline, "check", "--timeout", 100, *options, "--launcher", LAUNCHER, "-n", ranks,
                              BUILT / program, *cases, code=code, seconds=170)
        return findings_in(self.text)

    def test_no_epoch(self):
        self.assertEqual(self.check("rma_errors", 3, "no_epoch"), [
            ("no_epoch", "error: MPI_Put is called while no epoch is open on its window. (rank 0) [rma-epoch]")])

    def test_epoch_open(self):
        self.assertEqual(self.check("rma_errors", 3, "epoch_open"), [
            ("never_completed free", "error: MPI_Get is still incomplete at MPI_Win_free, because no fence follows it. "
                                     "(rank 0) [rma-epoch]")])

    def test_other_lock(self):
        self.assertEqual(self.check("rma_errors", 3, "other_lock"), [
            ("put_2 lock_1",
             "error: MPI_Put accesses target 2, but the rank holds no lock on it. (rank 0) [rma-epoch]")])

    @unittest.skipIf("mpich" in LAUNCHER, "MPICH rejects the call")
    def test_request_in_fence(self):
        self.assertEqual(self.check("rma_errors", 3, "request_in_fence", code=0), [
            ("rget request_fence", "note: MPI_Rget is not portable here, because the standard allows it only under a "
                                   "lock. (rank 0) [rma-epoch]")])

    def test_beyond_window(self):
        self.assertEqual(self.check("rma_errors", 3, "beyond_window"), [
            ("beyond allocate", "error: MPI_Put accesses bytes 28 to 35 of rank 1's window, which has 32 bytes "
                                "(displacement 7, disp_unit 4). (ranks 0,1) [rma-bounds]")])

    def test_buffers(self):
        self.assertEqual(self.check("rma_errors", 3, "window_too_big", "origin_buffers"), [
            ("put_counter origin_fence",
             "error: The buffer of MPI_Put changed before the transfer completed. (rank 1) [buffer-modified]"),
            ("put_passed get_passed",
             "error: MPI_Put sends from memory that an incomplete MPI_Get receives into. (rank 0) [buffer-overlap]"),
            ("too_big", "error: MPI_Win_create may write 400 bytes, but its buffer ends after 100 (in an allocation of "
                        "100 bytes). (ranks 0-2, 3 times) [buffer-too-small]")])

    def test_conflicts(self):
        found = self.check("rma_errors", 3, "two_puts", "barrier_without_flush", "mixed_types", "send_while_exposed")
        self.assertEqual(found, [
            ("add_int add_float",
             "error: MPI_Accumulate of rank 1 writes bytes 0 to 3 of rank 0's window, and MPI_Accumulate of rank 2 "
             "writes the same bytes concurrently. They are not atomic, because their datatypes differ. (ranks 1,2) "
             "[rma-conflict]"),
            ("send_exposed put_exposed",
             "error: MPI_Send of rank 0 sends from bytes 12 to 15 of rank 0's window, and MPI_Put of rank 1 writes the "
             "same bytes concurrently. (ranks 0,1) [rma-conflict]"),
            ("two_puts two_puts",
             "error: MPI_Put of rank 1 writes bytes 8 to 11 of rank 0's window, and MPI_Put of rank 2 writes the same "
             "bytes concurrently. (ranks 1,2) [rma-conflict]"),
            ("unflushed get_unflushed",
             "error: MPI_Put of rank 1 writes bytes 0 to 3 of rank 0's window, and MPI_Get of rank 2 reads the same "
             "bytes concurrently. (ranks 1,2) [rma-conflict]")])

    def test_early_accesses(self):
        def early(access, call, extent):
            return (f"error: {access} of the buffer of {call} before that operation is complete. ({extent}) "
                    "[buffer-access]")

        def racing(access, call):
            return f"error: {access} of its window while {call} of rank 0 may access it. (ranks 0,1) [rma-conflict]"

        expected = [
            ("copy_text ibcast", early("Rank 1 reads byte 0", "MPI_Ibcast", "rank 1")),
            ("read_fetched get", early("Rank 0 reads byte 0", "MPI_Get", "rank 0")),
            ("read_ghost irecv_ghost", early("Rank 0 reads byte 0", "MPI_Irecv", "ranks 0,1, at least 2 times")),
            ("read_put put", racing("Rank 1 reads byte 4", "MPI_Put")),
            ("write_column isend_column", early("Rank 0 writes byte 1536", "MPI_Isend", "ranks 0,1, at least 2 times")),
            ("write_got get", racing("Rank 1 writes byte 8", "MPI_Get"))]
        self.assertEqual(self.check("early_accesses", 2, options=["--deep"]), expected)
        self.assertEqual(self.text.count("wanted 1"), 2)  # the replays print nothing
        self.assertEqual(findings_in(self.call(self.stopline, "info", "check.stopline")), expected)

    def test_fortran(self):
        found = self.check("early_fortran", 2, options=["--deep"])
        self.assertEqual([(marks.split()[0], text.split()[-1]) for marks, text in found],
                         [("read_exposed", "[rma-conflict]"), ("read_halo", "[buffer-access]")])

    def test_correct_program(self):
        self.check("rma_correct", 3, options=["--deep"], code=0)
        # On a slow machine the polling loops can use up their allowance of faults.
        self.assertEqual([line for line in self.text.splitlines() if line.endswith("]") and "same pages" not in line],
                         [])
        self.assertRegex(self.text, r"stopline: (no findings|\d notes?)\.")


if __name__ == "__main__":
    unittest.main()
