/* Gets random bytes as conda's Python does. */
#include <errno.h>
#include <mpi.h>
#include <stdio.h>
#include <sys/syscall.h>
#include <unistd.h>

int main(int argc, char** argv) {
    unsigned sum = 0;
    MPI_Init(&argc, &argv);
    for (int step = 0; step < 3; step++) {
        unsigned drawn = 0;
        syscall(SYS_getrandom, &drawn, sizeof drawn, 0);
        sum += drawn;
        MPI_Barrier(MPI_COMM_WORLD);
    }
    const int passed = syscall(SYS_close, -1) == -1 && errno == EBADF;
    printf("sum %u, other calls %s\n", sum, passed ? "pass" : "fail"); /* STOP */
    MPI_Finalize();
    return 0;
}
