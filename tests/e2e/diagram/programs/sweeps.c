/* 200 time steps on a ring. In step 137, rank 2 sends a short message. */
#include <mpi.h>

int main(int argc, char** argv) {
    int rank = 0;
    int size = 0;
    double in[4] = {0};
    double out[4] = {0};
    MPI_Comm pair;
    MPI_Init(&argc, &argv);
    MPI_Comm_rank(MPI_COMM_WORLD, &rank);
    MPI_Comm_size(MPI_COMM_WORLD, &size);
    MPI_Comm_split(MPI_COMM_WORLD, rank / 2, rank, &pair);
    for (int step = 1; step <= 200; step++) {
        for (int tag = 0; tag < 3; tag++) {
            MPI_Request request;
            MPI_Irecv(in, 4, MPI_DOUBLE, (rank + size - 1) % size, tag, MPI_COMM_WORLD, &request);
            const int count = step == 137 && rank == 2 && tag == 1 ? 3 : 4;
            MPI_Send(out, count, MPI_DOUBLE, (rank + 1) % size, tag, MPI_COMM_WORLD);
            MPI_Wait(&request, MPI_STATUS_IGNORE);
        }
        MPI_Allreduce(in, out, 1, MPI_DOUBLE, MPI_SUM, pair);
    }
    MPI_Finalize();
    return 0;
}
