// The receiver expects one message too many. The sender is correct.
#include <mpi.h>
int main(int argc, char** argv) {
    int rank, n = 4, data[4] = {1, 2, 3, 4}, value;
    MPI_Init(&argc, &argv);
    MPI_Comm_rank(MPI_COMM_WORLD, &rank);
    if (rank == 0) {
        for (int i = 0; i < n; i++)
            MPI_Send(&data[i], 1, MPI_INT, 1, 0, MPI_COMM_WORLD);
    } else {
        for (int i = 0; i <= n; i++) /* FAULT */
            MPI_Recv(&value, 1, MPI_INT, 0, 0, MPI_COMM_WORLD, MPI_STATUS_IGNORE);
    }
    return MPI_Finalize();
}
