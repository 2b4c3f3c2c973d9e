"""stopline-files on large, odd and damaged files. The messages are those of data_file_protocol.h."""
import io
import os
import random
import struct
import subprocess
import tempfile
import unittest
from array import array
from pathlib import Path
from types import SimpleNamespace

READER = Path(os.environ["STOPLINE_TEST_BUILD"]) / "bin/stopline-files"
COMPARE, FIND_NAN = 0, 1
ELEMENT = "type name offset value before after length".split()
ANSWER = "element gap good mismatch first differing agreeing varying doubt means untyped".split()
NUMBER, BYTES, RECORD, LIST = range(4)  # the shapes of wire.h
FLOAT, DOUBLE = 2, 3
NAN = float("nan")


def number(value):
    return bytes([value]) if value < 128 else bytes([value % 128 + 128]) + number(value >> 7)


def encoded(value):
    """Returns the shape and the bytes. A dict is a record by tags, and a list holds records."""
    if isinstance(value, float):
        return NUMBER, number(*struct.unpack("Q", struct.pack("d", value)))
    if isinstance(value, int):
        return NUMBER, number(value)
    if isinstance(value, bytes):
        return BYTES, number(len(value)) + value
    if isinstance(value, list):
        return LIST, number(4 * len(value) + RECORD) + b"".join(encoded(one)[1] for one in value)
    fields = {tag: encoded(field) for tag, field in value.items()}
    return RECORD, b"".join(number(4 * tag + shape) + data for tag, (shape, data) in fields.items()) + number(0)


def decoded(stream, shape):
    """A record becomes the list of its fields."""
    if shape == NUMBER:
        byte, = stream.read(1)
        return byte if byte < 128 else byte - 128 + (decoded(stream, NUMBER) << 7)
    if shape == RECORD:
        return [decoded(stream, key % 4) for key in iter(lambda: decoded(stream, NUMBER), 0)]
    head = decoded(stream, NUMBER)
    if shape == BYTES:
        return stream.read(head).decode(errors="surrogateescape")
    return [decoded(stream, head % 4) for _ in range(head // 4)]


def raw(code, values):
    return array(code, values).tobytes()


def record(data):
    return raw("i", [len(data)]) + data + raw("i", [len(data)])


def netcdf(values, rows):
    """A classic file with the variable `double u(y, x)`."""
    head = struct.pack(">4s3i i4si i4si 4i i4s7i", b"CDF\1", 0, 10, 2, 1, b"y", rows, 1, b"x", len(values) // rows,
                       0, 0, 11, 1, 1, b"u", 2, 0, 1, 0, 0, 6, 8 * len(values))
    return head + struct.pack(f">i{len(values)}d", len(head) + 4, *values)


def ramp(count):
    return [1.1 + i / 7 for i in range(count)]


def ask(bad, good=None, same_layout=False, runs=()):
    """`runs` has the offsets and types that recorded writes would tell."""
    with tempfile.TemporaryDirectory() as folder:
        Path(folder, "bad").write_bytes(bad)
        Path(folder, "good").write_bytes(good or b"")
        _, request = encoded({1: FIND_NAN if good is None else COMPARE, 2: b"bad", 3: b"good", 5: 0, 6: same_layout,
                              7: 1e-9, 13: [{1: offset, 2: kind} for offset, kind in runs]})
        reply = io.BytesIO(subprocess.check_output([READER], input=request, cwd=folder, timeout=300))
    fields = decoded(reply, RECORD)
    answer = SimpleNamespace(**dict(zip(ANSWER, fields)), **dict(zip(ELEMENT, fields[0])))
    answer.value, = struct.unpack("d", struct.pack("Q", answer.value))
    answer.untyped = answer.untyped[0]  # its offset
    return answer


class Tests(unittest.TestCase):
    def test_pieces(self):
        good = ramp(1_200_000)
        bad = good[:-2] + [0.25, NAN]
        self.assertEqual(ask(netcdf(bad, 1200), netcdf(good, 1200)).name, "u[1199,998]")
        self.assertEqual(ask(netcdf(bad, 1)).name, "u[0,1199999]")
        answer = ask(b"v1\n" + raw("d", bad), b"v1\n" + raw("d", good), runs=[(3 + 8 * 1_199_998, DOUBLE)])
        self.assertEqual((answer.offset, answer.value, answer.differing), (3 + 8 * 1_199_998, 0.25, 2))
        self.assertIn("another order", ask(raw("d", good[::-1]), raw("d", good), runs=[(0, DOUBLE)]).gap)

    def test_given_types(self):
        good = ramp(99)
        for code, kind, width, rounding in (("f", FLOAT, 4, 1e-6), ("d", DOUBLE, 8, 1e-12)):
            answer = ask(record(raw(code, good[:-1] + [0.25])), record(raw(code, good)), runs=[(4 + 98 * width, kind)])
            self.assertEqual((answer.offset, answer.value), (4 + 98 * width, 0.25))
            self.assertEqual(ask(raw(code, good + [NAN])).offset, 99 * width)
            self.assertEqual(ask(raw(code, [NAN] * 8)).length, 8)
            answer = ask(raw(code, [one * (1 + rounding) for one in good]), raw(code, good), runs=[(0, kind)])
            self.assertEqual((answer.differing, answer.gap), (0, ""))
        for data in (raw("i", range(-500, 500)), raw("d", good) + raw("q", [-1]), random.Random(1).randbytes(1 << 20)):
            self.assertEqual(ask(data).type, 0)

    def test_bytes_without_a_type(self):
        good = ramp(99)
        pair = raw("d", good[:-1] + [0.25]), raw("d", good)
        # The type of an earlier write is not enough to report a number.
        for runs in (), [(0, DOUBLE)]:
            answer = ask(*pair, runs=runs)
            self.assertEqual((answer.type, answer.differing, answer.untyped // 8), (0, 0, 98))
            self.assertIn("unknown type", answer.gap)
            answer = ask(*pair, same_layout=True, runs=runs)
            self.assertEqual((answer.type, answer.differing, answer.first // 8), (0, 1, 98))
        answer = ask(raw("d", good) + raw("q", [7]), raw("d", good) + raw("q", [8]), runs=[(0, DOUBLE)])
        self.assertEqual(answer.untyped, 99 * 8)

    def test_nan_in_another_order_or_place(self):
        for data in struct.pack(">3d", 1.5, NAN, 2.5), b"v1\n" + raw("d", [1.5, NAN]):
            answer = ask(data)
            self.assertEqual((answer.type, answer.gap), (0, "it has bytes of an unknown type"))

    def test_layouts(self):
        field = raw("d", ramp(24))
        for bad, good, gap in ((raw("q", [2]) + field, raw("q", [1]) + field, "unknown type"),
                               (raw("d", [2]) + field, raw("d", [1]) + field, "whole numbers"),
                               (field + field, field, "384 bytes instead of 192"),
                               (netcdf(ramp(24), 2), netcdf(ramp(24), 1), "u[2,12] instead of u[1,24]")):
            runs = [(0, DOUBLE)] if gap == "whole numbers" else []
            answer = ask(bad, good, runs=runs)
            self.assertEqual(answer.differing, 0)
            self.assertIn(gap, answer.gap)
            self.assertEqual(ask(bad, good, same_layout=True, runs=runs).differing, 1)

    def test_damage(self):
        self.assertIn("NetCDF file is damaged", ask(netcdf(ramp(99), 9)[:300]).gap)
        self.assertIn("HDF5 file is damaged", ask(b"\x89HDF\r\n\x1a\n" + bytes(99)).gap)

    def test_random_records(self):
        draw = random.Random(7)
        for _ in range(150):
            good = bytearray(b"".join(record(raw(draw.choice("fd"), ramp(draw.randrange(9)))) for _ in range(3)))
            good[draw.randrange(len(good))] = draw.randrange(256)
            length = draw.randrange(len(good))
            self.assertEqual(ask(good[:length], good, same_layout=True).first, length)
            self.assertEqual(ask(good).type, 0)


if __name__ == "__main__":
    unittest.main()
