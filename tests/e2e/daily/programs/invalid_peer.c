/* The last rank sends to a rank that does not exist. */
#include <mpi.h>

int main(int argc, char** argv) {
    int rank, token = 0;
    MPI_Init(&argc, &argv);
    MPI_Comm_rank(MPI_COMM_WORLD, &rank);
    const int next = rank + 1;
    MPI_Send(&token, 1, MPI_INT, next, 0, MPI_COMM_WORLD);
    MPI_Finalize();
}
