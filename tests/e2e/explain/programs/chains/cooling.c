// With another rate, the runs take other branches in the last step.
#include <mpi.h>
#include <stdio.h>

double u[4], rate = 0.5, total;
int step, clipped;

int main(int argc, char** argv) {
    int rank;
    MPI_Init(&argc, &argv);
    MPI_Comm_rank(MPI_COMM_WORLD, &rank);
    for (int i = 0; i < 4; i++)
        u[i] = 64 * (i + 1 + rank);
    for (step = 0; step < 3; step++) {
        for (int i = 0; i < 4; i++)
            u[i] *= rate; // COOL
        if (u[0] < 3) // TEST
            printf("clipped %d\n", ++clipped);
        MPI_Allreduce(u, &total, 1, MPI_DOUBLE, MPI_SUM, MPI_COMM_WORLD);
        printf("step %d: %g\n", step, total);
    }
    MPI_Finalize();
}
