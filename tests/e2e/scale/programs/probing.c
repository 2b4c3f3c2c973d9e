/* Two ranks exchange messages, and each probes before it receives. The argument is the number of messages.
 * They go in batches, so that the ranks seldom wait for each other on a busy machine. */
#include <mpi.h>
#include <stdlib.h>

enum { BATCH = 200 };

int main(int argc, char** argv) {
    int rank = 0;
    int value = 0;
    MPI_Init(&argc, &argv);
    MPI_Comm_rank(MPI_COMM_WORLD, &rank);
    for (long left = strtol(argv[1], NULL, 10); left > 0; left -= BATCH) {
        for (int i = 0; i < BATCH; ++i) {
            MPI_Send(&value, 1, MPI_INT, 1 - rank, 0, MPI_COMM_WORLD);
        }
        for (int i = 0; i < BATCH; ++i) {
            for (int hasCome = 0; !hasCome;) {
                MPI_Iprobe(1 - rank, 0, MPI_COMM_WORLD, &hasCome, MPI_STATUS_IGNORE);
            }
            MPI_Recv(&value, 1, MPI_INT, 1 - rank, 0, MPI_COMM_WORLD, MPI_STATUS_IGNORE);
        }
    }
    return MPI_Finalize();
}
