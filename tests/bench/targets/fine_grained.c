/* Prints the processor seconds of kernels whose every iteration concerns the thread log. */
#include <mpi.h>
#include <pthread.h>
#include <stdio.h>
#include <time.h>

static void mutex(void) {
    pthread_mutex_t own = PTHREAD_MUTEX_INITIALIZER;
#pragma omp for
    for (int i = 0; i < 4000000; ++i) {
        pthread_mutex_lock(&own);
        pthread_mutex_unlock(&own);
    }
}

static void dynamic(void) {
#pragma omp for schedule(dynamic)
    for (int i = 0; i < 2000000; ++i) {
        for (int round = 0; round < 50; ++round) {
            __asm__ volatile("");
        }
    }
}

/* Its order is given up after the first iterations. */
static void histogram(void) {
    static double bins[65536];
#pragma omp for
    for (long i = 0; i < 100000000; ++i) {
#pragma omp atomic
        bins[i * 40503 % 65536] += 1;
    }
}

static void measure(const char* name, void (*kernel)(void)) {
    const clock_t begin = clock();
#pragma omp parallel num_threads(2)
    kernel();
    printf("%s %.4f\n", name, (double)(clock() - begin) / CLOCKS_PER_SEC);
}

int main(int argc, char** argv) {
    int provided;
    MPI_Init_thread(&argc, &argv, MPI_THREAD_FUNNELED, &provided);
    measure("mutex", mutex);
    measure("dynamic", dynamic);
    measure("histogram", histogram);
    return MPI_Finalize();
}
