/* A test without the lock decides whether a thread enters a critical section, so a replay takes other locks.
 */
#include "chance.h"

#include <mpi.h>
#include <omp.h>
#include <stdio.h>

int main(int argc, char** argv) {
    int level;
    unsigned long hash = 0, entries = 0;
    MPI_Init_thread(&argc, &argv, MPI_THREAD_FUNNELED, &level);
    for (int step = 0; step < 20; step++) {
#pragma omp parallel num_threads(2)
        {
            if (omp_get_thread_num() == 1 && chance() % 2 == 0) {
#pragma omp critical(statistics)
                entries++;
            }
#pragma omp for schedule(dynamic)
            for (int i = 0; i < 40; i++) {
                for (volatile unsigned turn = chance() % 100000; turn > 0; turn--) {
                }
#pragma omp critical(result)
                hash = hash * 1000003 + i * 2 + omp_get_thread_num();
            }
        }
        MPI_Barrier(MPI_COMM_WORLD);
    }
    printf("hash %lu\n", hash);
    return MPI_Finalize();
}
