/* With -DPLUG_IN, a library whose result depends on the order of its threads. Otherwise a program without OpenMP that
   loads it: plug_in LIBRARY */
#include <dlfcn.h>
#include <mpi.h>
#include <omp.h>
#include <stdio.h>
#include <unistd.h>

#ifdef PLUG_IN
unsigned mix(unsigned hash) {
    unsigned locked = 0;
    omp_lock_t lock;
    omp_init_lock(&lock);
#pragma omp parallel num_threads(4)
    {
        usleep(10);
#pragma omp critical
        hash = 5 * hash + omp_get_thread_num();
        omp_set_lock(&lock);
        locked = 7 * locked + omp_get_thread_num();
        omp_unset_lock(&lock);
    }
    omp_destroy_lock(&lock);
    return hash + locked;
}
#else
int main(int argc, char** argv) {
    MPI_Init(&argc, &argv);
    unsigned (*mix)(unsigned) = (unsigned (*)(unsigned))dlsym(dlopen(argv[1], RTLD_LAZY), "mix");
    unsigned hash = 0;
    for (int step = 0; step < 100; ++step) {
        hash = mix(hash);
    }
    printf("hash %u\n", hash);
    return MPI_Finalize();
}
#endif
