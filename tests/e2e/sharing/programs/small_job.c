/* Broadcasts its argument, prints it, and writes it to result.dat. */
#include <mpi.h>
#include <stdio.h>
#include <stdlib.h>

int main(int argc, char** argv) {
    MPI_Init(&argc, &argv);
    double value = atof(argv[1]);
    MPI_Bcast(&value, 1, MPI_DOUBLE, 0, MPI_COMM_WORLD);
    printf("value %g\n", value);
    FILE* result = fopen("result.dat", "w");
    fprintf(result, "%g\n", value);
    fclose(result);
    return MPI_Finalize();
}
