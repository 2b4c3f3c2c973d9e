/* Gets random bytes by a raw system call, which its data log does not have. */
#include <mpi.h>
#include <stdio.h>
#include <sys/syscall.h>
#include <unistd.h>

int main(int argc, char** argv) {
    int rank = 0;
    long total = 0;
    MPI_Init(&argc, &argv);
    MPI_Comm_rank(MPI_COMM_WORLD, &rank);
    for (int step = 0; step < 4; step++) {
        long seed = 0;
        long bytes = syscall(SYS_getrandom, &seed, sizeof seed, 0);
        MPI_Allreduce(MPI_IN_PLACE, &bytes, 1, MPI_LONG, MPI_SUM, MPI_COMM_WORLD);
        total += bytes;
    }
    printf("rank %d total %ld\n", rank, total);
    MPI_Finalize();
    return 0;
}
