/* A plug-in's constructor has a parallel region, whose workers run while the loader's lock is taken. */
#include <stdio.h>

#ifdef LIBRARY
double table[64];

__attribute__((constructor)) static void fill(void) {
#pragma omp parallel for num_threads(4)
    for (int i = 0; i < 64; ++i) {
        table[i] = i;
    }
}

void never_called(void) {
#pragma omp task
    table[0] = 1;
}
#else
#include <dlfcn.h>
#include <mpi.h>

int main(int argc, char** argv) {
    int level;
    MPI_Init_thread(&argc, &argv, MPI_THREAD_FUNNELED, &level);
#pragma omp parallel num_threads(4)
    fflush(stdout);
    puts(dlopen(argv[1], RTLD_NOW) != NULL ? "loaded" : dlerror());
    return MPI_Finalize();
}
#endif
