"""Calls MPI through binding.c."""
import ctypes

mpi = ctypes.CDLL("./mpi4py/binding.so")


class State:
    def __init__(self) -> None:
        self.totals: list[int] = []


def reduce(value: int) -> int:
    total = mpi.sum(value)  # REDUCE
    return int(total)


def solve(state: State) -> None:
    for step in range(4):
        value = step + 1  # VALUE
        state.totals.append(reduce(value))  # CALL


mpi.start()
result = State()
solve(result)  # SOLVE
print(f"result: {result.totals}\n", end="")  # PRINT
mpi.finish()
