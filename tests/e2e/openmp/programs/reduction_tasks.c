// With this setting, the threads of a small team wait inside libomp's reduction too.
#include "all_threads.inc"

#include <mpi.h>
#include <omp.h>
#include <stdio.h>
#include <unistd.h>

int main(int argc, char** argv) {
    int provided, members = 0, used = 0;
    MPI_Init_thread(&argc, &argv, MPI_THREAD_FUNNELED, &provided);
#pragma omp parallel num_threads(4) reduction(+ : members)
    {
        ++members;
#pragma omp master
#pragma omp taskloop num_tasks(40)
        for (int i = 0; i < 40; ++i) {
            await_all_threads(&used);
        }
    }
    printf("%d of %d threads ran tasks\n", __builtin_popcount(used), members);
    return MPI_Finalize();
}
