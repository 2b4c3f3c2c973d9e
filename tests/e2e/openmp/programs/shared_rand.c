/* Four threads draw from libc's one sequence, so the digest depends on their order. */
#include <mpi.h>
#include <sched.h>
#include <stdio.h>
#include <stdlib.h>

enum { DRAWS = 200 };
long drawn[DRAWS];

int main(int argc, char** argv) {
    int provided;
    unsigned long digest = 0;
    MPI_Init_thread(&argc, &argv, MPI_THREAD_FUNNELED, &provided);
#pragma omp parallel for num_threads(4)
    for (int i = 0; i < DRAWS; ++i) {
        drawn[i] = i % 2 == 0 ? rand() : random();
        sched_yield();
    }
    for (int i = 0; i < DRAWS; ++i) {
        digest = 31 * digest + (unsigned long)drawn[i];
    }
    MPI_Bcast(&digest, 1, MPI_UNSIGNED_LONG, 0, MPI_COMM_WORLD);
    printf("digest %lu\n", digest);
    MPI_Finalize();
    return 0;
}
