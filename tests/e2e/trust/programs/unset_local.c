// In step 3, `used` is computed from what MPI has left on the stack.
#include <mpi.h>

static unsigned weigh(int step) {
    unsigned weight;
    if (step != 3) weight = 2;
    unsigned used = 7 * weight + step; /* NOLINT(clang-analyzer-core.UndefinedBinaryOperatorResult) */
    return used;
}

int main(int argc, char** argv) {
    MPI_Init(&argc, &argv);
    for (int step = 1; step <= 4; step++) {
        MPI_Barrier(MPI_COMM_WORLD);
        weigh(step);
    }
    return MPI_Finalize();
}
