/* Works while a receive is pending: after one failed test, and between the tries of a poll that succeeds. */
#include <mpi.h>
#include <unistd.h>

int main(int argc, char** argv) {
    MPI_Init(&argc, &argv);
    int rank = 0;
    int value = 0;
    int done = 0;
    MPI_Comm_rank(MPI_COMM_WORLD, &rank);
    if (rank == 1) {
        MPI_Recv(&value, 1, MPI_INT, 0, 0, MPI_COMM_WORLD, MPI_STATUS_IGNORE);
        usleep(300000);
        MPI_Send(&value, 1, MPI_INT, 0, 0, MPI_COMM_WORLD);
        return MPI_Finalize();
    }
    MPI_Request request = MPI_REQUEST_NULL;
    MPI_Irecv(&value, 1, MPI_INT, 1, 0, MPI_COMM_WORLD, &request);
    MPI_Test(&request, &done, MPI_STATUS_IGNORE); // ONCE
    usleep(600000);                               // WORK
    MPI_Send(&rank, 1, MPI_INT, 1, 0, MPI_COMM_WORLD);
    while (!done) {
        MPI_Test(&request, &done, MPI_STATUS_IGNORE); // AGAIN
        usleep(600000);
    }
    return MPI_Finalize(); // NOLINT(clang-analyzer-optin.mpi.MPI-Checker): the test has completed the request
}
