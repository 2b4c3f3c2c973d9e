/* All calls lie in the loop of a solver, which needs more sweeps at first. The run aborts in time step 900. */
#include <mpi.h>
#include <stdlib.h>
#include <unistd.h>

int main(int argc, char **argv) {
    double mine = 1, sum;
    MPI_Init(&argc, &argv);
    for (int step = 1; step <= 2000; step++) {
        for (int sweep = 0; sweep < (step <= 100 ? 6 : 2); sweep++)
            MPI_Allreduce(&mine, &sum, 1, MPI_DOUBLE, MPI_SUM, MPI_COMM_WORLD);
        if (argc > 1) {
            MPI_Barrier(MPI_COMM_WORLD);
            usleep(25000);
        }
        if (step == 900) abort();
    }
    MPI_Finalize();
    return 0;
}
