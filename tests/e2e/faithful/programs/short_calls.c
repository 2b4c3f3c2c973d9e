/* A pause mostly finds one rank inside a reduction that another one has left. It runs until "stop" exists. */
#include <mpi.h>
#include <stdio.h>
#include <unistd.h>

long rounds;

int main(int argc, char **argv) {
    MPI_Init(&argc, &argv);
    long sum = 0;
    for (long ends = 0; ends == 0; ++rounds) { /* BEGIN */
        const long mine[] = {access("stop", F_OK) == 0, 1};
        long all[2];
        MPI_Allreduce(mine, all, 2, MPI_LONG, MPI_SUM, MPI_COMM_WORLD);
        ends = all[0];
        sum += all[1];
    }
    printf("the sum is %s\n", sum == 2 * rounds ? "right" : "wrong");
    MPI_Finalize();
    return 0;
}
