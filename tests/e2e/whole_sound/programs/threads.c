/* Time steps of 20 ms, whose results depend on the order of threads. Each rank writes them to `trail.RANK`.
   The argument chooses the threads:
     openmp   a team of four, with a critical section and an atomic counter
     posix    three threads that each step starts and joins, with a mutex and an atomic counter
     helpers  three threads beside the time steps: one computes, one reads random bytes, one waits in poll() */
#include <fcntl.h>
#include <mpi.h>
#include <omp.h>
#include <poll.h>
#include <pthread.h>
#include <stdatomic.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

enum { STEPS = 80, THREADS = 3, ROUNDS = 20 };
long step;
unsigned long state, total, trail[STEPS];
static atomic_ulong tickets;
static pthread_mutex_t mutex = PTHREAD_MUTEX_INITIALIZER;
static int isOver;

static int mix(unsigned long value) {
    pthread_mutex_lock(&mutex);
    state = (state * 31 + value) % 1000003;
    const int goesOn = !isOver;
    pthread_mutex_unlock(&mutex);
    return goesOn;
}

static void* contend(void* number) {
    for (int round = 0; round < ROUNDS; round++) {
        mix((unsigned long)number * atomic_fetch_add(&tickets, 1));
    }
    return NULL;
}

static void* compute(void* unused) {
    for (volatile unsigned long sum = 0; mix(sum); usleep(3000)) {
        for (long i = 0; i < 300000; i++) {
            sum += 1;
        }
    }
    return unused;
}

static void* readBytes(void* unused) {
    const int file = open("/dev/urandom", O_RDONLY);
    for (unsigned char byte = 0; read(file, &byte, 1) == 1 && mix(byte);) {
        usleep(2000);
    }
    return unused;
}

static void* awaitNothing(void* unused) {
    int ends[2];
    for (int result = pipe(ends); mix((unsigned long)result + 7);) {
        result = poll(&(struct pollfd){ends[0], POLLIN, 0}, 1, 50);
    }
    return unused;
}

int main(int argc, char** argv) {
    int rank, provided;
    pthread_t threads[THREADS];
    void* (*const helpers[THREADS])(void*) = {compute, readBytes, awaitNothing};
    const int hasHelpers = strcmp(argv[1], "helpers") == 0;
    MPI_Init_thread(&argc, &argv, MPI_THREAD_FUNNELED, &provided);
    MPI_Comm_rank(MPI_COMM_WORLD, &rank);
    for (int i = 0; i < THREADS && hasHelpers; i++) {
        pthread_create(&threads[i], NULL, helpers[i], NULL);
    }
    for (step = 0; step < STEPS; step++) {
        if (strcmp(argv[1], "openmp") == 0) {
#pragma omp parallel num_threads(4)
            for (int round = 0; round < ROUNDS; round++) {
                unsigned long ticket = atomic_fetch_add(&tickets, 1);
#pragma omp critical
                state = (state * 31 + ticket * (unsigned long)omp_get_thread_num()) % 1000003;
            }
        } else if (!hasHelpers) {
            for (long i = 0; i < THREADS; i++) {
                pthread_create(&threads[i], NULL, contend, (void*)(i + 1));
            }
            for (int i = 0; i < THREADS; i++) {
                pthread_join(threads[i], NULL);
            }
        }
        pthread_mutex_lock(&mutex);
        trail[step] = state;
        pthread_mutex_unlock(&mutex);
        usleep(20000);
        MPI_Allreduce(&trail[step], &total, 1, MPI_UNSIGNED_LONG, MPI_SUM, MPI_COMM_WORLD); /* REDUCE */
        for (int i = 0; i < 4; i++) { /* The helpers fall behind a replay of these calls. */
            MPI_Barrier(MPI_COMM_WORLD);
            usleep(hasHelpers ? 3000 : 0);
        }
    }
    pthread_mutex_lock(&mutex);
    isOver = 1;
    pthread_mutex_unlock(&mutex);
    for (int i = 0; i < THREADS && hasHelpers; i++) {
        pthread_join(threads[i], NULL);
    }
    char name[32];
    snprintf(name, sizeof name, "trail.%d", rank);
    FILE* file = fopen(name, "w");
    for (long i = 0; i < STEPS; i++) {
        fprintf(file, "%lu\n", trail[i]);
    }
    fclose(file);
    return MPI_Finalize();
}
