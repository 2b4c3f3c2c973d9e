/* The sequence of calls repeats only with each fifth of the 400 time steps. */
#include <mpi.h>

static int before, after;

static void advance(int step) {
    before = step;
    for (int stage = 0; stage < 4; ++stage) {
        MPI_Bcast(&step, 1, MPI_INT, 0, MPI_COMM_WORLD);
    }
    MPI_Allreduce(MPI_IN_PLACE, &step, 1, MPI_INT, MPI_MAX, MPI_COMM_WORLD);
    after = step;
}

#ifndef STEPS
#define STEPS 400
#endif

int main(int argc, char** argv) {
    MPI_Init(&argc, &argv);
    for (int step = 1; step <= STEPS; ++step) {
        advance(step);
        if (step % 5 == 0) {
            MPI_Barrier(MPI_COMM_WORLD);
        }
    }
    MPI_Finalize();
    return before - after;
}
