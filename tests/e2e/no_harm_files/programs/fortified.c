/* Built with _FORTIFY_SOURCE. It adds 1 to the number in count.txt, and prints the target of the link "link". */
#define _GNU_SOURCE
#include <fcntl.h>
#include <mpi.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

/* The compiler checks at run time only the sizes that it does not know. */
static volatile size_t one = 1;

__attribute__((noinline)) void finish(void) {
    MPI_Finalize();
}

int main(int argc, char** argv) {
    char text[16] = "";
    char target[16] = "";
    char name[64] = "";
    MPI_Init(&argc, &argv);
    MPI_Barrier(MPI_COMM_WORLD);
    const int file = open("count.txt", O_RDWR);
    struct pollfd ready[1] = {{file, POLLIN, 0}};
    if (pread(file, text, sizeof text - 1, 0) <= 0) {
        return 1;
    }
    dprintf(file, "%d\n", atoi(text) + 1);
    const int polled = ppoll(ready, one, NULL, NULL);
    const int terminal = ttyname_r(file, name, 63 * one);
    getlogin_r(name, 63 * one);
    const long length = readlinkat(AT_FDCWD, "link", target, 15 * one);
    close(file);
    printf("result: %d %d %ld %s\n", polled, terminal, length, target);
    MPI_Barrier(MPI_COMM_WORLD);
    finish();
    return 0;
}
