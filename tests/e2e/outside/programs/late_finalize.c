/* Usage: late_finalize call|forget. An exit handler that is older than MPI_Init ends MPI, as static destructors do. */
#include <mpi.h>
#include <stdlib.h>
#include <string.h>

static int forgets;

static void finish(void) {
    if (!forgets) {
        MPI_Finalize();
    }
}

int main(int argc, char** argv) {
    forgets = strcmp(argv[1], "forget") == 0;
    atexit(finish);
    MPI_Init(&argc, &argv);
    MPI_Barrier(MPI_COMM_WORLD);
    return 0;
}
