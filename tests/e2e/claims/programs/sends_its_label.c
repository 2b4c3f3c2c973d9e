/* Sends the number in LABEL, which a re-execution does not get from the recording. */
#include <mpi.h>
#include <stdlib.h>
int main(int argc, char** argv) {
    MPI_Init(&argc, &argv);
    int label = atoi(getenv("LABEL"));
    MPI_Wtime();
    MPI_Allreduce(MPI_IN_PLACE, &label, 1, MPI_INT, MPI_SUM, MPI_COMM_WORLD);
    MPI_Finalize();
}
