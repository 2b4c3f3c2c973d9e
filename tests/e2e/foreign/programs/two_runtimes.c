/* A program and a library that use different OpenMP runtimes. With an argument, the program loads that library. */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <omp.h>
#include <stdio.h>

static int count(void) {
    omp_lock_t lock;
    omp_nest_lock_t nested;
    int sum = 0, depth = 0, critical = 0;
    omp_init_lock(&lock);
    omp_init_nest_lock(&nested);
#pragma omp parallel for schedule(dynamic) num_threads(2)
    for (int i = 0; i < 10; ++i) {
        omp_set_lock(&lock);
        sum += omp_get_num_threads();
        omp_unset_lock(&lock);
        omp_set_nest_lock(&nested);
        depth += omp_test_nest_lock(&nested);
        omp_unset_nest_lock(&nested);
        omp_unset_nest_lock(&nested);
#pragma omp critical(NAME)
        ++critical;
    }
    omp_destroy_lock(&lock);
    omp_destroy_nest_lock(&nested);
    return sum + depth + critical;
}

#ifdef LIBRARY
static int early;

__attribute__((constructor)) static void lock_early(void) {
    omp_lock_t lock;
    omp_init_lock(&lock);
    early = omp_test_lock(&lock);
    omp_unset_lock(&lock);
    omp_destroy_lock(&lock);
}

int count_in_library(void) { return early + count(); }
#else
#include <mpi.h>

int main(int argc, char** argv) {
    MPI_Init(&argc, &argv);
    int (*other)(void) = dlsym(argc > 1 ? dlopen(argv[1], RTLD_LAZY | RTLD_LOCAL) : RTLD_DEFAULT, "count_in_library");
    const int own = count();
    printf("result: program %d, library %d\n", own, other());
    return MPI_Finalize();
}
#endif
