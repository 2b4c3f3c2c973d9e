// A data race that goes wrong in the live rank, and in no replay. The argument chooses the ending.
#include <assert.h>
#include <errno.h>
#include <linux/futex.h>
#include <mpi.h>
#include <omp.h>
#include <stdlib.h>
#include <string.h>
#include <sys/syscall.h>
#include <unistd.h>

static volatile int count, arrived[2];

int main(int argc, char** argv) {
    int level;
    MPI_Init_thread(&argc, &argv, MPI_THREAD_FUNNELED, &level);
    int is_live = syscall(SYS_gettid) == getpid(); // a replay has the pid of the live rank, but another thread
#pragma omp parallel num_threads(2)
    {
        // The kernel reads the count here, so the search for races sees no synchronisation.
        struct timespec pause = {0, 1000000};
        while (!is_live && omp_get_thread_num() == 1 && (syscall(SYS_futex, &count, FUTEX_WAIT, 0, &pause) == 0 || errno != EAGAIN))
            continue;
        int seen = count;
        arrived[omp_get_thread_num()] = 1;
        while (is_live && !(arrived[0] && arrived[1])) continue;
        count = seen + 1;
    }
    if (count != 2 && strcmp(argv[1], "MPI_Abort") == 0) MPI_Abort(MPI_COMM_WORLD, 1);
    if (count != 2 && strcmp(argv[1], "exit") == 0) exit(3);
    assert(count == 2);
    MPI_Barrier(MPI_COMM_WORLD);
    return MPI_Finalize();
}
