// As in YAML, a key belongs to its section only if it is indented.
#include <mpi.h>
#include <stdio.h>
int main(int argc, char** argv) {
    MPI_Init(&argc, &argv);
    double viscosity = 9.5;
    char line[80];
    FILE* in = fopen(argv[1], "r");
    while (fgets(line, sizeof line, in))
        if (line[0] == ' ') sscanf(line, " viscosity: %lf", &viscosity);
    fclose(in);
    MPI_Barrier(MPI_COMM_WORLD);
    if (viscosity > 2) MPI_Abort(MPI_COMM_WORLD, 1);
    return MPI_Finalize();
}
