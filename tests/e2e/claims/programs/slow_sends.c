/* Both ranks send before they receive, which works because MPI buffers the message. With slow_send_library.c, they are
   nearly always inside MPI_Send, but never for long. */
#include <mpi.h>

int main(int argc, char** argv) {
    int rank, other;
    MPI_Init(&argc, &argv);
    MPI_Comm_rank(MPI_COMM_WORLD, &rank); /* START */
    for (int step = 0; step < 10000; ++step) {
        MPI_Send(&step, 1, MPI_INT, 1 - rank, 0, MPI_COMM_WORLD);
        MPI_Recv(&other, 1, MPI_INT, 1 - rank, 0, MPI_COMM_WORLD, MPI_STATUS_IGNORE);
    }
    return MPI_Finalize();
}
