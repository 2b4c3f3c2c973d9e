/* A loop without MPI calls, in which the tests assign variables. */
#include <mpi.h>
#include <stdio.h>

int u[200];

int main(int argc, char** argv) {
    int sum = 0;
    MPI_Init(&argc, &argv);
    MPI_Barrier(MPI_COMM_WORLD);
    for (int i = 0; i < 10; i++) {
        sum += u[100]; /* STOP */
        u[i] = i;
    }
    MPI_Barrier(MPI_COMM_WORLD);
    printf("sum %d\n", sum);
    for (volatile int spin = argc - 1; spin;) {
    }
    MPI_Finalize();
}
