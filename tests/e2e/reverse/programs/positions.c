/* Usage: positions [threads|choice|crash|inlined|parallel]. A test assigns to `choice`. */
#include <mpi.h>
#include <pthread.h>
#include <semaphore.h>
#include <string.h>

volatile int ready, choice, total, *nowhere;
static __thread int self;
static sem_t turns[3];

static void count(void) {
    for (int round = 0; round < 3; round++) {
        total += self; /* COUNT */
    }
}

/* The threads take turns, and their frames in count() look alike. */
static void* work(void* number) {
    self = (int)(long)number;
    sem_wait(&turns[self - 1]);
    if (self == 2) {
        ready = 2; /* SECOND */
    }
    if (choice != self) {
        count();
    }
    sem_post(&turns[self]);
    return NULL;
}

static inline __attribute__((always_inline)) void add(int amount) {
    total += amount;
}

static __attribute__((noinline)) void inlined(int rounds) {
    for (int i = 1; i <= rounds; i++) {
        ready = i; /* BEFORE */
        add(i);
        add(10 * i);
    }
}

int main(int argc, char** argv) {
    int provided = 0;
    MPI_Init_thread(&argc, &argv, MPI_THREAD_FUNNELED, &provided);
    choice = strcmp(argv[1], "choice") == 0 ? 2 : 0; /* START */
    ready = 1;
    MPI_Barrier(MPI_COMM_WORLD);
    if (strcmp(argv[1], "crash") == 0) {
        if (choice) {
            *nowhere = 1; /* CHOSEN */
        }
        *nowhere = 2; /* USUAL */
    } else if (strcmp(argv[1], "inlined") == 0) {
        inlined(argc + 1);
    } else if (strcmp(argv[1], "parallel") == 0) {
#pragma omp parallel for num_threads(3) schedule(static)
        for (int i = 0; i < 12; i++) {
            ready = i; /* ITERATION */
        }
    } else {
        pthread_t threads[2];
        for (long i = 0; i < 3; i++) {
            sem_init(&turns[i], 0, i == 0);
        }
        for (long i = 0; i < 2; i++) {
            pthread_create(&threads[i], NULL, work, (void*)(i + 1));
        }
        pthread_join(threads[1], NULL);
        pthread_join(threads[0], NULL);
    }
    return MPI_Finalize();
}
