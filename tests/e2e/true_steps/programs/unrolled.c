/* The optimiser counts downwards in place of the loop's variable, which nothing else uses. */
#include <mpi.h>

double now = 100;

int main(int argc, char **argv) {
    MPI_Init(&argc, &argv);
    for (int i = 0; i < 40; i++) {
        MPI_Barrier(MPI_COMM_WORLD);
        MPI_Bcast(&now, 1, MPI_DOUBLE, 0, MPI_COMM_WORLD);
        now += 1;
    }
    return MPI_Finalize();
}
