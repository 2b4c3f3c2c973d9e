"""Programs that call MPI through Debian's libraries. tests/packages-long.txt lists the packages."""
import re
import unittest
from pathlib import Path

from findings_support import HERE, MarkedCase


class Tests(MarkedCase):
    sources = HERE / "libraries"

    def test_petsc(self):
        flags = self.call("pkg-config", "--cflags", "--libs", "petsc").split()
        self.call("mpicc.openmpi", "-g", "-O2", self.sources / "petsc_norm_on_root.c", "-o", "app", *flags)
        self.assertEqual(self.run_marked("petsc_norm_on_root.c", program=self.folder / "app", code=0), [])
        found = self.run_marked("petsc_norm_on_root.c", "root", program=self.folder / "app")
        self.assertRegex("\n".join(found), r"(?m)^norm: .*MPI_Allreduce")
        self.assertRegex(self.with_marks(self.text), r"#\d VecNorm in libpetsc_real\S*\n +#\d main at norm\n")

    def test_h5py(self):
        found = self.run_marked("h5py_skips_write.py", ranks=3)
        self.assertLessEqual({"write", "close"}, {line.partition(":")[0] for line in found})
        self.assertIn("array: warning: MPI_Bcast uses MPI_INT for an array of int64. [buffer-type]", found)

    def test_coarrays(self):
        """The runtime is linked statically."""
        self.call("caf.openmpi", "-g", self.sources / "coarray_hello.f90", "-o", "app")
        for options, level, code in (([], "note", 0), (["--strict"], "warning", 1)):
            text = self.call(self.stopline, "check", *options, "-n", 2, "./app", code=code)
            self.assertRegex(text, rf"{level}: .* This happens inside OpenCoarrays.*\[message-leak\]")

    def test_scalapack(self):
        """BLACS passes overlapping buffers to MPI."""
        tests = next(Path("/usr/lib").glob("*/scalapack/openmpi-tests"))
        # One value each of the block sizes and right-hand sides, for all matrices and grids.
        (self.folder / "LU.dat").write_text(re.sub(r"(?m)^3(?=\s+.umber of)", "1", (tests / "LU.dat").read_text()))
        self.environment["OPENBLAS_NUM_THREADS"] = "1"
        for options, level, code in (([], "note", 0), (["--strict"], "error", 1)):
            text = self.call(self.stopline, "check", *options, "-n", 4, tests / "xdlu", code=code, seconds=280)
            self.assertIn(" 0 tests completed and failed", text)
            self.assertRegex(text, rf"{level}: .* This happens inside libscalapack.*\[buffer-overlap\]")


if __name__ == "__main__":
    unittest.main()
