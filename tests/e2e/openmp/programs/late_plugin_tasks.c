// A library with in_reduction is loaded inside a parallel region.
#include <stdio.h>
#ifdef LIBRARY
int total(void) {
    int sum = 0;
#pragma omp taskgroup task_reduction(+ : sum)
    for (int i = 1; i <= 100; ++i) {
#pragma omp task in_reduction(+ : sum)
        {
            for (volatile int spin = 0; spin < 300000; ++spin) {}
            sum += i;
        }
    }
    return sum;
}
#else
#include <dlfcn.h>
#include <mpi.h>

int main(int argc, char** argv) {
    int provided;
    MPI_Init_thread(&argc, &argv, MPI_THREAD_FUNNELED, &provided);
#pragma omp parallel num_threads(2)
#pragma omp single
#pragma omp task
    printf("total %d\n", ((int (*)(void))dlsym(dlopen(argv[1], RTLD_NOW), "total"))());
    return MPI_Finalize();
}
#endif
