/* With branch protection, each of its checkpoints and its final state have a signed return address on the stack. */
#include <mpi.h>

static volatile int released;
static int steps;

static void start(int* argc, char*** argv) {
    MPI_Init(argc, argv);
}

static void step(void) {
    MPI_Barrier(MPI_COMM_WORLD);
    ++steps;
}

static int is_released(void) {
    return released;
}

static void hang(void) {
    while (!is_released()) continue;
}

int main(int argc, char** argv) {
    start(&argc, &argv);
    while (steps < 4) step();
    hang();
    steps = 99; /* RETURNED */
    return MPI_Finalize();
}
