// Each time step begins with a parallel region. In a build with -DRACE, its threads share a counter without a lock.
#include <mpi.h>
#include <omp.h>
#ifndef RACE
#define RACE 0
#endif
int counts[2];
static void count(int step) {
#pragma omp parallel num_threads(2)
    {
        int me = omp_get_thread_num();
        counts[RACE ? 0 : me] += step;
    }
}
int main(int argc, char** argv) {
    int level = 0;
    MPI_Init_thread(&argc, &argv, MPI_THREAD_FUNNELED, &level);
    for (int step = 1; step <= 12; step++) {
        count(step);
        int twice = 2 * step, sums[6];
        MPI_Allreduce(&twice, sums, 1, MPI_INT, MPI_SUM, MPI_COMM_WORLD);
    }
    return MPI_Finalize();
}
