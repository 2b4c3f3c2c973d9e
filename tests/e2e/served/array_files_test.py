"""`array` and `whole-array` with `npy FILE` and `png FILE`. NumPy and Pillow read the files."""
import json
import subprocess
import unittest

from served_case import BUILT, PATIENCE, SHEET, ServedCase, faults, job, line

BLUE, YELLOW = [26, 26, 102, 255], [250, 235, 64, 255]


class Tests(ServedCase):
    def computed(self, code):
        command = ["/usr/bin/python3", "-c", f"import json; {code}; print(json.dumps(r))"]
        return json.loads(subprocess.check_output(command, cwd=self.folder, timeout=PATIENCE).replace(b"NaN", b"null"))

    def loaded(self, verb):
        self.do(f"{verb} npy a.npy")
        return self.computed("import numpy; a = numpy.load('a.npy'); r = [a.dtype.name, a.tolist()]")

    def test_c(self):
        self.stop_at(line("END"), faults())
        self.assertEqual(self.loaded("array grid[1:3][0:5:2] rank 1"), ["float64", [[105, 107, 109], [110, 112, 114]]])
        self.assertEqual(self.loaded("array grid[:][3] rank 0"), ["float64", [3, 8, 13, 18]])
        self.assertEqual(self.loaded("array counts rank 0"), ["int16", [-1, 2, 3]])
        self.assertEqual(self.loaded("whole-array grid grid 1x2 ghost 1")[1],
                         [[6, 7, 8, 106, 107, 108], [11, 12, 13, 111, 112, 113]])
        self.assertEqual(self.loaded("whole-array grid[0][0:2] offset 5+3*rank")[1], [0, 1, None, 100, 101])
        self.assertIn("Choose one rank", self.do("array grid npy b.npy", code=1)[1])
        self.assertIn("Cannot write", self.do("array grid rank 0 npy none/b.npy", code=1)[1])

    def test_pictures(self):
        self.stop_at(line("END"), faults())
        for verb, most, size in (("array grid rank 0", 19, [800, 640]),
                                 ("whole-array grid grid 1x2 ghost 0", 119, [800, 320])):
            self.assertIn(f"blue is 0, yellow is {most}\n", self.do(f"{verb} png a.png")[0])
            self.assertEqual(self.computed("from PIL import Image; a = Image.open('a.png'); "
                                           "r = [a.size, a.getpixel((0, -1)), a.getpixel((-1, 0))]"),
                             [size, BLUE, YELLOW])

    def test_fortran(self):
        self.stop_at(line("END", "plate.f90"), job(BUILT / "plate"))
        self.assertEqual(self.loaded("array u rank 0"), ["float32", [[1, 2], [11, 12], [21, 22]]])
        self.assertEqual(self.loaded("whole-array u grid 1x2 ghost 0")[1],
                         [[1, 2, 101, 102], [11, 12, 111, 112], [21, 22, 121, 122]])

    def test_python(self):
        self.stop_at(line("END", "sheet.py"), job(*SHEET, ranks=1))
        self.assertEqual(self.loaded("array u.T[::-1]"), ["float64", [[2, 5], [1, 4], [0, 3]]])


if __name__ == "__main__":
    unittest.main()
