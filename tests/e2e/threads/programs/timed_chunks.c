/* The main thread's clock readings are calls of the log. They race with the workers' requests for chunks. */
#include <mpi.h>
#include <omp.h>
#include <stdio.h>
#include <time.h>

enum { THREADS = 4, ITEMS = 100000 };
unsigned long ofThread[THREADS];

int main(int argc, char** argv) {
    MPI_Init(&argc, &argv);
#pragma omp parallel for num_threads(THREADS) schedule(dynamic)
    for (int i = 0; i < ITEMS; i++) {
        ofThread[omp_get_thread_num()] += i + (unsigned long)(omp_get_wtime() * 1e6);
        if (i % 50 == 0) { /* its end interrupts another thread, also on a single core */
            nanosleep(&(struct timespec){0, 1000}, NULL);
        }
    }
    printf("hash %lu\n", ofThread[0] + 3 * ofThread[1] + 5 * ofThread[2] + 7 * ofThread[3]);
    return MPI_Finalize();
}
