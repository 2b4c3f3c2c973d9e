/* Reads numbers from three files. It rewrites two of them at once, and the third at its end. */
#include <mpi.h>
#include <stdio.h>

static int readNumber(const char* name) {
    int number = 0;
    FILE* file = fopen(name, "r");
    if (file == NULL || fscanf(file, "%d", &number) != 1) {
        MPI_Abort(MPI_COMM_WORLD, 1);
    }
    fclose(file);
    return number;
}

static void writeNumber(const char* name, const char* mode, int number) {
    FILE* file = fopen(name, mode);
    fprintf(file, "%d\n", number);
    fclose(file);
}

int main(int argc, char** argv) {
    MPI_Init(&argc, &argv);
    const int sum = readNumber("early.dat") + readNumber("large.dat") + readNumber("late.dat");
    writeNumber("early.dat", "w", 2);
    writeNumber("large.dat", "r+", 20);
    MPI_Barrier(MPI_COMM_WORLD);
    writeNumber("late.dat", "w", 2 * sum); /* LATE */
    MPI_Finalize();
    return 0;
}
