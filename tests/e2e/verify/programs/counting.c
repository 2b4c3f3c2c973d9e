/* Counts for ever, without a call. */
#include <mpi.h>

int main(int argc, char** argv) {
    MPI_Init(&argc, &argv);
    MPI_Barrier(MPI_COMM_WORLD);
    for (volatile unsigned long count = 1; count != 0; count = count + 1) {
    }
    return MPI_Finalize();
}
