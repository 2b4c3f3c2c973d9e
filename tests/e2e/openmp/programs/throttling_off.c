// Without throttling, libomp defers more than 256 tasks.
#include <mpi.h>
#include <stdio.h>
enum { kBlocks = 400 };
int in[kBlocks];

int main(int argc, char** argv) {
    int provided, rank, size;
    MPI_Init_thread(&argc, &argv, MPI_THREAD_MULTIPLE, &provided);
    MPI_Comm_rank(MPI_COMM_WORLD, &rank);
    MPI_Comm_size(MPI_COMM_WORLD, &size);
    const int peer = size - 1 - rank;
#pragma omp parallel num_threads(2)
#pragma omp single
    {
        for (int i = 0; i < kBlocks; ++i) {
#pragma omp task
            MPI_Recv(&in[i], 1, MPI_INT, peer, i, MPI_COMM_WORLD, MPI_STATUS_IGNORE);
        }
        for (int i = 0; i < kBlocks; ++i) MPI_Send(&i, 1, MPI_INT, peer, i, MPI_COMM_WORLD);
    }
    printf("last %d\n", in[kBlocks - 1]);
    return MPI_Finalize();
}
