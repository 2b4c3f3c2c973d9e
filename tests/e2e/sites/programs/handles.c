/* Usage: handles [wrong]. Makes handles of its own, and cancels a receive. "wrong" ends in a fatal MPI error. */
#include <mpi.h>

static int rank, cancelled, received[3];

int main(int argc, char** argv) {
    MPI_Comm comm;
    MPI_Datatype ends;
    MPI_Request request;
    MPI_Status status;
    MPI_Init(&argc, &argv);
    MPI_Comm_dup(MPI_COMM_WORLD, &comm);
    MPI_Comm_rank(comm, &rank);
    int sent[3] = {10 * rank + 1, 10 * rank + 2, 10 * rank + 3};
    MPI_Type_vector(2, 1, 2, MPI_INT, &ends);
    MPI_Type_commit(&ends);
    MPI_Sendrecv(sent, 1, ends, 1 - rank, 0, received, 1, ends, MPI_ANY_SOURCE, MPI_ANY_TAG, comm, &status);
    MPI_Irecv(sent, 1, MPI_INT, 1 - rank, 7, comm, &request);
    MPI_Cancel(&request);
    MPI_Wait(&request, &status);
    MPI_Test_cancelled(&status, &cancelled);
    MPI_Barrier(MPI_Comm_fromint(MPI_Comm_toint(comm)));
    if (argc > 1) {
        MPI_Send(sent, 1, MPI_INT, 9, 0, comm); /* WRONG */
    }
    MPI_Type_free(&ends); /* FREE */
    MPI_Comm_free(&comm);
    return MPI_Finalize();
}
