/* Tasks whose registers and stacks are all alike at a breakpoint. */
#include <mpi.h>

int done;

static void count(void) {
    __atomic_add_fetch(&done, 1, __ATOMIC_RELAXED); /* COUNT */
}

int main(int argc, char** argv) {
    int level;
    MPI_Init_thread(&argc, &argv, MPI_THREAD_FUNNELED, &level);
#pragma omp parallel num_threads(2)
#pragma omp single
    for (int i = 0; i < 100; i++) {
#pragma omp task
        count();
#pragma omp taskwait
    }
    return MPI_Finalize();
}
