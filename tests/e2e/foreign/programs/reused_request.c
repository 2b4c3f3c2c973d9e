/* The main thread stalls in MPI_Wait after MPI has freed its request. Meanwhile, a second thread gets the same handle for
   a shorter receive. The argument says how that request ends: wait, test or free. Run it on one rank. */
#include <mpi.h>
#include <pthread.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

static const int sent[] = {11, 22, 33};
static int first[2], second;
static MPI_Request first_handle;
extern __thread const volatile int* stall_while; /* of stalled_wait.c */
static volatile int overtaking = 1;

static void* overtake(void* ending) {
    MPI_Request request;
    do { /* Other requests stay open, so that MPI does not return their handles again. */
        usleep(10000);
        MPI_Irecv(&second, 1, MPI_INT, 0, 2, MPI_COMM_WORLD, &request);
        MPI_Ssend(sent + 2, 1, MPI_INT, 0, 2, MPI_COMM_WORLD);
    } while (request != first_handle);
    if (strcmp(ending, "free") == 0) MPI_Request_free(&request);
    for (int done = strcmp(ending, "test"); !done;) MPI_Test(&request, &done, MPI_STATUS_IGNORE);
    MPI_Wait(&request, MPI_STATUS_IGNORE);
    overtaking = 0;
    return NULL;
}

int main(int argc, char** argv) {
    int provided;
    pthread_t other;
    MPI_Request request;
    MPI_Init_thread(&argc, &argv, MPI_THREAD_MULTIPLE, &provided);
    MPI_Irecv(first, 2, MPI_INT, 0, 1, MPI_COMM_WORLD, &request);
    MPI_Ssend(sent, 2, MPI_INT, 0, 1, MPI_COMM_WORLD);
    first_handle = request;
    pthread_create(&other, NULL, overtake, argv[1]);
    stall_while = &overtaking;
    MPI_Wait(&request, MPI_STATUS_IGNORE);
    pthread_join(other, NULL);
    printf("result: %d %d %d\n", first[0], first[1], second);
    return MPI_Finalize();
}
