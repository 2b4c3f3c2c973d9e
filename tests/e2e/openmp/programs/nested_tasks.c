/* usage: nested_tasks DEPTH. Prints the stack that one level of deferred and of undeferred tasks takes. */
#include <mpi.h>
#include <omp.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>

static int visited, defers;
static char* frames[2];

static void visit(int left) {
    if (left < 2) {
        frames[left] = __builtin_frame_address(0);
    }
    if (left > 0) {
        ++visited;
#pragma omp task if (defers)
        visit(left - 1);
#pragma omp taskwait
    }
}

/* The other thread waits outside the runtime, so that it takes no task. */
static long bytes_per_level(int depth) {
    pthread_barrier_t done;
    pthread_barrier_init(&done, NULL, 2);
#pragma omp parallel num_threads(2)
    {
        if (omp_get_thread_num() == 0) {
            visit(depth);
        }
        pthread_barrier_wait(&done);
    }
    return frames[1] - frames[0];
}

int main(int argc, char** argv) {
    int level;
    MPI_Init_thread(&argc, &argv, MPI_THREAD_FUNNELED, &level);
    const long undeferred = bytes_per_level(100);
    defers = 1;
    const long deferred = bytes_per_level(atoi(argv[1]));
    printf("visited %d, bytes %ld %ld\n", visited, deferred, undeferred);
    return MPI_Finalize();
}
