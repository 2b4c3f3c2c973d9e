// The energy stays in a register between its update and its root. That of rank 1 becomes negative.
#include <math.h>
#include <mpi.h>
#include <stdio.h>

int main(int argc, char** argv) {
    MPI_Init(&argc, &argv);
    int rank;
    MPI_Comm_rank(MPI_COMM_WORLD, &rank);
    double energy = 10;
    double total = 0;
    for (int step = 1; step <= 8; step++) {
        energy -= 1 + 0.5 * rank;
        double speed = sqrt(energy);
        MPI_Allreduce(&speed, &total, 1, MPI_DOUBLE, MPI_SUM, MPI_COMM_WORLD);
        if (rank == 0) {
            printf("step %d total = %g\n", step, total);
        }
    }
    MPI_Finalize();
}
