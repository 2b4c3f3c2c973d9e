/* The main thread communicates while two workers compute. The workers take no locks, and their frames look
   alike in all steps. */
#include <mpi.h>
#include <omp.h>
#include <pthread.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

enum { STEPS = 6, THREADS = 3, ITEMS = 40, CALLS = 5 };
int cell[THREADS][ITEMS], total;
int sleeps, crashes, blocks, asks;
volatile unsigned long turns;

static void dawdle(void) {
    if (sleeps) {
        usleep(300);
    }
    for (volatile int turn = 0; turn < (asks ? 300 : 100000); turn++) {
        if (asks) {
            (void)getuid(); /* a system call that never waits */
        }
    }
}

__attribute__((noinline)) static void compute(int worker) { volatile int me = worker; /* kept for conditions */
    for (int i = 0; i < ITEMS; i++) {
        dawdle(); /* DAWDLE */
        cell[me][i] += 1 + (crashes && me == 1 && i == 17 && cell[me][i] == 3 ? *(volatile int*)0 : 0); /* STORE */
    }
}

static void communicate(void) {
    for (int call = 0; call < CALLS; call++) {
        int one = 1, sum = 0;
        MPI_Allreduce(&one, &sum, 1, MPI_INT, MPI_SUM, MPI_COMM_WORLD);
        total += sum; /* TOTAL */
    }
    if (blocks && total == 4 * CALLS) {
        MPI_Recv(NULL, 0, MPI_INT, 0, 0, MPI_COMM_WORLD, MPI_STATUS_IGNORE);
    }
}

static void* take_part(void* number) {
    const int me = (int)(long)number;
    if (me == 0) {
        communicate();
    } else {
        compute(me);
    }
    return NULL;
}

static void* never_rest(void* unused) {
    for (;;) {
        turns++;
    }
    return unused;
}

int main(int argc, char** argv) {
    int level;
    pthread_t threads[THREADS];
    MPI_Init_thread(&argc, &argv, MPI_THREAD_FUNNELED, &level);
    const char* options = argc > 2 ? argv[2] : "";
    sleeps = strstr(options, "sleep") != NULL;
    crashes = strstr(options, "crash") != NULL;
    blocks = strstr(options, "block") != NULL;
    asks = strstr(options, "ask") != NULL;
    if (strstr(options, "restless") != NULL) {
        pthread_create(&threads[0], NULL, never_rest, NULL);
    }
    if (strcmp(argv[1], "one-region") == 0) {
#pragma omp parallel num_threads(THREADS)
        for (int step = 0; step < STEPS; step++) {
            take_part((void*)(long)omp_get_thread_num());
#pragma omp barrier
        }
    } else if (strcmp(argv[1], "regions") == 0) {
        for (int step = 0; step < STEPS; step++) {
#pragma omp parallel num_threads(THREADS)
            take_part((void*)(long)omp_get_thread_num());
        }
    } else {
        for (int step = 0; step < STEPS; step++) {
            for (long me = 1; me < THREADS; me++) {
                pthread_create(&threads[me], NULL, take_part, (void*)me);
            }
            take_part(0);
            for (int me = 1; me < THREADS; me++) {
                pthread_join(threads[me], NULL);
            }
        }
    }
    printf("total %d, cell %d\n", total, cell[1][17]); /* END */
    MPI_Finalize();
}
