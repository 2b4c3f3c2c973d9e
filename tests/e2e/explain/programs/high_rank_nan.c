// One rank writes a NaN to its own file. Arguments: RANK [DIRECTORY].
#include <math.h>
#include <mpi.h>
#include <stdio.h>
#include <stdlib.h>
int main(int argc, char** argv) {
    int rank;
    MPI_Init(&argc, &argv);
    MPI_Comm_rank(MPI_COMM_WORLD, &rank);
    double depth = 4;
    if (rank == atoi(argv[1]))
        depth = -1; /* the fault */
    double speed = sqrt(9.81 * depth);
    char name[200];
    sprintf(name, "%s/speed.%d.txt", argc > 2 ? argv[2] : ".", rank);
    FILE* file = fopen(name, "w");
    fprintf(file, "speed %g\n", speed);
    fclose(file);
    MPI_Finalize();
}
