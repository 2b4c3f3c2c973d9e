# One scenario per function, chosen by the first argument. NumPy is imported after MPI_Init.
import collections
import gc
import sys
import threading
import time

from mpi4py import MPI

comm = MPI.COMM_WORLD
rank = comm.rank


class Noisy:
    """Counts its readings, and reports its end."""
    reads = 0

    @property
    def value(self):
        Noisy.reads += 1
        return 7

    def __del__(self):
        print("freed")


def untouched():
    noisy, table, queue = Noisy(), collections.defaultdict(int), [1, 2, 3]
    modules = len(sys.modules)
    for i in range(3):
        last = i  # watched
    del noisy
    print("after", Noisy.reads, dict(table), queue, last, sys.gettrace(), len(sys.modules) - modules, gc.isenabled())


def factorial(n):
    if n <= 1:  # test
        return 1  # base
    smaller = factorial(n - 1)  # recurse
    return n * smaller  # multiply


def squares(count):
    for i in range(count):  # generator loop
        yield i * i  # yield


def depth(n):
    return 0 if n == 0 else 1 + depth(n - 1)


def control_flow():
    product = factorial(4)  # call factorial
    doubled = [2 * i for i in range(50)]  # comprehension
    total = 0  # after comprehension
    for square in squares(3):  # consume
        total += square  # add square
    if sys.version_info >= (3, 11):
        sys.setrecursionlimit(200_000)
        depth(100_000)
    print(product, len(doubled), total)  # flow result


def spin():
    count = 0
    comm.Barrier()
    while count < 3_000_000_000:
        count += 1  # spinning
        twice = 2 * count + sum(range(5000)) % 1  # twice
    print(twice)


def background(stop, progress):
    while not stop.is_set():
        progress[0] += 1  # background


def worker(results):
    for item in range(3):
        results.append(item)  # in worker


def threads():
    stop, progress, results = threading.Event(), [0], []
    busy = threading.Thread(target=background, args=(stop, progress))
    busy.start()
    helper = threading.Thread(target=worker, args=(results,))
    helper.start()
    helper.join()
    if rank == 1:
        time.sleep(0.1)
    comm.Barrier()  # threads barrier
    stop.set()  # set stop
    busy.join()
    print(results)


def hang():
    secret = 40 + rank
    comm.recv(source=1 - rank, tag=secret)  # blocked


def numbers():
    import numpy as np
    half = 0.25 * (rank + 1)  # half
    total = comm.allreduce(half)  # pickled sum
    table = np.arange(12.0).reshape(3, 4) * total  # table
    other = comm.sendrecv(table, 1 - rank, source=1 - rank)  # pickled array
    with np.errstate(invalid="ignore"):
        ratio = (table - table[0, 0]) / table  # zero by zero
    shared = np.frombuffer(MPI.Win.Allocate_shared(8, 8, comm=comm).tomemory(), "d") if sys.argv[2:] else None
    print("last", other[2, 3], ratio[0, 0], shared is None, flush=True)  # numbers result


def long_loop():
    import numpy as np
    u = np.zeros(40_000)
    for step in range(400):
        u = u + 1.0  # add one
        if step == 3:
            marked = u * 0.5  # mark
        comm.Barrier()
    print(marked[7], u[7])  # loop result


def crash():
    import ctypes
    address = 8
    return ctypes.c_int.from_address(address).value  # null pointer


def hooked():
    sys.excepthook = lambda *_: comm.Abort(3)
    sizes = [1, 2]
    comm.Barrier()
    return sizes[rank + 1]  # index error


globals()[sys.argv[1]]()  # dispatch
