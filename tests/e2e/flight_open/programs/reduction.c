/* The ranks agree on a time step. Rank 13 proposes a negative one in an array, and rank 0 aborts. */
#include <mpi.h>
#include <unistd.h>

enum { kCount = 2000 };
double dt[kCount], proposal[kCount];

int main(int argc, char **argv)
{
    int rank;
    MPI_Init(&argc, &argv);
    MPI_Comm_rank(MPI_COMM_WORLD, &rank);
    for (int step = 0; step < 5; ++step) {
        proposal[7] = 1 + rank;
        if (rank == 13 && step == 3)
            proposal[7] = -proposal[7]; /* SPOIL */
        MPI_Allreduce(proposal, dt, kCount, MPI_DOUBLE, MPI_MIN, MPI_COMM_WORLD);
        if (dt[7] < 0 && rank != 0)
            sleep(100);
        if (dt[7] < 0) {
            sleep(1);
            MPI_Abort(MPI_COMM_WORLD, 1);
        }
    }
    return MPI_Finalize();
}
