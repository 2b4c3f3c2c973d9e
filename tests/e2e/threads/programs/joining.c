/* The main thread waits for one worker after the other. The third one never ends. */
#include <mpi.h>
#include <pthread.h>
#include <stdio.h>
#include <unistd.h>

static volatile long spins;

static void* work(void* round) {
    usleep(200000);
    if (*(int*)round == 2) {
        fprintf(stderr, "endless\n");
        for (;;) {
            spins++;
        }
    }
    return NULL;
}

int main(int argc, char** argv) {
    int level;
    MPI_Init_thread(&argc, &argv, MPI_THREAD_FUNNELED, &level);
    for (int round = 0; round < 4; round++) {
        pthread_t worker;
        pthread_create(&worker, NULL, work, &round);
        pthread_join(worker, NULL); /* JOIN */
    }
    return MPI_Finalize();
}
