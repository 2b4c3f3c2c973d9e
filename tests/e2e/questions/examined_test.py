"""tests/suite/cross_examine.py on the model applications."""
import subprocess
import sys
import unittest

from question_case import BUILD, SOURCES, QuestionCase

MODELS = SOURCES.parents[1] / "endings/models"


class Tests(QuestionCase):
    def examine(self, places, *arguments):
        (self.folder / "model.in").write_text("8 3 0 1\n")
        command = [sys.executable, SOURCES.parents[2] / "suite/cross_examine.py", "--stopline", BUILD / "bin/stopline",
                   "--places", str(places), "--skip", "time|clock|second|HARMLESS", *arguments]
        report = subprocess.run(command, cwd=self.folder, env={**self.environment, "OMP_NUM_THREADS": "1"}, text=True,
                                stdout=subprocess.PIPE, timeout=550, check=False).stdout
        self.assertRegex(report, rf"^{places} places: \d+ right\n$")
        self.assertGreaterEqual(int(report.split()[2]), 6 * places)

    def test_c(self, places=2):
        self.examine(places, BUILD / "tests/e2e/endings/openmpi/model_c")

    def test_cxx(self, places=2):
        self.examine(places, BUILD / "tests/e2e/endings/openmpi/model_cxx")

    def test_fortran(self, places=2):
        self.examine(places, BUILD / "tests/e2e/endings/openmpi/model_fortran")

    def test_python(self, places=1):
        self.examine(places, "/usr/bin/python3", MODELS / "python/main.py")

    def test_more_places_in_cxx(self):
        self.test_cxx(6)

    def test_more_places_in_fortran(self):
        self.test_fortran(6)

    def test_more_places_in_python(self):
        self.test_python(6)

    def test_gcov(self):
        for program, *flags in ("app",), ("counted", "--coverage"):
            self.tool("mpicc", "-g", *flags, *MODELS.glob("c/*.c"), "-lm", "-o", program)
        self.examine(10, "--coverage", "./counted", "./app")


if __name__ == "__main__":
    unittest.main()
