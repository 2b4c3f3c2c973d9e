#include <mpi.h>
#include <stdlib.h>
double *u, *out, weight[21];
__attribute__((noinline)) void filter(int n, double *restrict out, const double *restrict u) {
    for (int i = 0; i < n; i++) {
        double sum = 0;
#pragma GCC unroll 21
        for (int k = 0; k < 21; k++) sum += weight[k] * u[i + k];
        out[i] = sum;
    }
}
int main(int argc, char **argv) {
    MPI_Init(&argc, &argv);
    int n = 66 + argc / 9;
    u = calloc(n + 21 - argc, 8), out = calloc(n, 8);
    for (int i = 0; i < n + 21 - argc; i++) u[i] = 1000 + i;
    for (int k = 0; k < 21; k++) weight[k] = k + 0.5;
    filter(n, out, u);
    MPI_Barrier(MPI_COMM_WORLD); // END
    MPI_Finalize();
}
