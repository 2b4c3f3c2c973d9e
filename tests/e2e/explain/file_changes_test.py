"""A changed value in a file of any format is a difference, or leaves the answer undecided."""
import gzip
import io
import math
import os
import random
import struct
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

from file_reader_test import netcdf

COMPARER = Path(os.environ["STOPLINE_TEST_BUILD"]) / "bin/compare_files"
ROUNDS = int(os.environ.get("STOPLINE_TEST_ROUNDS", 4))
COUNT = 96


def packed(code, values):
    return struct.pack(f"{code[0]}{len(values)}{code[1]}", *values)


def in_record(code, values):
    marker = struct.pack(code[0] + "i", len(packed(code, values)))
    return marker + packed(code, values) + marker


def npy(code, values):
    kind = f"{code[0]}f{struct.calcsize(code)}"
    header = f"{{'descr': '{kind}', 'fortran_order': False, 'shape': ({len(values) // 4}, 4), }}".ljust(117) + "\n"
    return b"\x93NUMPY\1\0\x76\0" + header.encode() + packed(code, values)


def table(form, separator, values):
    return "".join(separator.join(form % one for one in values[at:at + 4]) + "\n"
                   for at in range(0, len(values), 4)).encode()


def hdf5(fill):
    import h5py
    data = io.BytesIO()
    with h5py.File(data, "w") as file:
        fill(file)
    return data.getvalue()


DESCRIBED = {
    "text": lambda values: table("%.15e", " ", values),
    "text with fill values": lambda values: table("%.15e", " ", [1e20] * 4 + values),
    "touching exponents": lambda values: table("%.7E", "", values),
    "letter d": lambda values: table("%.12e", " ", values).replace(b"e", b"D"),
    "no letter": lambda values: table("%.7E", " ", [one * 1e150 for one in values]).replace(b"E", b""),
    "decimal commas": lambda values: table("%.7e", ";", values).replace(b".", b","),
    "gzip of text": lambda values: gzip.compress(table("%.15e", ",", values)),
    "npy": lambda values: npy("<d", values),
    "big-endian npy": lambda values: npy(">f", values),
    "gzip of npy": lambda values: gzip.compress(npy("<f", values)),
    "netcdf": lambda values: netcdf([-9999, 9.969209968386869e36] + values, 2),
}
RAW = {
    "doubles": lambda values: packed("<d", values),
    "floats behind a header": lambda values: packed("<f", [1e9, 4096] + values),
    "records": lambda values: in_record("<i", [COUNT]) + in_record("<d", values),
    "big-endian records": lambda values: in_record(">d", values),
    "big-endian floats": lambda values: packed(">f", values),
    "big-endian behind text": lambda values: b"# vtk\nBINARY\n" + packed(">d", values),
}
AMBIGUOUS = {
    "interleaved floats": lambda values: packed("<f", [x for one in values for x in (one, 101325.5)]),
    "counts beside floats": lambda values: b"".join(struct.pack("<if", int(50 * math.frexp(one)[0]), 1.5)
                                                    for one in values),
    "text of integers": lambda values: table("%d", " ", [1e6 * math.frexp(one)[0] for one in values]),
}


class Tests(unittest.TestCase):
    def results(self, layout, pairs):
        with tempfile.TemporaryDirectory() as folder:
            paths = [Path(folder, str(number)) for number in range(2 * len(pairs))]
            for path, data in zip(paths, (one for pair in pairs for one in pair)):
                path.write_bytes(data)
            found = subprocess.check_output([COMPARER, layout, *paths], text=True, timeout=500).split()
        self.assertEqual(len(found), len(pairs))
        return found

    def fields(self, name):
        draw = random.Random(name)
        for _ in range(ROUNDS):
            scale, level = 10 ** draw.uniform(-9, 9), draw.choice((0, 1.5))
            yield draw, [scale * (level + math.sin(i / 9 + 0.3)) for i in range(COUNT)]

    def check_changes(self, formats, allowed):
        for name, write in formats.items():
            pairs = []
            for draw, good in self.fields(name):
                bad = list(good)
                bad[draw.randrange(COUNT)] *= draw.choice((1.1, 1.5, -1, 0, 1e5))
                pairs.append((write(good), write(bad)))
            for layout in ("same", "other"):
                with self.subTest(name=name, layout=layout):
                    self.assertLessEqual(set(self.results(layout, pairs)), allowed[layout])

    def test_one_changed_value(self):
        either = {"differs", "undecided"}
        self.check_changes(DESCRIBED, {"same": {"differs"}, "other": either})
        self.check_changes(RAW | AMBIGUOUS, {"same": either, "other": either})

    def test_wrong_field(self):
        """The comparer has no recorded writes, so raw bytes have no type."""
        good = [1.2 + i / 97 for i in range(COUNT)]
        formats = DESCRIBED | RAW
        found = self.results("other", [(write(good), write([1.1 * one for one in good])) for write in formats.values()])
        expected = dict.fromkeys(DESCRIBED, "differs") | dict.fromkeys(RAW, "undecided")
        self.assertEqual(dict(zip(formats, found)), expected)

    def test_rounding(self):
        for name, write in (DESCRIBED | RAW).items():
            pairs = [(write(good), write([one * (1 + draw.uniform(-1e-14, 1e-14)) for one in good]))
                     for draw, good in self.fields(name)]
            with self.subTest(name):
                self.assertEqual(self.results("other", pairs),
                                 ["undecided" if name in RAW and good != bad else "agrees" for good, bad in pairs])

    def test_difference_after_much_rounding(self):
        good = [1.5 + math.sin(i) if i % 3 else 1e-17 for i in range(60000)]
        bad = [one * (1 + 1e-14) if one != 1e-17 else 3e-17 for one in good]
        write = DESCRIBED["text"]
        self.assertEqual(self.results("other", [(write(good), write(bad)), (write(good), write(bad[:-1] + [7.25]))]),
                         ["agrees", "differs"])

    def test_damaged_files(self):
        draw = random.Random(3)
        pairs = []
        for name in ("npy", "gzip of text") * 5 * ROUNDS:
            good = DESCRIBED[name]([1.5 + i for i in range(COUNT)])
            bad = bytearray(good[:draw.randrange(80, len(good) - 8)])
            bad[draw.randrange(80)] = draw.choice(b"09(',\xff")
            pairs.append((good, bad))
        self.assertNotIn("agrees", self.results("other", pairs))

    def test_h5py(self):
        if sys.executable != "/usr/bin/python3":  # Debian's package is for that interpreter
            subprocess.run(["/usr/bin/python3", "-B", __file__, "Tests.test_h5py"], check=True, timeout=500)
            return
        import h5py
        self.check_changes({
            "chunks": lambda values: hdf5(lambda f: f.create_dataset("a/u", data=values, chunks=(7,), compression=4)),
            "attribute": lambda values: hdf5(lambda f: f.attrs.update(u=values)),
            "complex": lambda values: hdf5(lambda f: f.update(u=[complex(1, one) for one in values])),
        }, {"same": {"differs"}, "other": {"differs"}})
        for good, bad, result in (({"l": h5py.SoftLink("/a")}, {"l": h5py.SoftLink("/b")}, "differs"),
                                  ({"u": 1.5}, {"u": 1.5, "v": 2.5}, "differs"),
                                  ({"s": "converged"}, {"s": "diverged"}, "undecided"),
                                  ({"b": [True]}, {"b": [False]}, "undecided"),
                                  ({"i": 2 ** 60}, {"i": 2 ** 60 + 1}, "undecided"),
                                  ({"s": "a", "b": [True], "u": 1.5}, {"u": 1.5, "b": [True], "s": "a"}, "agrees")):
            with self.subTest(bad):
                pair = hdf5(lambda f: f.update(good)), hdf5(lambda f: f.update(bad))
                self.assertEqual(self.results("same", [pair]), [result])


if __name__ == "__main__":
    unittest.main()
