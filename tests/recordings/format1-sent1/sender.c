/* Sends contiguous, strided and empty messages. SALT in the environment changes their data. */
#include <mpi.h>
#include <stdlib.h>

int main(int argc, char** argv) {
    int rank;
    double values[21];
    MPI_Datatype strided;
    MPI_Init(&argc, &argv);
    MPI_Comm_rank(MPI_COMM_WORLD, &rank);
    for (int i = 0; i < 21; ++i) {
        values[i] = i + (getenv("SALT") != NULL);
    }
    MPI_Type_vector(5, 1, 2, MPI_DOUBLE, &strided);
    MPI_Type_commit(&strided);
    for (int i = 0; i < 3; ++i) {
        const int count = i == 0 ? 21 : i == 1 ? 1 : 0;
        if (rank == 0) {
            MPI_Send(values, count, i == 1 ? strided : MPI_DOUBLE, 1, 0, MPI_COMM_WORLD);
        } else {
            MPI_Recv(values, 21, MPI_DOUBLE, 0, 0, MPI_COMM_WORLD, MPI_STATUS_IGNORE);
        }
    }
    MPI_Type_free(&strided);
    MPI_Finalize();
    return 0;
}
