#include <mpi.h>
#include <sched.h>
#include <stdio.h>
#include <stdlib.h>

int main(int argc, char** argv) {
    int level, rank;
    unsigned total = 0;
    MPI_Init_thread(&argc, &argv, MPI_THREAD_FUNNELED, &level);
    MPI_Comm_rank(MPI_COMM_WORLD, &rank);
    for (int step = 0; step < 6; ++step) {
        _Atomic unsigned drawn[8];
#pragma omp parallel for num_threads(4)
        for (int i = 0; i < 8; ++i) {
            drawn[i] = rand();
            sched_yield();
        }
        for (int i = 0; i < 8; ++i) {
            total = total * 31 + drawn[i];
        }
        MPI_Barrier(MPI_COMM_WORLD);
    }
    printf("rank %d hash %u\n", rank, total);
    return MPI_Finalize();
}
