"""Rank 0 sends a divisor to rank 1. After STEPS steps it sends a zero. usage: late.py STEPS"""
import sys

from mpi4py import MPI


def divide(total: int, divisor: int) -> int:
    return total // divisor  # DIVIDE


def main(steps: int) -> None:
    world = MPI.COMM_WORLD
    for step in range(steps + 1):
        total = sum(range(20_000 + step))  # STEP
        if world.rank == 0:
            world.send(steps - step, 1)
            world.recv(source=1)  # AWAIT
        else:
            world.send(divide(total, world.recv(source=0)), 0)


main(int(sys.argv[1]))
