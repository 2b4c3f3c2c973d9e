/* The ranks pass three messages around a ring, and rank 40 sends a further one. Then all sleep, so that many
 * ranks fit on a small machine. An argument gives a number of barriers before the ring. */
#include <mpi.h>
#include <stdlib.h>
#include <unistd.h>

int main(int argc, char** argv) {
    int rank = 0;
    int size = 0;
    MPI_Init(&argc, &argv);
    MPI_Comm_rank(MPI_COMM_WORLD, &rank);
    MPI_Comm_size(MPI_COMM_WORLD, &size);
    for (long left = argc > 1 ? strtol(argv[1], NULL, 10) : 0; left > 0; --left) {
        MPI_Barrier(MPI_COMM_WORLD);
    }
    int token = rank;
    for (int round = 0; round < 3; ++round) {
        const int sent = token;
        MPI_Sendrecv(&sent, 1, MPI_INT, (rank + 1) % size, 0, &token, 1, MPI_INT, (rank + size - 1) % size, 0,
                     MPI_COMM_WORLD, MPI_STATUS_IGNORE);
    }
    if (rank == 40) {
        MPI_Send(&token, 1, MPI_INT, 41, 1, MPI_COMM_WORLD);
    } else if (rank == 41) {
        MPI_Recv(&token, 1, MPI_INT, 40, 1, MPI_COMM_WORLD, MPI_STATUS_IGNORE);
    }
    for (int second = 0; second < 900; ++second) {
        sleep(1);
    }
    return MPI_Finalize();
}
