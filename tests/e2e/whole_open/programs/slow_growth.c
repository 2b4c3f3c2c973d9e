/* From step 100 on, one cell of rank 1 grows. The job aborts almost a minute later. */
#include <mpi.h>
#include <unistd.h>

enum { CELLS = 32 };
double u[CELLS];

int main(int argc, char** argv) {
    int rank;
    MPI_Init(&argc, &argv);
    MPI_Comm_rank(MPI_COMM_WORLD, &rank);
    for (int i = 0; i < CELLS; i++) u[i] = 1;
    for (int step = 1; step < 5000; step++) {
        double mine = 0;
        double largest;
        for (int i = 0; i < CELLS; i++) {
            u[i] += 1e-6;
            if (step >= 100 && rank == 1 && i == 7) u[i] *= 1.02;
            if (u[i] > mine) mine = u[i];
        }
        usleep(50000);
        MPI_Allreduce(&mine, &largest, 1, MPI_DOUBLE, MPI_MAX, MPI_COMM_WORLD);
        if (largest > 1e9) MPI_Abort(MPI_COMM_WORLD, 3);
    }
    return MPI_Finalize();
}
