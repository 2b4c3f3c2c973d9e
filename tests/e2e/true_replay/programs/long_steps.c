/* Sleeps between barriers. */
#include <mpi.h>
#include <unistd.h>

int step;

static void work(void) {
    usleep(100000);
}

int main(int argc, char** argv) {
    MPI_Init(&argc, &argv);
    for (step = 0; step < 30; step++) {
        MPI_Barrier(MPI_COMM_WORLD);
        work();
    }
    MPI_Finalize();
}
