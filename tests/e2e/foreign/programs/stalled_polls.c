/* Three threads exchange messages. Now and then, one of them stalls inside MPI, as on an overloaded host. */
#include <mpi.h>
#include <pthread.h>
#include <stdatomic.h>
#include <stdio.h>
#include <sys/syscall.h>
#include <unistd.h>

enum { THREADS = 3, ROUNDS = 300, MOST_STALLS = 8 };
static int rank;
static atomic_long total;
static __thread int yields, stalls = MOST_STALLS;

/* Open MPI calls this when it is idle. */
int sched_yield(void) {
    if (++yields % 37 == 0 && stalls < MOST_STALLS) {
        ++stalls;
        usleep(80000);
    }
    return syscall(SYS_sched_yield);
}

static void* exchange(void* number) {
    const int tag = (long)number;
    stalls = 0;
    for (int round = 0; round < ROUNDS; ++round) {
        int out = round + 150 * tag, in = 0;
        MPI_Request receive, send;
        MPI_Irecv(&in, 1, MPI_INT, 1 - rank, tag, MPI_COMM_WORLD, &receive);
        MPI_Issend(&out, 1, MPI_INT, 1 - rank, tag, MPI_COMM_WORLD, &send);
        for (int done = round % 2; !done;) MPI_Test(&receive, &done, MPI_STATUS_IGNORE);
        MPI_Wait(&receive, MPI_STATUS_IGNORE);
        MPI_Wait(&send, MPI_STATUS_IGNORE);
        total += in;
    }
    return NULL;
}

int main(int argc, char** argv) {
    int provided;
    pthread_t threads[THREADS];
    MPI_Init_thread(&argc, &argv, MPI_THREAD_MULTIPLE, &provided);
    MPI_Comm_rank(MPI_COMM_WORLD, &rank);
    for (long i = 0; i < THREADS; ++i) pthread_create(&threads[i], NULL, exchange, (void*)i);
    for (int i = 0; i < THREADS; ++i) pthread_join(threads[i], NULL);
    printf("result: total %ld\n", (long)total); /* LATE */
    return MPI_Finalize();
}
