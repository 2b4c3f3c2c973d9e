/* Each step passes a number along the ranks, in two halves of the job, and then sums it over all ranks.
   With the argument "hang", the last rank finally waits for a message that nobody sends. */
#include <mpi.h>
#include <stdio.h>

static void halfway(void) {}
static void finished(void) {}

int main(int argc, char** argv) {
    int rank, size, sum = 0;
    MPI_Comm half;
    MPI_Init(&argc, &argv);
    MPI_Comm_rank(MPI_COMM_WORLD, &rank);
    MPI_Comm_size(MPI_COMM_WORLD, &size);
    MPI_Comm_split(MPI_COMM_WORLD, rank % 2, rank, &half);
    for (int step = 0; step < 200; ++step) {
        int number = step;
        MPI_Request request;
        if (step == 100) {
            halfway();
        }
        if (rank > 0) {
            MPI_Recv(&number, 1, MPI_INT, MPI_ANY_SOURCE, 0, MPI_COMM_WORLD, MPI_STATUS_IGNORE);
        }
        if (rank + 1 < size) {
            MPI_Isend(&number, 1, MPI_INT, rank + 1, 0, MPI_COMM_WORLD, &request);
            MPI_Wait(&request, MPI_STATUS_IGNORE);
        }
        MPI_Barrier(half);
        MPI_Allreduce(&number, &sum, 1, MPI_INT, MPI_SUM, MPI_COMM_WORLD);
    }
    finished();
    if (argc > 1 && rank + 1 == size) {
        MPI_Recv(&sum, 1, MPI_INT, 0, 7, MPI_COMM_WORLD, MPI_STATUS_IGNORE);
    }
    MPI_Barrier(MPI_COMM_WORLD);
    MPI_Finalize();
    return 0;
}
