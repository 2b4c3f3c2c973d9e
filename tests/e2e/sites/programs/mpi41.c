/* Usage: mpi41 [poll]. Calls that are new in MPI 4.1. */
#include <mpi.h>
#include <stdio.h>

static int rank, step, total;

int main(int argc, char** argv) {
    static char buffer[1024];
    MPI_Init(&argc, &argv);
    MPI_Comm_rank(MPI_COMM_WORLD, &rank);
    MPI_Buffer_attach(buffer, sizeof buffer);
    for (step = 0; step < 3; step++) {
        MPI_Status status;
        MPI_Request request;
        MPI_Datatype pair;
        int value = 0, tag = 0, bytes = 0, done = argc == 1;
        MPI_Bsend(&step, 1, MPI_INT, 1 - rank, 10 + step, MPI_COMM_WORLD);
        MPI_Irecv(&value, 1, MPI_INT, 1 - rank, MPI_ANY_TAG, MPI_COMM_WORLD, &request);
        while (!done) {
            MPI_Request_get_status_all(1, &request, &done, MPI_STATUSES_IGNORE);
        }
        MPI_Wait(&request, &status);
        MPI_Buffer_flush();
        MPI_Status_get_tag(&status, &tag);
        MPI_Status_set_tag(&status, tag + 100);
        MPI_Type_get_value_index(MPI_DOUBLE, MPI_INT, &pair);
        MPI_Type_size(pair, &bytes);
        total += status.MPI_TAG + bytes + value;
    }
    printf("result: %d\n", total); /* PRINT */
    return MPI_Finalize();
}
