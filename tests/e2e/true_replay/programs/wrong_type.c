/* Sums floats as integers. */
#include <mpi.h>

int main(int argc, char **argv) {
    static float mine[4], sum[4];
    MPI_Init(&argc, &argv);
    MPI_Allreduce(mine, sum, 4, MPI_INT, MPI_SUM, MPI_COMM_WORLD);
    MPI_Finalize();
    return 0;
}
