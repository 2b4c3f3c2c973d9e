/* The two ranks share no call site in a time step. With an argument, both skip the exchange of step 5, in
   which only rank 0 makes a call. */
#include <mpi.h>

static void swap(int rank, double *edge) {
    if (rank == 0) {
        MPI_Send(edge, 1, MPI_DOUBLE, 1, 0, MPI_COMM_WORLD);
        MPI_Recv(edge, 1, MPI_DOUBLE, 1, 0, MPI_COMM_WORLD, MPI_STATUS_IGNORE);
    } else {
        MPI_Recv(edge, 1, MPI_DOUBLE, 0, 0, MPI_COMM_WORLD, MPI_STATUS_IGNORE);
        MPI_Send(edge, 1, MPI_DOUBLE, 0, 0, MPI_COMM_WORLD);
    }
}

int main(int argc, char **argv) {
    int rank;
    double edge = 0;
    MPI_Init(&argc, &argv);
    MPI_Comm_rank(MPI_COMM_WORLD, &rank);
    for (int iter = 1; iter <= 20; iter++) {
        edge += 1;
        if (argc == 1 || iter != 5) {
            swap(rank, &edge);
        } else if (rank == 0) {
            MPI_Barrier(MPI_COMM_SELF);
        }
    }
    return MPI_Finalize();
}
