// The main thread runs after workers that have made the last MPI calls.
#include <mpi.h>
#include <pthread.h>
int rank, got[2];
static void *exchange(void *number) {
    int tag = (int)(long)number, value = 10 + tag;
    MPI_Request requests[2];
    MPI_Irecv(&got[tag], 1, MPI_INT, 1 - rank, tag, MPI_COMM_WORLD, &requests[0]);
    MPI_Isend(&value, 1, MPI_INT, 1 - rank, tag, MPI_COMM_WORLD, &requests[1]);
    MPI_Waitall(2, requests, MPI_STATUSES_IGNORE);
    return 0;
}
int main(int argc, char **argv) {
    int level, total = 0;
    MPI_Init_thread(&argc, &argv, MPI_THREAD_MULTIPLE, &level);
    MPI_Comm_rank(MPI_COMM_WORLD, &rank);
    for (int step = 1; step <= 4; step++) {
        pthread_t threads[2];
        for (long i = 0; i < 2; i++) pthread_create(&threads[i], 0, exchange, (void *)i);
        for (int i = 0; i < 2; i++) pthread_join(threads[i], 0);
        total += got[0] + got[1];
        MPI_Barrier(MPI_COMM_WORLD);
    }
    MPI_Finalize();
}
