"""The replays of the memory search: messages between ranks, unusual code, threads, and gaps in the history."""
import unittest

from memory_support import COVERED, MemoryCase

OUTPUT = "print: note: rank {}: the value changes the output"


def received(sender):
    return (f"use: error: Rank 1 uses `settings->damping`, which rank {sender} sent without setting it, and that "
            "changes the output. [uninitialised-value]")


class Tests(MemoryCase):
    def test_receiver_uses_unset_bytes(self):
        self.assert_finds("carried.c", "send", 1, expected=[
            received(0), "send: note: rank 0: MPI_Send to 1 tag 0 32 B, unset at offset 16", OUTPUT.format(1)])

    def test_unused_bytes_of_messages(self):
        for arguments in (("send", 0), ("broadcast", 2), ("reduce", 0)):
            self.assertEqual(self.search("carried.c", *arguments, code=0), [], self.text)
            self.assertIn(COVERED, self.text)

    def test_broadcast(self):
        self.assert_finds("carried.c", "broadcast", 1, expected=[
            received(0), "broadcast: note: rank 0: MPI_Bcast root 0, unset at offset 16", OUTPUT.format(1)])
        self.assert_finds("carried.c", "broadcast", 0, expected=[
            "use: error: Rank 0 uses `settings->damping`, which was never set, and that changes the output. "
            "[uninitialised-value]", "settings: note: rank 0: allocation of 32 bytes", OUTPUT.format(0)])

    def test_reduction(self):
        self.assertEqual(self.search("carried.c", "reduce", 1)[:3], [
            "sum: error: Rank 0 uses `parts[1]`, which was never set, and that changes the output. "
            "[uninitialised-value]", "parts: note: rank 0: allocation of 16 bytes", OUTPUT.format(0)])

    def test_argument_of_a_call(self):
        self.assertEqual(self.search("carried.c", "tag")[:3], [
            "tag: error: Rank 0 uses `tags[40]`, which was never set, and that changes the sequence or the arguments "
            "of MPI calls. [uninitialised-value]", "tags: note: rank 0: allocation of 256 bytes",
            "tagged: note: rank 0: the value changes the sequence or the arguments of MPI calls"])

    def test_crash_inside_mpi(self):
        found = self.search("carried.c", "freed")
        at = found.index("freed: error: Rank 0 reads at offset 0 of `halo` (1048576 bytes) in MPI_Send after it was "
                         "freed. [use-after-free]")
        self.assertEqual(found[at + 1:at + 3],
                         ["release: note: rank 0: release", "halo: note: rank 0: allocation of 1048576 bytes"])

    def test_unusual_code(self):
        self.assert_finds("unusual_code.cpp", expected=[
            "beyond: error: Rank 0 reads outside `cells` (40 bytes): at offset 40, directly after its end. "
            "[heap-overrun]", "cells: note: rank 0: allocation of 40 bytes"])

    def test_block_from_before_a_gap(self):
        self.assertEqual(self.search("unusual_code.cpp", "gap")[0],
                         "beyond: error: Rank 0 reads outside `cells` (at most 40 bytes): at offset 40, directly "
                         "after its end. [heap-overrun]")
        self.assertIn("and older blocks only for overruns into their neighbours", self.text)
        self.assertIn("has covered a part of the history of ranks 0,1", self.text)

    def test_goes_to_the_access_of_a_thread(self):
        text = self.script("run; wait exited; check-memory; goto-finding 1; where 1",
                           "-n", 2, self.built("c_errors.c"), "thread")
        self.assertIn("[1] is just before the write of 8 bytes at worker\n", self.with_marks(text))

    def test_python(self):
        self.text = self.call(self.stopline, "check", "--memory", "-n", 2, "/usr/bin/python3",
                              self.sources.parent / "empty_array.py", code=1)
        self.assertRegex(self.text, r"error: Rank 0 uses the value at offset 7992 of a block of 8000 bytes, which was "
                                    r"never set, and that changes .*\[uninitialised-value\]")


unittest.main()
