#include <mpi.h>
double a[103], b[103], c[103], out[103];
int odd[103];
__attribute__((noinline)) void scale(int n, double *restrict o, const double *restrict x) {
    for (int i = 0; i < n; i++)
        o[i] = 3 * x[i]; // BODY
}
__attribute__((noinline)) void choose(int n, double *restrict o, const double *restrict a, const double *restrict b, const double *restrict c) {
    for (int i = 0; i < n; i++) {
        if (odd[i])
            o[i] = a[i] * b[i];
        else
            o[i] = a[i] - c[i];
    }
}
int main(int argc, char **argv) {
    MPI_Init(&argc, &argv);
    for (int i = 0; i < 103; i++) a[i] = 100 + i, b[i] = 300 + i, odd[i] = i % 2;
    scale(102 + argc, c, a);
    choose(102 + argc, out, a, b, c);
    MPI_Barrier(MPI_COMM_WORLD); // END
    MPI_Finalize();
}
