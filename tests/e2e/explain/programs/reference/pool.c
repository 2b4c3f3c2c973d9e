// A correct pool of POSIX threads that meet at a condition variable.
#include <mpi.h>
#include <pthread.h>
#include <stdio.h>

enum { THREADS = 4, ROUNDS = 10 };
static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
static pthread_cond_t changed = PTHREAD_COND_INITIALIZER;
static int arrived, generation;
static double part[THREADS];

static void meet(void) {
    pthread_mutex_lock(&lock);
    int mine = generation;
    if (++arrived == THREADS) {
        arrived = 0;
        generation++;
        pthread_cond_broadcast(&changed);
    }
    while (generation == mine)
        pthread_cond_wait(&changed, &lock);
    pthread_mutex_unlock(&lock);
}

static void work(long id) {
    meet();
    part[id] += 0.25 * id;
    meet();
}

static void* worker(void* id) {
    for (int round = 0; round < ROUNDS; round++)
        work((long)id);
    return NULL;
}

int main(int argc, char** argv) {
    int level, rank;
    double total = 0;
    pthread_t threads[THREADS];
    MPI_Init_thread(&argc, &argv, MPI_THREAD_FUNNELED, &level);
    MPI_Comm_rank(MPI_COMM_WORLD, &rank);
    for (long id = 1; id < THREADS; id++)
        pthread_create(&threads[id], NULL, worker, (void*)id);
    for (int round = 0; round < ROUNDS; round++) {
        work(0);
        double sum = part[0] + part[1] + part[2] + part[3];
        MPI_Allreduce(&sum, &total, 1, MPI_DOUBLE, MPI_SUM, MPI_COMM_WORLD);
    }
    for (int id = 1; id < THREADS; id++)
        pthread_join(threads[id], NULL);
    if (rank == 0)
        printf("total = %f\n", total);
    MPI_Finalize();
}
