/* No data race: only the worker touches its sum. It is still at work when the main thread stops. */
#include <mpi.h>
#include <pthread.h>

static double sum;

static void* add(void* unused) {
    for (long i = 0; i < 100000000; i++) {
        sum += 0.5;
    }
    return unused;
}

int main(int argc, char** argv) {
    int level;
    MPI_Init_thread(&argc, &argv, MPI_THREAD_FUNNELED, &level);
    for (;;) {
        pthread_t worker;
        MPI_Barrier(MPI_COMM_WORLD);
        pthread_create(&worker, NULL, add, NULL);
        pthread_join(worker, NULL); /* JOIN */
    }
}
