/* Frees a receive, after which no checkpoint can serve a move. */
#include <mpi.h>

int main(int argc, char** argv) {
    static int value;
    MPI_Request request;
    MPI_Init(&argc, &argv);
    MPI_Irecv(&value, 1, MPI_INT, 0, 0, MPI_COMM_WORLD, &request);
    MPI_Request_free(&request);
    MPI_Send(&argc, 1, MPI_INT, 0, 0, MPI_COMM_WORLD);
    MPI_Barrier(MPI_COMM_WORLD);
    MPI_Finalize(); /* line 12 */
    return 0;
}
