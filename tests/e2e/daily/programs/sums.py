# The lines are those of sums.c.
def weigh(rank, step):
    total = 0
    for i in range(1, 4):
        for j in range(1, i + 1):
            total = total + step * j

        if i == 2:
            total = total + 0.5
    # Only one rank
    # changes the sign.
    if rank == 1:
        total = -total

    return total


def main():
    """This is no loop:

    for one in (
    """
    from mpi4py import MPI

    world = MPI.COMM_WORLD
    rank = world.rank
    step = 0
    while step < 4:
        step += 1
        part = weigh(rank, step)
        world.allreduce(part)


main()
