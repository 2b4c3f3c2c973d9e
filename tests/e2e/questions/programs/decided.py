"""Calls MPI through ctypes, so that any interpreter can run it."""
import ctypes
import time

mpi = ctypes.CDLL("./mpi4py/binding.so")
mpi.start()


class Grid:
    def __init__(self, cells):
        self.cells = cells
        self.is_stale = False  # FRESH

    @property
    def limit(self):
        return self.cells - 3

    def sift(self, step, *names):
        total = 0.5  # CLEAR
        for i in range(self.cells):
            if (i % 2 == 1  # SKIP
                    or i > self.limit):
                continue
            total += scaled(i,  # ADD
                            step)
        total = total + mpi.sum(step)  # REDUCE
        self.is_stale = step % 2 == 0  # STALE
        return total  # SIFTED


def scaled(number, factor):
    time.time()  # a logged call in the middle of a line
    return number * factor


def rescue():
    print("rescued")  # RESCUE


def inverse(number):
    result = None
    try:  # TRY
        result = 1 / number
    except ZeroDivisionError:
        number = -1  # CAUGHT
    return result


def factorial(n):
    rest = factorial(n - 1) if n > 1 else 1
    return n * rest


grid = Grid(10)
options = {}
options["mode"] = "first"  # FIRST
tally = [7] * 3  # TALLY
for step in range(4):
    result = grid.sift(step, "a")  # CALL
    if result < 0:  # GUARD
        rescue()
    inverse(step)  # INVERT
    options.update({f"{step}.{k}": k for k in range(4)})
    tally[1] += step  # COUNT
options["mode"] = factorial(4)  # SECOND
print(result)  # END
mpi.finish()
