/* Makes a NaN in step 40 and prints it. With an argument, it aborts in that step. */
#include <math.h>
#include <mpi.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

int step;
double heat = 1;

int main(int argc, char **argv)
{
    int rank, last = argc > 1 ? atoi(argv[1]) : 50;
    MPI_Init(&argc, &argv);
    MPI_Comm_rank(MPI_COMM_WORLD, &rank);
    for (step = 1; step <= last; ++step) {
        double total;
        usleep(10000);
        heat += sqrt(39.5 - step); /* ROOT */
        MPI_Allreduce(&heat, &total, 1, MPI_DOUBLE, MPI_SUM, MPI_COMM_WORLD); /* SUM */
        if (rank == 1 && step <= 45) {
            printf("step %d heat %g\n", step, total); /* PRINT */
            fflush(stdout);
        }
        if (rank == 0 && step == 38)
            fprintf(stderr, "nearly there\n"); /* WARN */
    }
    if (argc > 1)
        MPI_Abort(MPI_COMM_WORLD, 1); /* FAIL */
    return MPI_Finalize();
}
