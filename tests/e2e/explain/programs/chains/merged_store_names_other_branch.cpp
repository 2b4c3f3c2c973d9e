// At -O2, one store with the line of the last branch serves all three.
#include <mpi.h>
#include <stdio.h>
int wraps = 1, side[2];
double half = 20;
__attribute__((noipa)) void classify(const double* offset, int* out) {
    if (wraps) {
        if (*offset < -half)
            *out = 1;
        else if (*offset > half)
            *out = -1;
        else
            *out = 0;
    }
    if (wraps > 1)
        out[1] = *offset > 0;
}
int main(int argc, char** argv) {
    MPI_Init(&argc, &argv);
    double offset = 39;
    classify(&offset, side);
    printf("side = %d\n", side[0]);
    MPI_Finalize();
}
