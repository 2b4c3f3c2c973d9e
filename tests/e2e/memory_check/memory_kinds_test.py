"""Each kind of memory error, at -O0 and -O3, and each way in which the searched job can end."""
import json
import unittest

from memory_support import COVERED, OFFER, MemoryCase, skipped

OVERRUN = ["store: error: Rank 1 writes outside `row` (800 bytes): at offset 800, directly after its end. "
           "[heap-overrun]", "row: note: rank 1: allocation of 800 bytes"]
OLD_BLOCK = "old: note: rank 1: allocation of 800 bytes"


class Tests(MemoryCase):
    def errors(self, source, *arguments, level):
        """Without the crash that follows, whose ranks and stack depend on the timing and on glibc."""
        return [line for line in self.search(source, *arguments, level=level) if not line.endswith("[crash]")]

    def test_overruns(self):
        self.assert_finds("c_errors.c", "overrun", "underrun", "thread", expected=OVERRUN + [
            "load: error: Rank 1 reads outside `row` (800 bytes): at offset -8, 8 bytes before its start. "
            "[heap-overrun]", "zeroed: note: rank 1: allocation of 800 bytes",
            "worker: error: A thread of rank 1 writes outside `row` (800 bytes): at offset 800, directly after its "
            "end. [heap-overrun]", "shared: note: rank 1: allocation of 800 bytes", skipped(1)])

    def test_overruns_in_libraries(self):
        found = self.search("c_errors.c", "copy", "receive", options=("--suppress", "buffer-too-small"))
        # libc's symbols may be missing.
        self.assertRegex(found[0], r"^copy: error: Rank 1 writes outside `name` \(100 bytes\) in \S+: at offset 100, ")
        self.assertEqual(found[1:], [
            "name: note: rank 1: allocation of 100 bytes",
            "receive: error: Rank 1 writes outside `halo` (400 bytes) in MPI_Recv: at offset 400, directly after its "
            "end. [heap-overrun]", "halo: note: rank 1: allocation of 400 bytes", skipped(1)])
        self.assertIn("stopline: 2 errors, 1 note, 1 suppressed.", self.text)

    def test_use_after_free(self):
        self.assert_finds("c_errors.c", "freed", expected=[
            "load: error: Rank 1 reads at offset 40 of `row` (800 bytes) after it was freed. [use-after-free]",
            "release: note: rank 1: release", OLD_BLOCK + " for `old`"])

    def test_wrong_releases(self):
        for level in ("O0", "O3"):
            self.assertEqual(self.errors("c_errors.c", "twice", level=level), [
                "again: error: Rank 1 frees `old` (800 bytes) a second time. [double-free]",
                "release: note: rank 1: first release", OLD_BLOCK])
            self.assertEqual(self.errors("c_errors.c", "interior", level=level), [
                "release: error: Rank 1 frees the address at offset 16 of `old` (800 bytes). [invalid-free]",
                OLD_BLOCK, skipped(1)])

    def test_unset_heap(self):
        self.assert_finds("c_errors.c", "heap", expected=[
            "load: error: Rank 1 uses `row[99]`, which was never set, and that changes the data of MPI_Allreduce. "
            "[uninitialised-value]", "flux: note: rank 1: allocation of 800 bytes for `flux`",
            "reduce: note: rank 1: the value changes the data of MPI_Allreduce"])

    def test_unset_stack(self):
        self.assert_finds("c_errors.c", "stack", expected=[
            "print: error: Rank 1 uses `count`, which was never set, and that changes the output. "
            "[uninitialised-value]", "count: note: rank 1: declaration",
            "print: note: rank 1: the value changes the output"])

    def test_growth(self):
        self.assert_finds("c_errors.c", "grow", expected=[
            "work: warning: The memory that rank 1 allocates here for `work` grows by 8 KiB per iteration, to "
            "1.6 MiB in 200 blocks. Rank 1 stands out: the median of all ranks is 1 KiB. [memory-growth]"])

    def test_correct_programs(self):
        self.assertEqual(self.search("c_errors.c", "steady", code=0), [])
        self.assertEqual(self.search("lawful.c", stdin="4 6\n", code=0), [])
        self.assertIn(COVERED, self.text)

    def test_cxx(self):
        self.assert_finds("cxx_errors.cpp", expected=[
            "use: error: Rank 0 reads at offset 16 of `cells` (80 bytes) after it was freed. [use-after-free]",
            "resize: note: rank 0: release", "cells: note: rank 0: allocation of 80 bytes"])

    def test_member_unset_on_one_path(self):
        self.assert_finds("member_unset_on_one_path.cpp", expected=[
            "use: error: Rank 0 uses `diffusion->conductivity`, which was never set, and that changes the data of "
            "MPI_Allreduce. [uninitialised-value]", "new: note: rank 0: allocation of 48 bytes",
            "reduce: note: rank 0: the value changes the data of MPI_Allreduce"])

    def test_fortran(self):
        for level, pointer, owner in (("O0", "alias", " for `field`"), ("O3", "field", "")):
            self.assertEqual(self.search("fortran_errors.f90", level=level), [
                f"use: error: Rank 0 reads at offset 48 of `{pointer}` (400 bytes) after it was freed. "
                "[use-after-free]", "release: note: rank 0: release",
                f"field: note: rank 0: allocation of 400 bytes{owner}",
                "add: error: Rank 0 uses `total`, which was never set, and that changes the data of MPI_Allreduce. "
                "[uninitialised-value]", "total: note: rank 0: declaration",
                "reduce: note: rank 0: the value changes the data of MPI_Allreduce"])

    def test_profile_overruns_heap(self):
        for level in ("O0", "O3"):
            self.assertEqual(self.errors("profile_overruns_heap.f90", level=level), [
                "store: error: Rank 0 writes outside `profile` (2400 bytes): at offset 2400, directly after its end. "
                "[heap-overrun]", "allocate: note: rank 0: allocation of 2400 bytes", skipped(0)])

    def test_deadlock(self):
        found = self.search("c_errors.c", "overrun", "hang")
        self.assertEqual(found[:2], OVERRUN)
        self.assertRegex(found[2], r"^hang: error: Deadlock: ranks 0,1 wait in MPI_Recv .*\[deadlock\]$")

    def test_timeout(self):
        found = self.search("c_errors.c", "overrun", "endless", options=("--timeout", 15))
        self.assertEqual(found[:2], OVERRUN)
        self.assertRegex(found[2], r"error: The time limit ended the job with .* MPI_Barrier. \[timeout\]$")

    def test_suppressed(self):
        (self.folder / ".stopline-suppressions").write_text("heap-overrun fill\nheap-overrun fil\n")
        self.assertEqual(self.search("c_errors.c", "overrun", code=0), [skipped(1)])
        self.assertIn("these suppressions match no finding: `heap-overrun fil`.\nstopline: 1 note, 1 suppressed.",
                      self.text)

    def test_no_mpi(self):
        self.assertIn("No rank called MPI_Init", self.call(self.stopline, "check", "--memory", "-n", 2, "true", code=2))

    def test_plain_check_offers_it(self):
        program = self.built("c_errors.c")
        self.assertNotIn("--memory", self.call(self.stopline, "check", "-n", 2, program, "abort", code=1))
        self.assertIn("`stopline check --memory` searches for it.",
                      self.call(self.stopline, "check", "-n", 2, program, "twice", code=1))
        text = self.script("findings; check-memory", "open", "check.stopline")
        self.assertIn(OFFER, text)
        self.assertIn("again: error: Rank 1 frees `old` (800 bytes) a second time. [double-free]", self.marked(text))

    def test_json_after_the_exit(self):
        text = self.script("run; wait exited; check-memory", "--json", "-n", 2, self.built("c_errors.c"), "freed")
        data = next(json.loads(line)["data"] for line in text.splitlines() if '"searched"' in line)
        self.assertEqual(data["searched"], [{"rank": rank, "complete": True, "firstEvent": 0, "lastEvent": 8,
                                             "gaps": []} for rank in (0, 1)])
        self.assertEqual([(one["id"], one["ranks"], [place["action"] for place in one["places"]])
                          for one in data["findings"]],
                         [("use-after-free", [1], ["read of 8 bytes", "release", "allocation of 800 bytes for `old`"])])


if __name__ == "__main__":
    unittest.main()
