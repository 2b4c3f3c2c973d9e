"""The check for unexpected skips reads what CTest really prints."""
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

CHECK = Path(__file__).resolve().parent.parent / "unexpected_skips.py"


class Tests(unittest.TestCase):
    def check(self, *skipped):
        with tempfile.TemporaryDirectory() as folder:
            Path(folder, "CTestTestfile.cmake").write_text("add_test(passes true)\n" + "".join(
                f"add_test({name} false)\nset_tests_properties({name} PROPERTIES SKIP_RETURN_CODE 1 LABELS some)\n"
                for name in skipped))
            subprocess.run("ctest >output", shell=True, cwd=folder, check=True, timeout=60)
            result = subprocess.run([sys.executable, CHECK, "output"], cwd=folder, stdout=subprocess.PIPE, text=True)
        return result.returncode, [line.split()[0] for line in result.stdout.splitlines()]

    def test_listed_skip_passes(self):
        self.assertEqual(self.check("Flows.AgreeWithTheProcessorOnAvx512"), (0, []))

    def test_other_skip_fails(self):
        self.assertEqual(self.check("Flows.AgreeWithTheProcessorOnAvx", "e2e.other"), (1, ["e2e.other"]))


if __name__ == "__main__":
    unittest.main()
