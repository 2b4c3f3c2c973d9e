/* A chain of dependent divisions, which takes over ten seconds on current processors. */
#include <mpi.h>
#include <stdio.h>

int main(int argc, char** argv) {
    MPI_Init(&argc, &argv);
    double x = 1;
    for (long i = 0; i < 3000000000; ++i) {
        x = 1 + 1 / x;
    }
    printf("ratio %f\n", x);
    MPI_Finalize();
    return 0;
}
