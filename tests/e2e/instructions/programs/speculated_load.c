// Only the thread that writes `limit` reads it, but the compiler loads it for both. With an argument, both read it.
#include <mpi.h>
#include <omp.h>

long limit, seen[2];

__attribute__((noipa)) long pick(int wanted, long other) {
    return wanted ? limit : other;
}

int main(int argc, char** argv) {
    int provided;
    MPI_Init_thread(&argc, &argv, MPI_THREAD_FUNNELED, &provided);
#pragma omp parallel num_threads(2)
    {
        const int thread = omp_get_thread_num();
        if (thread == 0) limit = 4;
        seen[thread] = pick(thread == 0 || argc > 1, 9);
    }
    return MPI_Finalize();
}
