/* No integer counts the passes of the time loop, whose first line is a macro with several statements. */
#include <mpi.h>
#include <stdlib.h>
#include <unistd.h>

double now, before;

#define KEEP() \
    do { \
        before = now; \
        usleep(0); \
    } while (0)

int main(int argc, char **argv) {
    MPI_Init(&argc, &argv);
    while (now < 1500) {
        KEEP();
        now += 1;
        MPI_Barrier(MPI_COMM_WORLD);
        usleep(argc > 1 ? 10000 : 0);
    }
    abort();
}
