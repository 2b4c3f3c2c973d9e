/* A pool whose barrier has no loop around its wait. In a replay, the workers take other locks. */
#define _GNU_SOURCE
#include <mpi.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

enum { WORKERS = 4 };
pthread_mutex_t gate = PTHREAD_MUTEX_INITIALIZER, cache = PTHREAD_MUTEX_INITIALIZER;
pthread_cond_t opened = PTHREAD_COND_INITIALIZER;
int arrived, done;

void meet(void) {
    pthread_mutex_lock(&gate);
    if (++arrived <= WORKERS) {
        pthread_cond_wait(&opened, &gate); /* no loop around it */
    } else {
        arrived = 0;
        pthread_cond_broadcast(&opened);
    }
    pthread_mutex_unlock(&gate);
}

void* work(void* unused) {
    unsigned seed = gettid(); /* stands for a heap address: a replay has another one */
    for (meet(); !done; meet()) {
        if (rand_r(&seed) % 2) { /* a cache miss, which changes no result */
            pthread_mutex_lock(&cache);
            pthread_mutex_unlock(&cache);
        }
        meet();
    }
    return unused;
}

int main(int argc, char** argv) {
    int level;
    pthread_t pool[WORKERS];
    MPI_Init_thread(&argc, &argv, MPI_THREAD_FUNNELED, &level);
    for (int i = 0; i < WORKERS; ++i)
        pthread_create(&pool[i], NULL, work, NULL);
    for (int step = 0; step < 20; ++step) {
        meet();
        meet();
        MPI_Barrier(MPI_COMM_WORLD);
    }
    done = 1;
    meet();
    for (int i = 0; i < WORKERS; ++i)
        pthread_join(pool[i], NULL);
    puts("done");
    MPI_Finalize();
}
