/* Usage: atomics [hot | crash | overrun]. Its digest and its messages depend on the order of atomic
 * operations. */
#include <mpi.h>
#include <omp.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/syscall.h>
#include <unistd.h>

enum { THREADS = 4, ITEMS = 24, STEPS = 12 };
unsigned long digest;
int step, used, queue[ITEMS], *counters;
long last, before[ITEMS];
double parts[THREADS], sum, total, busy;

/* The kernel's id of a thread is not logged, so each replay has other delays. */
static void delay(int item) {
    const struct timespec time = {0, (syscall(SYS_gettid) * 7919 + step) * (item + 31) % 293 * 1000};
    syscall(SYS_nanosleep, &time, NULL);
}

static void note(const void* data, size_t size) {
    for (size_t i = 0; i < size; ++i) {
        digest = digest * 31 + ((const unsigned char*)data)[i];
    }
}

static void reduce(void) {
    sum = 0;
    float product = 1;
#pragma omp parallel for reduction(+ : sum) num_threads(THREADS) /* REDUCE */
    for (int i = 0; i < THREADS; ++i) {
        delay(i);
        sum += (i == 1 ? -1e9 : 1e9) / (i + step + 7);
    }
    note(&sum, sizeof sum); /* REDUCED */
#pragma omp parallel for reduction(* : product) num_threads(THREADS)
    for (int i = 0; i < THREADS; ++i) {
        delay(i);
        product *= 1.0F / (float)(i + step + 3);
    }
    note(&product, sizeof product);
}

static void accumulate(void) {
    total = 0;
#pragma omp parallel num_threads(THREADS)
    {
        const int me = omp_get_thread_num();
        delay(me);
        parts[me] = 1 << me;                      /* PART */
        _Pragma("omp atomic") total += parts[me]; /* ADD */
        delay(me);                                /* ADDED */
    }
}

static void enqueue(void) {
    used = 0;
#pragma omp parallel for num_threads(THREADS)
    for (int i = 0; i < ITEMS; ++i) {
        delay(i);
        const int slot = __atomic_fetch_add(&used, 1, __ATOMIC_RELAXED); /* TAKE */
        queue[slot] = i;                                                 /* PUT */
        before[i] = __atomic_exchange_n(&last, i % 3, __ATOMIC_RELAXED);
    }
    note(queue, sizeof queue);
    note(before, sizeof before);
}

__attribute__((noinline)) static int count(int* counter) {
    return __atomic_fetch_add(counter, 1, __ATOMIC_RELAXED); /* COUNT */
}

static void add_often(void) {
#pragma omp parallel for num_threads(2)
    for (int i = 0; i < 4000000; ++i) {
        _Pragma("omp atomic") busy += i % 2; /* HOT */
    }
}

int main(int argc, char** argv) {
    const char* mode = argc > 1 ? argv[1] : "";
    int level;
    MPI_Init_thread(&argc, &argv, MPI_THREAD_FUNNELED, &level);
    counters = calloc(STEPS - (strcmp(mode, "overrun") == 0), sizeof(int));
    for (step = 0; step < STEPS; ++step) {
        if (step == 2 && strcmp(mode, "hot") == 0) {
            add_often();
        }
        reduce();
        accumulate();
        enqueue();
        MPI_Send(queue, queue[1], MPI_INT, MPI_PROC_NULL, (int)(digest % 30011), MPI_COMM_WORLD); /* SEND */
        level += count(step == 9 && strcmp(mode, "crash") == 0 ? NULL : &counters[step]);
    }
    printf("digest %lx\nbusy %.0f, level %d\n", digest, busy, level);
    return MPI_Finalize();
}
