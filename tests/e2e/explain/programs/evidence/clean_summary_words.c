// A correct program whose summary has alarming words.
#include <mpi.h>
#include <stdio.h>
int main(int argc, char** argv) {
    int rank, mine = 0, fatal = 0;
    MPI_Init(&argc, &argv);
    MPI_Comm_rank(MPI_COMM_WORLD, &rank);
    for (int i = 0; i < 10; i++)
        if (i * i < 0) mine++;
    MPI_Reduce(&mine, &fatal, 1, MPI_INT, MPI_SUM, 0, MPI_COMM_WORLD);
    if (rank == 0) {
        printf("Warnings:     0\n");
        printf("Fatal errors: %d\n", fatal);
        printf("Run completed successfully\n");
    }
    MPI_Finalize();
    return 0;
}
