// A data race that goes wrong in the live rank, and in no replay. The argument chooses the ending.
#include <assert.h>
#include <mpi.h>
#include <omp.h>
#include <stdlib.h>
#include <string.h>
#include <sys/syscall.h>
#include <unistd.h>

static volatile int count, arrived;

int main(int argc, char** argv) {
    int level;
    MPI_Init_thread(&argc, &argv, MPI_THREAD_FUNNELED, &level);
    int is_live = syscall(SYS_gettid) == getpid(); // a replay has the pid of the live rank, but another thread
#pragma omp parallel num_threads(2)
    {
        while (!is_live && count != omp_get_thread_num()) continue;
        int seen = count;
        __atomic_add_fetch(&arrived, 1, __ATOMIC_RELAXED);
        while (is_live && arrived != 2) continue;
        count = seen + 1;
    }
    if (count != 2 && strcmp(argv[1], "MPI_Abort") == 0) MPI_Abort(MPI_COMM_WORLD, 1);
    if (count != 2 && strcmp(argv[1], "exit") == 0) exit(3);
    assert(count == 2);
    MPI_Barrier(MPI_COMM_WORLD);
    return MPI_Finalize();
}
