#include <omp.h>
#include <unistd.h>

/* Notes the calling thread, and gives the others of its team half a second to come too. */
static void await_all_threads(int* used) {
    for (int round = 0, seen = 0; round < 100 && __builtin_popcount(seen) < omp_get_num_threads(); ++round) {
        usleep(5000);
#pragma omp critical
        seen = *used |= 1 << omp_get_thread_num();
    }
}
