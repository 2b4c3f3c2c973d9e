/* In each of four steps, every rank appends the step's digit to each file that is named as an argument. */
#include <mpi.h>
#include <stdio.h>

static void append(const char *path, int step)
{
    FILE *file = fopen(path, "a");
    if (file == NULL) {
        MPI_Abort(MPI_COMM_WORLD, 1);
    }
    fprintf(file, "%d", step);
    fclose(file);
}

int main(int argc, char **argv)
{
    MPI_Init(&argc, &argv);
    for (int step = 0; step < 4; step++) {
        for (int i = 1; i < argc; i++) {
            append(argv[i], step);
        }
        MPI_Barrier(MPI_COMM_WORLD);
    }
    MPI_Finalize();
    return 0;
}
