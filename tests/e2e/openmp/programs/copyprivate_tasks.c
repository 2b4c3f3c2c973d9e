// libgomp runs tasks in the barrier of GOMP_single_copy_start and _end.
#include "all_threads.inc"

#include <mpi.h>
#include <omp.h>
#include <stdio.h>
#include <unistd.h>

int main(int argc, char** argv) {
    int provided, sums[4] = {0}, used = 0;
    MPI_Init_thread(&argc, &argv, MPI_THREAD_FUNNELED, &provided);
#pragma omp parallel num_threads(4)
    {
        int table[8] = {0}, done = 0;
#pragma omp single copyprivate(table)
        for (int i = 0; i < 8; ++i) {
#pragma omp task shared(table)
            {
                usleep(20000);
                table[i] = i + 1;
            }
        }
        for (int i = 0; i < 8; ++i) sums[omp_get_thread_num()] += table[i];
#pragma omp single copyprivate(done)
        {
#pragma omp taskloop num_tasks(40)
            for (int i = 0; i < 40; ++i) {
                await_all_threads(&used);
            }
            done = 1; /* NOLINT(clang-analyzer-deadcode.DeadStores) */
        }
    }
    printf("sums %d %d %d %d; threads in the taskloop: %d\n", sums[0], sums[1], sums[2], sums[3],
           __builtin_popcount(used));
    return MPI_Finalize();
}
