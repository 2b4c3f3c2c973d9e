/* It looks at a large file of an earlier run, replaces it, and aborts. */
#include <mpi.h>
#include <stdio.h>

static char field[32 << 20];
long total;

int main(int argc, char** argv) {
    int rank;
    char name[32];
    MPI_Init(&argc, &argv);
    MPI_Comm_rank(MPI_COMM_WORLD, &rank);
    sprintf(name, "out%d.dat", rank);
    FILE* file = fopen(name, "r+"); // HDF5 too looks at a file before it replaces it
    if (file && fread(field, 1, 8, file) == 8) fclose(file);
    file = fopen(name, "w+");
    fwrite(field, 1, sizeof field, file);
    fclose(file);
    for (long step = 0; step < 20; step++) MPI_Allreduce(&step, &total, 1, MPI_LONG, MPI_SUM, MPI_COMM_WORLD);
    MPI_Abort(MPI_COMM_WORLD, 3);
}
