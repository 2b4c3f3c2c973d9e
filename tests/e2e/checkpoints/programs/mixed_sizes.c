/* Receives about 100 MB in messages from 8 bytes to 8 MiB, and many calls' worth of small ones. With an argument, it
 * stops its parent meanwhile. */
#include <mpi.h>
#include <signal.h>
#include <stdio.h>
#include <unistd.h>

enum { MOST = 1 << 20, STEPS = 180 };
static unsigned long sent[MOST], received[MOST], sum;

static void exchange(int count) {
    static unsigned long next;
    for (int i = 0; i < count; i++) {
        sent[i] = ++next;
    }
    MPI_Sendrecv(sent, count, MPI_UNSIGNED_LONG, 0, 0, received, count, MPI_UNSIGNED_LONG, 0, 0, MPI_COMM_SELF,
                 MPI_STATUS_IGNORE);
    for (int i = 0; i < count; i++) {
        sum = 31 * sum + received[i];
    }
}

int main(int argc, char** argv) {
    MPI_Init(&argc, &argv);
    if (argc > 1) {
        kill(getppid(), SIGSTOP);
    }
    for (int step = 0; step < STEPS; step++) {
        const int limit = 1 << step * 8 % 21;
        exchange(limit - (int)(sum % (limit / 2 + 1)));
        for (int i = 0; i < 300; i++) {
            exchange(1 + i % 3);
        }
    }
    if (argc > 1) {
        kill(getppid(), SIGCONT);
    }
    MPI_Barrier(MPI_COMM_WORLD);
    printf("sum %lu\n", sum); /* LATE */
    return MPI_Finalize();
}
