/* Two ranks pass a counter back and forth. The arguments are the number of rounds, and the sleep of each in microseconds. */
#include <mpi.h>
#include <stdlib.h>
#include <unistd.h>

int main(int argc, char** argv) {
    int rank;
    long tally = 0;
    MPI_Init(&argc, &argv);
    MPI_Comm_rank(MPI_COMM_WORLD, &rank);
    for (int round = 0; round < atoi(argv[1]); ++round) {
        if (rank == 0) {
            MPI_Send(&tally, 1, MPI_LONG, 1, round % 7, MPI_COMM_WORLD);
        }
        MPI_Recv(&tally, 1, MPI_LONG, 1 - rank, round % 7, MPI_COMM_WORLD, MPI_STATUS_IGNORE);
        ++tally;
        if (rank == 1) {
            MPI_Send(&tally, 1, MPI_LONG, 0, round % 7, MPI_COMM_WORLD);
        }
        if (argc > 2) {
            usleep(atoi(argv[2]));
        }
    }
    return MPI_Finalize();
}
