#include <mkl.h>
#include <mpi.h>
#include <stdlib.h>
enum { N = 37 };
double *x, *y, *m, *product, *aligned;
int main(int argc, char **argv) {
    MPI_Init(&argc, &argv);
    int shorter = argc > 1;
    x = calloc(N, 8), m = calloc(N * N, 8);
    y = calloc(N - shorter, 8), product = calloc(N * N - shorter, 8), aligned = mkl_malloc(8 * (N - shorter), 64);
    for (int i = 0; i < N; i++) aligned[i] = m[i] = x[i] = 100 + i;
    cblas_daxpy(N, 2.0, x, 1, y, 1);
    cblas_dgemm(CblasRowMajor, CblasNoTrans, CblasNoTrans, N, N, N, 1.0, m, N, m, N, 0.0, product, N);
    MPI_Barrier(MPI_COMM_WORLD); // END
    MPI_Finalize();
}
