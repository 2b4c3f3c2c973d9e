/* A timer aborts the rank, which spends most of its time on logging a message of many small blocks. */
#include <mpi.h>
#include <signal.h>
#include <time.h>

enum { BLOCKS = 1 << 20 };
static char sent[2 * BLOCKS];
static int answer;

int main(int argc, char** argv) {
    MPI_Init(&argc, &argv);
    MPI_Datatype blocks;
    MPI_Type_vector(BLOCKS, 1, 2, MPI_CHAR, &blocks);
    MPI_Type_commit(&blocks);
    timer_t timer;
    timer_create(CLOCK_THREAD_CPUTIME_ID, &(struct sigevent){.sigev_notify = SIGEV_SIGNAL, .sigev_signo = SIGABRT}, &timer);
    timer_settime(timer, 0, &(struct itimerspec){.it_value = {0, 300000000}}, NULL);
    for (answer = 42;;) {
        MPI_Bcast(sent, 1, blocks, 0, MPI_COMM_SELF);
    }
}
