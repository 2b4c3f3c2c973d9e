/* freed [reuse]: two threads keep pointers to more small freed blocks than malloc caches for a thread. With an
   argument, the main thread takes its blocks again, and leaves malloc's links in them. */
#include <mpi.h>
#include <omp.h>
#include <stdlib.h>

enum { kBlocks = 20, kBytes = 88 };
long* dangling[2][kBlocks];
long* reused;

long chance(void);

int main(int argc, char** argv) {
    MPI_Init(&argc, &argv);
#pragma omp parallel num_threads(2)
    {
        long** own = dangling[omp_get_thread_num()];
        for (int i = 0; i < kBlocks; ++i) {
            own[i] = calloc(1, kBytes);
            own[i][4] = chance();
        }
        for (int i = 0; i < kBlocks; ++i) {
            free(own[i]);
        }
    }
    for (int i = 0; argc > 1 && i < kBlocks / 2; ++i) {
        reused = malloc(kBytes);
        reused[4] = 0;
    }
    if (reused != NULL) {
        reused[5] = chance();
    }
    return MPI_Finalize();
}
