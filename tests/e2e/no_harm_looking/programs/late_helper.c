/* The main threads wait for each other. A helper sends after the given number of seconds; with 0 it stays idle. */
#include <mpi.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

static int rank;
static unsigned seconds;
static pthread_mutex_t held = PTHREAD_MUTEX_INITIALIZER;

static void *help(void *unused) {
    sleep(seconds);
    if (seconds == 0) pthread_mutex_lock(&held);
    MPI_Send(&rank, 1, MPI_INT, 1 - rank, 0, MPI_COMM_WORLD);
    return unused;
}

int main(int argc, char **argv) {
    int level, got;
    pthread_t helper;
    MPI_Init_thread(&argc, &argv, MPI_THREAD_MULTIPLE, &level);
    MPI_Comm_rank(MPI_COMM_WORLD, &rank);
    seconds = (unsigned)strtoul(argv[1], NULL, 10);
    pthread_mutex_lock(&held);
    pthread_create(&helper, NULL, help, NULL);
    MPI_Recv(&got, 1, MPI_INT, 1 - rank, 0, MPI_COMM_WORLD, MPI_STATUS_IGNORE);
    pthread_join(helper, NULL);
    puts("finished");
    MPI_Finalize();
    return 0;
}
