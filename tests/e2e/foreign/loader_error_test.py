"""The library's own lookups leave dlerror() alone."""
import shutil
import subprocess
import sys
import unittest
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[1] / "checkpoints"))
from checkpoint_case import MPI, Case, job  # noqa: E402


class Tests(Case):
    def test_pending_error(self):
        source = Path(__file__).resolve().parent / "programs/loader_error.c"
        subprocess.run([shutil.which(f"mpicc.{MPI}") or "mpicc", source, "-ldl", "-o", self.folder / "app"], check=True)
        for mode in ("record",), ("record", "--data=all"), ("check",):
            self.assertIn("before: ./first.so\nkept: ./second.so\nthen: none\n",
                          self.stopline(*mode, *job("./app", ranks=1)))


if __name__ == "__main__":
    unittest.main()
