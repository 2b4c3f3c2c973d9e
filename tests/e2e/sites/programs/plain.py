"""Calls MPICH without mpi4py, which is not built for each new version of Python."""
import ctypes

mpi = ctypes.CDLL("libmpich.so.12", ctypes.RTLD_GLOBAL)
program = ctypes.CDLL(None)
WORLD, INT, SUM = 0x44000000, 0x4c000405, 0x58000003


class State:
    def __init__(self) -> None:
        self.totals: list[int] = []


def reduce(value: int) -> int:
    total = ctypes.c_int()
    program.MPI_Allreduce(ctypes.byref(ctypes.c_int(value)), ctypes.byref(total), 1, INT, SUM, WORLD)  # REDUCE
    return total.value


def solve(state: State) -> None:
    for step in range(4):
        value = step + 1  # VALUE
        state.totals.append(reduce(value))  # CALL


program.MPI_Init(None, None)
result = State()
solve(result)  # SOLVE
print(f"result: {result.totals}\n", end="")  # PRINT
program.MPI_Finalize()
