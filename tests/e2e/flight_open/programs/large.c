/* Each rank fills 60 MiB. A bad value travels from rank 0 along the ranks, and the last one aborts. */
#include <mpi.h>
#include <stdlib.h>
#include <string.h>

int step, value;

int main(int argc, char **argv)
{
    int rank, size;
    char *field = memset(malloc(60 << 20), 1, 60 << 20);
    MPI_Init(&argc, &argv);
    MPI_Comm_rank(MPI_COMM_WORLD, &rank);
    MPI_Comm_size(MPI_COMM_WORLD, &size);
    for (step = 0; step < 10; ++step) {
        if (rank == 0)
            value = step == 8 ? -step : step; /* SPOIL */
        else
            MPI_Recv(&value, 1, MPI_INT, rank - 1, 0, MPI_COMM_WORLD, MPI_STATUS_IGNORE); /* TAKE */
        if (rank + 1 < size)
            MPI_Send(&value, 1, MPI_INT, rank + 1, 0, MPI_COMM_WORLD); /* PASS */
        else if (value < 0)
            abort(); /* FAIL */
        MPI_Barrier(MPI_COMM_WORLD); /* BARRIER */
    }
    free(field);
    return MPI_Finalize();
}
