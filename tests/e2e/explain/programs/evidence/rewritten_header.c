// Rank 0 writes a header alone. Rank 1 replaces it through MPI-IO, and rank 0 then replaces a line of rank 1.
#include <mpi.h>
#include <stdio.h>

int main(int argc, char** argv) {
    int rank;
    MPI_File file;
    MPI_Init(&argc, &argv);
    MPI_Comm_rank(MPI_COMM_WORLD, &rank);
    if (rank == 0) {
        FILE* first = fopen("state.txt", "w");
        fputs("mass 1.5\n", first);
        fclose(first);
    }
    for (int writer = 1; writer >= 0; writer--) {
        MPI_Barrier(MPI_COMM_WORLD);
        MPI_File_open(MPI_COMM_WORLD, "state.txt", MPI_MODE_WRONLY, MPI_INFO_NULL, &file);
        if (rank == 1 && writer == 1)
            MPI_File_write_at(file, 0, "mass 2.5\nheat 3.5\n", 18, MPI_CHAR, MPI_STATUS_IGNORE);
        if (rank == 0 && writer == 0)
            MPI_File_write_at(file, 9, argc > 1 ? "heat 3.5\n" : "heat 4.5\n", 9, MPI_CHAR, MPI_STATUS_IGNORE);
        MPI_File_close(&file);
    }
    MPI_Finalize();
}
