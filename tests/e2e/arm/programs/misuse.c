/* Two faults, each of them two calls below main. */
#include <mpi.h>

static void pass(int rank) {
    int value = rank;
    if (rank == 0) MPI_Send(&value, 1, MPI_FLOAT, 1, 0, MPI_COMM_WORLD); /* SEND */
    else MPI_Recv(&value, 1, MPI_INT, 0, 0, MPI_COMM_WORLD, MPI_STATUS_IGNORE);
}

static void post(MPI_Request* request) {
    long double local = 0;
    MPI_Isend(&local, 1, MPI_LONG_DOUBLE, 1, 1, MPI_COMM_WORLD, request); /* POST */
}

static void step(int rank) {
    MPI_Request request;
    long double value;
    pass(rank); /* PASS */
    if (rank == 0) {
        post(&request);
        MPI_Wait(&request, MPI_STATUS_IGNORE); /* NOLINT(clang-analyzer-optin.mpi.MPI-Checker) */
    } else {
        MPI_Recv(&value, 1, MPI_LONG_DOUBLE, 0, 1, MPI_COMM_WORLD, MPI_STATUS_IGNORE);
    }
}

int main(int argc, char** argv) {
    int rank;
    MPI_Init(&argc, &argv);
    MPI_Comm_rank(MPI_COMM_WORLD, &rank);
    step(rank); /* STEP */
    return MPI_Finalize();
}
