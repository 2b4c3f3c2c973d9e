from mpi4py import MPI


def read(settings):
    return settings["step"]  # RAISE


MPI.COMM_WORLD.Barrier()  # BARRIER
read({"steps": 3})  # READ
