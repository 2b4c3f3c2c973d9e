#include <math.h>
#include <mpi.h>

__attribute__((noinline)) void sines(int n, double* restrict out, const double* a, const double* b) {
#pragma clang loop vectorize(disable) unroll_count(4)
    for (int i = 0; i < n; i++)
        out[2 * i] = a[i + 3] * sin(b[i]) - a[i]; // SINE
}

__attribute__((noinline)) void products(int n, double* restrict out, const double* a, const double* b) {
#pragma clang loop vectorize(disable) unroll_count(4)
    for (int i = 0; i < n; i++)
        out[2 * i] = a[i + 3] * b[i] - a[i]; // PRODUCT
}

double out[32], a[32], b[32];

int main(int argc, char** argv) {
    MPI_Init(&argc, &argv);
    sines(8 * argc, out, a, b);
    products(8 * argc, out, a, b);
    MPI_Finalize();
}
