/* The solver makes all MPI calls, and the argument decides its number of iterations. */
#include <mpi.h>
#include <stdio.h>
#include <stdlib.h>
void solve(double residual) {
    while (residual > 1) {
        MPI_Allreduce(MPI_IN_PLACE, &residual, 1, MPI_DOUBLE, MPI_MAX, MPI_COMM_WORLD);
        residual /= 2;
    }
}
int main(int argc, char** argv) {
    MPI_Init(&argc, &argv);
    for (int step = 1; step <= 20; step++) {
        solve(atof(argv[1]));
        printf("step %d\n", step); /* REPORT */
    }
    MPI_Finalize();
}
