/* MPI calls from other threads than the main one. The argument names the pattern. */
#include <mpi.h>
#include <pthread.h>
#include <stdatomic.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

enum { STEPS = 40, WORKERS = 3 };
unsigned long history[STEPS], hash;
int rank, step;
atomic_int wanted, ready;
static pthread_mutex_t mutex = PTHREAD_MUTEX_INITIALIZER;

static void mix(unsigned long value) {
    pthread_mutex_lock(&mutex);
    hash = hash * 1000003 + value; /* MIX */
    pthread_mutex_unlock(&mutex);
}

/* Makes all calls, and polls a counter that the main thread raises without a lock. */
static void* poll_for_orders(void* unused) {
    int level, flag;
    MPI_Request never;
    MPI_Init_thread(0, 0, MPI_THREAD_SERIALIZED, &level);
    MPI_Comm_rank(MPI_COMM_WORLD, &rank);
    MPI_Irecv(&level, 1, MPI_INT, MPI_ANY_SOURCE, 9, MPI_COMM_WORLD, &never);
    ready = 1;
    while (step < STEPS) {
        if (step < wanted) {
            unsigned long time = (unsigned long)(MPI_Wtime() * 1e9);
            MPI_Allreduce(MPI_IN_PLACE, &time, 1, MPI_UNSIGNED_LONG, MPI_BXOR, MPI_COMM_WORLD);
            mix(time);
            history[step++] = hash;
        } else {
            MPI_Test(&never, &flag, MPI_STATUS_IGNORE);
        }
    }
    MPI_Cancel(&never); /* POLLED */
    MPI_Wait(&never, MPI_STATUS_IGNORE);
    MPI_Finalize();
    return unused;
}

/* Blocks in MPI_Recv for most of the run. */
static void* listen_to_peer(void* unused) {
    for (unsigned long news = 1; news != 0; mix(news)) {
        MPI_Recv(&news, 1, MPI_UNSIGNED_LONG, 1 - rank, WORKERS, MPI_COMM_WORLD, MPI_STATUS_IGNORE);
    }
    return unused;
}

static void* exchange(void* number) {
    const int tag = (int)(long)number;
    unsigned long out = (unsigned long)(MPI_Wtime() * 1e9), in = 0;
    MPI_Request requests[2];
    MPI_Status statuses[2];
    MPI_Irecv(&in, 1, MPI_UNSIGNED_LONG, 1 - rank, tag, MPI_COMM_WORLD, &requests[0]);
    MPI_Isend(&out, 1, MPI_UNSIGNED_LONG, 1 - rank, tag, MPI_COMM_WORLD, &requests[1]);
    for (int done = tag != 0; !done; mix(7)) {
        MPI_Testall(2, requests, &done, statuses);
    }
    MPI_Waitall(2, requests, statuses);
    mix(in);
    MPI_Sendrecv_replace(&in, 1, MPI_UNSIGNED_LONG, 1 - rank, tag, 1 - rank, tag, MPI_COMM_WORLD, MPI_STATUS_IGNORE);
    mix(in);
    return NULL;
}

static void run_concurrently(void) {
    pthread_t listener, workers[WORKERS];
    unsigned long news;
    pthread_create(&listener, NULL, listen_to_peer, NULL);
    for (step = 0; step < STEPS; step++) {
        for (long i = 0; i < WORKERS; i++) {
            pthread_create(&workers[i], NULL, exchange, (void*)i);
        }
        for (int i = 0; i < WORKERS; i++) {
            pthread_join(workers[i], NULL);
        }
        pthread_mutex_lock(&mutex);
        news = (history[step] = hash) | 1; /* STEP */
        pthread_mutex_unlock(&mutex);
        if (step % 10 == 9) {
            MPI_Send(&news, 1, MPI_UNSIGNED_LONG, 1 - rank, WORKERS, MPI_COMM_WORLD);
        }
    }
    news = 0;
    MPI_Send(&news, 1, MPI_UNSIGNED_LONG, 1 - rank, WORKERS, MPI_COMM_WORLD);
    pthread_join(listener, NULL);
}

static void run_tasks(void) {
#pragma omp parallel num_threads(2)
#pragma omp single
    for (int i = 0; i < STEPS; i++) {
#pragma omp task depend(inout : step)
        {
            unsigned long in = 0, out = hash + rank;
            MPI_Sendrecv(&out, 1, MPI_UNSIGNED_LONG, 1 - rank, i, &in, 1, MPI_UNSIGNED_LONG, 1 - rank, i,
                         MPI_COMM_WORLD, MPI_STATUS_IGNORE);
            history[step++] = hash = hash * 31 + in + 1000;
        }
    }
}

int main(int argc, char** argv) {
    int level;
    if (strcmp(argv[1], "polling") == 0) {
        pthread_t caller;
        pthread_create(&caller, NULL, poll_for_orders, NULL);
        while (!ready) {
            usleep(1000);
        }
        for (; wanted < STEPS; wanted++) {
            usleep(3000);
        }
        pthread_join(caller, NULL);
        printf("hash %lu\n", hash);
        return 0;
    }
    MPI_Init_thread(&argc, &argv, MPI_THREAD_MULTIPLE, &level);
    MPI_Comm_rank(MPI_COMM_WORLD, &rank);
    if (strcmp(argv[1], "tasks") == 0) {
        run_tasks();
    } else {
        run_concurrently();
    }
    printf("hash %lu\n", hash); /* LATE */
    MPI_Finalize();
}
