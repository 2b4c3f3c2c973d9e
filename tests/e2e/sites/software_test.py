"""Environment modules and newer system libraries."""
import unittest

from site_case import LIBRARY, Case, job, line


class Tests(Case):
    def setUp(self) -> None:
        super().setUp()
        self.build("sums", "sums.c")

    def load_python_module(self) -> None:
        """Each of these variables alone breaks the system's gdb."""
        library = self.call("sh", "-c", "ldd $(command -v gdb) | grep -o 'libpython[^ ]*' | head -1").strip()
        (self.folder / "lib").mkdir()
        self.call("cc", *LIBRARY, "-x", "c", "/dev/null", "-o", f"lib/{library}")
        (self.folder / "lib/json.py").write_text("raise SystemExit('for another Python')\n")
        self.environment.update(PYTHONHOME=str(self.folder), PYTHONPATH=f"{self.folder}/lib",
                                LD_LIBRARY_PATH=f"{self.folder}/lib")

    def test_python_module(self) -> None:
        self.load_python_module()
        self.write_script("wrap.sh", 'echo "home $PYTHONHOME"; exec ./sums')
        self.assertIn(f"home {self.folder}", self.debug(*job("./wrap.sh")))

    def test_python_module_in_doctor_and_searches(self) -> None:
        self.load_python_module()
        self.assertRegex(self.stopline("doctor", *job("./sums")), "ok +gdb")
        output = self.script(f"break {line('PRINT')}; run; wait; origin total rank 0", *job("./sums"))
        self.assertIn("12  assigned to total: total += sum;", output)

    def test_terminal_request(self) -> None:
        self.debug(*job("./sums", "terminal"))


if __name__ == "__main__":
    unittest.main()
