/* Rank 0 receives from any source, and prints a hash of the order. Usage: gather_any MESSAGES_PER_WORKER */
#include <mpi.h>
#include <stdio.h>
#include <stdlib.h>

enum { kBatch = 50 };

static long received;

int main(int argc, char** argv) {
    int rank = 0;
    int size = 0;
    unsigned long hash = 0;
    const long messages = argc == 2 ? strtol(argv[1], NULL, 10) : 0;
    MPI_Init(&argc, &argv);
    MPI_Comm_rank(MPI_COMM_WORLD, &rank);
    MPI_Comm_size(MPI_COMM_WORLD, &size);
    for (long done = 0; done < messages; done += kBatch) {
        for (int i = 0; rank != 0 && i < kBatch; i++) {
            MPI_Send(&rank, 1, MPI_INT, 0, 0, MPI_COMM_WORLD);
        }
        for (int i = 0; rank == 0 && i < kBatch * (size - 1); i++) {
            int source = 0;
            MPI_Recv(&source, 1, MPI_INT, MPI_ANY_SOURCE, 0, MPI_COMM_WORLD, MPI_STATUS_IGNORE);
            hash = hash * 31 + (unsigned long)source;
            received++;
        }
        MPI_Barrier(MPI_COMM_WORLD);
    }
    if (rank == 0) {
        printf("order %lx\n", hash);
    }
    MPI_Finalize();
    return 0;
}
