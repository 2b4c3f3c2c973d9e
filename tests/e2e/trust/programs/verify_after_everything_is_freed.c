// Only the messages and the output show that a replay differs.
#include <mpi.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/syscall.h>
#include <unistd.h>
int main(int argc, char **argv) {
    MPI_Init(&argc, &argv);
    double *u = calloc(1000, sizeof *u), sum;
    for (int step = 0; step < 5; step++) {
        u[500] += syscall(SYS_gettid); /* stands for a data race: a replay gets another value */
        MPI_Allreduce(&u[500], &sum, 1, MPI_DOUBLE, MPI_SUM, MPI_COMM_WORLD);
    }
    printf("%g\n", u[500]);
    free(u);
    MPI_Finalize();
}
