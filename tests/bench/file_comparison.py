#!/usr/bin/python3
"""Times the comparison of 200 MB of compressed NetCDF-4 (HDF5) and of 50 MB of text. It needs h5py.

  file_comparison.py BUILD/bin/compare_files [COMPARE_FILES_OF_ANOTHER_BUILD]

Times are processor seconds. The target for HDF5 is three times a plain read of both files.
"""
import os
import subprocess
import sys
import tempfile

import h5py
import numpy as np


def timed(work):
    before = sum(os.times()[:4])
    result = work()
    return sum(os.times()[:4]) - before, result


def report(title, read):
    plain = timed(lambda: [read("good"), read("bad")])[0]
    for comparer in sys.argv[1:]:
        seconds, result = timed(lambda: subprocess.check_output([comparer, "other", "good", "bad"], text=True))
        print(f"{title}: {result.strip()} in {seconds:.2f} s, {seconds / plain:.1f} plain reads ({comparer})")


def read_field(name):
    with h5py.File(name) as file:
        return file["u"][...].size


def write_table(name, values):
    with open(name, "w") as file:
        file.write(("%24.16e" * 4 + "\n") * (values.size // 4) % tuple(values.tolist()))


def main():
    field = 2 + np.sin(np.arange(25_000_000) / 1e4)
    for name, factor in ("good", 1), ("bad", 1 + 1e-14):
        with h5py.File(name, "w") as file:
            file.create_dataset("u", data=factor * field.reshape(100, 500, 500), chunks=(34, 167, 167), shuffle=True,
                                compression=1)
    report("HDF5, all values rounded", read_field)
    table = field[:2_060_000]
    write_table("good", table)
    for title, values in ("all values rounded", table * (1 + 1e-14)), ("last value wrong", np.append(table[:-1], 7.5)):
        write_table("bad", values)
        report("text, " + title, np.loadtxt)


if __name__ == "__main__":
    sys.argv[1:] = map(os.path.abspath, sys.argv[1:])
    with tempfile.TemporaryDirectory() as folder:
        os.chdir(folder)
        main()
