from mpi4py import MPI


def main():
    world = MPI.COMM_WORLD
    rate = 40
    for _ in range(60):
        rate -= world.rank
        world.Barrier()
        level = 100 // rate
    return level


main()
