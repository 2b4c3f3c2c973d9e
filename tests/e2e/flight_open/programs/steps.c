/* Each seventh time step has a further call. Rank 0 aborts in step 1501. */
#include <mpi.h>
#include <unistd.h>

int step;
double gain, heat;

int main(int argc, char **argv)
{
    int rank;
    MPI_Init(&argc, &argv);
    MPI_Comm_rank(MPI_COMM_WORLD, &rank);
    gain = 0.5 * argc; /* GAIN */
    MPI_Barrier(MPI_COMM_WORLD);
    for (step = 1; step <= 2000; step++) { /* LOOP */
        usleep(10000);
        heat += gain;
        MPI_Barrier(MPI_COMM_WORLD);
        if (step % 7 == 0)
            MPI_Bcast(&heat, 1, MPI_DOUBLE, 0, MPI_COMM_WORLD);
        if (rank == 0 && heat > 750)
            MPI_Abort(MPI_COMM_WORLD, 1);
    }
    return MPI_Finalize();
}
