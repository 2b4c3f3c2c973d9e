// Untied tasks poll with taskyield. libomp puts such a task back into its queue.
#include <mpi.h>
#include <stdio.h>
enum { kBlocks = 8, kRounds = 3 };
int in[kBlocks], out[kBlocks], done[kBlocks], peer;
MPI_Request requests[kBlocks];

int main(int argc, char** argv) {
    int provided, rank, size;
    MPI_Init_thread(&argc, &argv, MPI_THREAD_MULTIPLE, &provided);
    MPI_Comm_rank(MPI_COMM_WORLD, &rank);
    MPI_Comm_size(MPI_COMM_WORLD, &size);
    peer = size - 1 - rank;
#pragma omp parallel num_threads(2)
#pragma omp single
    for (int block = 0; block < kBlocks; ++block) {
#pragma omp task untied
        for (int round = 0; round < kRounds; ++round) {
            MPI_Irecv(&in[block], 1, MPI_INT, peer, block, MPI_COMM_WORLD, &requests[block]);
            MPI_Send(&out[block], 1, MPI_INT, peer, (block + 1) % kBlocks, MPI_COMM_WORLD);
            while (MPI_Test(&requests[block], &done[block], MPI_STATUS_IGNORE), !done[block]) {
#pragma omp taskyield
            }
            out[block] = in[block] + 1;
        }
    }
    printf("rounds %d\n", out[0]);
    return MPI_Finalize();
}
