/* A signal strikes the first instruction of a line, and its handler has no source lines. */
#include <mpi.h>
#include <signal.h>
#include <stdlib.h>

int main(int argc, char** argv) {
    MPI_Init(&argc, &argv);
    signal(SIGILL, (void (*)(int))abort);
    __builtin_trap();
}
