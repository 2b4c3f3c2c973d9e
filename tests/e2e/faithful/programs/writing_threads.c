/* Four threads write files of their own, and the first mostly waits for the others. */
#include <mpi.h>
#include <omp.h>
#include <pthread.h>
#include <stdio.h>
#include <string.h>

enum { kThreads = 4 };
long rounds;
static pthread_barrier_t all_done;
static int numbers[kThreads];

static void write_lines(int thread) {
    char name[32];
    snprintf(name, sizeof name, "lines.%d", thread);
    FILE *file = fopen(name, "w");
    for (int line = 0; line < (thread == 0 ? 100 : 400); ++line) {
        fprintf(file, "%d\n", line);
        fflush(file);
    }
    fclose(file);
}

static void *work(void *number) {
    for (;;) {
        write_lines(*(int *)number);
        pthread_barrier_wait(&all_done);
    }
    return NULL;
}

static void start_plain_threads(void) {
    pthread_barrier_init(&all_done, NULL, kThreads);
    for (int i = 1; i < kThreads; ++i) {
        pthread_t thread;
        numbers[i] = i;
        pthread_create(&thread, NULL, work, &numbers[i]);
    }
}

int main(int argc, char **argv) {
    int level;
    MPI_Init_thread(&argc, &argv, MPI_THREAD_FUNNELED, &level);
    const int is_plain = strcmp(argv[1], "plain") == 0;
    if (is_plain) {
        start_plain_threads();
    }
    for (;;) { /* BEGIN */
        MPI_Barrier(MPI_COMM_WORLD);
        do {
            if (is_plain) {
                write_lines(0);
                pthread_barrier_wait(&all_done);
            } else {
#pragma omp parallel num_threads(kThreads)
                write_lines(omp_get_thread_num());
            }
        } while (++rounds % 20 != 0);
    }
}
