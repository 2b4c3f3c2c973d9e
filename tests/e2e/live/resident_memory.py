"""Compares the lines that programs/resident_memory.inc prints."""
import re

EXTRA_KIB = 8 << 10  # that the library may add to a small program


def expect_plain_memory(case, plain, ours):
    (plain_room, plain_kib), (room, kib) = (
        map(int, re.search(r"heap room (\d+) MiB, resident (\d+) KiB", output).groups()) for output in (plain, ours))
    case.assertEqual(room, plain_room)
    case.assertLessEqual(kib, plain_kib + EXTRA_KIB)
