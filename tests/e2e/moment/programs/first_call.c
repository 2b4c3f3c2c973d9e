/* Each time step makes its first MPI call in a function that has its own name for the array. */
#include <mpi.h>

static void share(double (*cells)[2]) {
    MPI_Bcast(*cells, 2, MPI_DOUBLE, 0, MPI_COMM_WORLD);
}

int main(int argc, char** argv) {
    double heat[2] = {0, 0};
    MPI_Init(&argc, &argv);
    for (int step = 1; step <= 6; ++step) {
        heat[1] = 10 * step;
        share(&heat);
        MPI_Barrier(MPI_COMM_WORLD);
    }
    MPI_Finalize();
}
