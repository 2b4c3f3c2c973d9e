/* Computes and sleeps between barriers. */
#include <mpi.h>
#include <unistd.h>

int step;

static void work(void) {
    for (volatile int i = 0; i < 500000; i++) {
    }
    usleep(2000);
}

int main(int argc, char** argv) {
    MPI_Init(&argc, &argv);
    for (step = 0; step < 1000; step++) {
        MPI_Barrier(MPI_COMM_WORLD);
        work();
    }
    MPI_Finalize();
}
