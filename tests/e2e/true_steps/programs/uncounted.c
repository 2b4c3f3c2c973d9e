/* No integer counts the passes of the time loop. */
#include <mpi.h>
#include <stdlib.h>
#include <unistd.h>

double now;

int main(int argc, char **argv) {
    MPI_Init(&argc, &argv);
    while (now < 60) {
        now += 1;
        MPI_Barrier(MPI_COMM_WORLD);
        usleep(argc > 1 ? 100000 : 0);
    }
    abort();
}
