// The persistent collectives of Open MPI 4 are an extension.
#include <mpi.h>
#include <mpi-ext.h>
int main(int argc, char **argv) {
    int part, sum = 0, total = 0;
    MPI_Request request;
    MPI_Init(&argc, &argv);
    MPIX_Allreduce_init(&part, &sum, 1, MPI_INT, MPI_SUM, MPI_COMM_WORLD, MPI_INFO_NULL, &request);
    for (int step = 1; step <= 4; step++) {
        part = 50 * step;
        MPI_Start(&request);
        MPI_Wait(&request, MPI_STATUS_IGNORE);
        total += sum;
    }
    MPI_Finalize();
}
