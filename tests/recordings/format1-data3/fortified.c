/* Calls fortified functions of libc, as a program does that is compiled with _FORTIFY_SOURCE. */
#include <fcntl.h>
#include <mpi.h>
#include <stdio.h>
#include <unistd.h>

int __dprintf_chk(int, int, const char*, ...);                     /* NOLINT(bugprone-reserved-identifier) */
ssize_t __readlinkat_chk(int, const char*, char*, size_t, size_t); /* NOLINT(bugprone-reserved-identifier) */

int main(int argc, char** argv) {
    int rank = 0;
    char target[64];
    MPI_Init(&argc, &argv);
    MPI_Comm_rank(MPI_COMM_WORLD, &rank);
    long total = __readlinkat_chk(AT_FDCWD, "link", target, sizeof target, sizeof target);
    total += __dprintf_chk(open("written", O_WRONLY | O_CREAT | O_APPEND, 0600), 1, "rank %d\n", rank);
    for (int step = 0; step < 3; ++step) {
        MPI_Barrier(MPI_COMM_WORLD);
    }
    printf("rank %d total %ld\n", rank, total);
    MPI_Finalize();
    return 0;
}
