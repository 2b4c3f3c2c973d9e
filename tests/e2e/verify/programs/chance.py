"""chance.py LIBRARY WHERE [MODULE...]: imports the modules, and stores a number that no replay repeats.

WHERE is global, local, array, member, long or nowhere.
"""
import ctypes
import importlib
import sys

import numpy
from mpi4py import MPI

for module in sys.argv[3:]:
    importlib.import_module(module)
library = ctypes.CDLL(sys.argv[1])
library.chance.restype = ctypes.c_long


class Model:
    def __init__(self):
        self.rates = {"decay": [1.0, 2.0]}


def number(place, step):
    return library.chance() if sys.argv[2] == place and step == 5 else 1


def solve(comm):
    global total
    local = 0
    for step in range(10):
        total += number("global", step)
        local += number("local", step)
        field[2, 3] += number("array", step)
        model.rates["decay"][1] += number("member", step)
        texts[0] += f"{number('long', step):20}"
        unset = numpy.empty(5000)
        names.append(comm.allreduce([f"step {step}"]))
    comm.Barrier()  # LAST
    return local, unset


total = 0
names = []
texts = ["x" * (5_000_000 if sys.argv[2] == "long" else 1)]
field = numpy.zeros((4, 6))
model = Model()
solve(MPI.COMM_WORLD)
