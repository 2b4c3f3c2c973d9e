// With the argument "good", a replay from a checkpoint makes another call than the live rank did.
#include <fcntl.h>
#include <mpi.h>
#include <stdio.h>
#include <sys/syscall.h>
#include <unistd.h>

int main(int argc, char** argv) {
    double level = argv[1][0], sum;
    MPI_Init(&argc, &argv);
    if (argv[1][0] == 'g' && syscall(SYS_openat, AT_FDCWD, "absent/file", O_CREAT | O_WRONLY, 0600) >= 0) MPI_Barrier(MPI_COMM_WORLD);
    MPI_Barrier(MPI_COMM_WORLD);
    double mine = 0.7 * level;
    MPI_Allreduce(&mine, &sum, 1, MPI_DOUBLE, MPI_SUM, MPI_COMM_WORLD);
    printf("sum %g\n", sum);
    return MPI_Finalize();
}
