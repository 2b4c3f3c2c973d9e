/* Arrays of variable length whose length the optimiser knows. With an argument, no array is too short. */
#include <mpi.h>

static volatile int ghosts;
static volatile double sink;

static inline __attribute__((always_inline)) void pack(double* buffer, int count, double value) {
    for (int i = 0; i < count; i++) {
        buffer[i] = value; /* pack */
    }
}

static inline __attribute__((always_inline)) void halos(int n) {
    double left[n], right[n]; /* halos */
    pack(left, n, 1);
    pack(right, n + ghosts, 2);
    sink = left[ghosts] + right[ghosts];
}

int main(int argc, char** argv) {
    MPI_Init(&argc, &argv);
    ghosts = argc > 1 ? 0 : 4;
    halos(8);
    MPI_Finalize();
    return 0;
}
