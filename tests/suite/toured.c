/* usage: toured [pid [printed]]. The ranks sum up in 100 steps. With `pid`, a variable and the file of results differ
   in each run, and with `printed` also a message and the output. */
#include <mpi.h>
#include <stdio.h>
#include <sys/syscall.h>
#include <unistd.h>

static volatile int written;

__attribute__((noinline)) static int step(int rank) {
    int sum = rank + 1;
    usleep(4000);
    MPI_Allreduce(MPI_IN_PLACE, &sum, 1, MPI_INT, MPI_SUM, MPI_COMM_WORLD);
    return sum;
}

int main(int argc, char** argv) {
    int rank, total = 0;
    MPI_Init(&argc, &argv);
    MPI_Comm_rank(MPI_COMM_WORLD, &rank);
    for (int i = 0; i < 100; ++i) {
        total += step(rank);
    }
    written = argc > 1 ? syscall(SYS_getpid) : total;
    if (argc > 2) {
        int shared = written;
        MPI_Bcast(&shared, 1, MPI_INT, 0, MPI_COMM_WORLD);
        printf("energy = %d\n", shared);
    }
    if (rank == 0) {
        FILE* file = fopen("total.txt", "w");
        fprintf(file, "%d\n", written);
        fclose(file);
        printf("total %d\n", total);
    }
    return MPI_Finalize();
}
