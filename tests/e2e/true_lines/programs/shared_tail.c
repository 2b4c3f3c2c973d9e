/* GCC gives both inlined functions one conversion, with the mark of the second one's return. */
#include <math.h>
#include <mpi.h>
#include <stdio.h>

static int upward(float z, float dz) {
    int cell = (int)(z / dz);
    return cell;
}

static int downward(float z, float dz) {
    int cell = ceil(z / dz); /* NOLINT(performance-type-promotion-in-math-fn) */
    return cell; /* DOWN */
}

int main(int argc, char** argv) {
    MPI_Init(&argc, &argv);
    volatile float dz = (float)argc;
    for (int i = 0; i < 6; i++) {
        volatile float z = (float)i + 0.5F;
        volatile int rises = i % 2;
        const float height = z, width = dz;
        printf("%d\n", rises ? upward(height, width) : downward(height, width));
    }
    return MPI_Finalize();
}
