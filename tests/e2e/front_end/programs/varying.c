/* varying STEPS: a halo exchange of two ranks, with other tags and sizes in each step. A step has five calls. */
#include <mpi.h>
#include <stdlib.h>

static double out[2][64], in[2][64];

int main(int argc, char** argv) {
    int rank;
    MPI_Init(&argc, &argv);
    MPI_Comm_rank(MPI_COMM_WORLD, &rank);
    srand(rank + 1);
    for (int step = 0; step < atoi(argv[1]); ++step) {
        MPI_Request requests[4];
        for (int way = 0; way < 2; ++way) {
            const int tag = step % 16000 * 2 + way;
            MPI_Irecv(in[way], 64, MPI_DOUBLE, 1 - rank, tag, MPI_COMM_WORLD, &requests[way]);
            MPI_Isend(out[way], 1 + rand() % 64, MPI_DOUBLE, 1 - rank, tag, MPI_COMM_WORLD, &requests[2 + way]);
        }
        MPI_Waitall(4, requests, MPI_STATUSES_IGNORE);
    }
    MPI_Finalize(); /* line 21 */
    return 0;
}
