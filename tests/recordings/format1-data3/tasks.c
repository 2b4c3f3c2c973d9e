/* Tasks mix numbers into a hash: with an argument, those of their threads. */
#include <mpi.h>
#include <omp.h>
#include <sched.h>
#include <stdio.h>

int main(int argc, char** argv) {
    int level, rank;
    unsigned hash = 0, total = 0;
    MPI_Init_thread(&argc, &argv, MPI_THREAD_FUNNELED, &level);
    MPI_Comm_rank(MPI_COMM_WORLD, &rank);
    for (int step = 0; step < 4; step++) {
#pragma omp parallel num_threads(3)
#pragma omp single
        for (int i = 0; i < 8; i++) {
#pragma omp task depend(inout : hash)
            hash = hash * 31 + (argc > 1 ? omp_get_thread_num() : i);
#pragma omp task
            sched_yield();
        }
        MPI_Allreduce(&hash, &total, 1, MPI_UNSIGNED, MPI_SUM, MPI_COMM_WORLD);
    }
    printf("rank %d hash %u\n", rank, hash);
    return MPI_Finalize();
}
