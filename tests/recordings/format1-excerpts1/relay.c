/* Rank 0 sends 50,000 numbers. Its last send names the wrong type for its variable. */
#include <mpi.h>

int main(int argc, char** argv) {
    int rank, value = 0;
    MPI_Init(&argc, &argv);
    MPI_Comm_rank(MPI_COMM_WORLD, &rank);
    for (int round = 0; round < 50000; ++round) {
        if (rank == 0) MPI_Send(&round, 1, MPI_INT, 1, round % 7, MPI_COMM_WORLD);
        if (rank == 1) MPI_Recv(&value, 1, MPI_INT, 0, round % 7, MPI_COMM_WORLD, MPI_STATUS_IGNORE);
    }
    float real = 0;
    if (rank == 0) MPI_Send(&value, 1, MPI_FLOAT, 1, 9, MPI_COMM_WORLD);
    if (rank == 1) MPI_Recv(&real, 1, MPI_FLOAT, 0, 9, MPI_COMM_WORLD, MPI_STATUS_IGNORE);
    return MPI_Finalize();
}
