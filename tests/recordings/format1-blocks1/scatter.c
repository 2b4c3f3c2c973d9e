/* One rank sends messages to itself. Their tags compress badly. The argument is their number. */
#include <mpi.h>
#include <stdlib.h>

int main(int argc, char** argv) {
    char sent = 0, received = 0;
    MPI_Init(&argc, &argv);
    for (long round = 0; round < atol(argv[1]); ++round) {
        const int tag = (int)(round * round % 1000003 % 200);
        MPI_Sendrecv(&sent, 1, MPI_CHAR, 0, tag, &received, 1, MPI_CHAR, 0, tag, MPI_COMM_WORLD, MPI_STATUS_IGNORE);
    }
    return MPI_Finalize();
}
