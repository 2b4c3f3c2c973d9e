#include <math.h>
#include <mpi.h>
#include <stdio.h>
double density[103], weight[103], entropy[103];
__attribute__((noinline)) void update(int n, double *restrict s, const double *restrict rho, const double *restrict w) {
    for (int i = 0; i < n; i++) s[i] = w[i] * log(rho[i]);
}
int main(int argc, char **argv) {
    MPI_Init(&argc, &argv);
    for (int i = 0; i < 103; i++) density[i] = 10.5 + i, weight[i] = 200.5 + i;
    MPI_Barrier(MPI_COMM_WORLD);
    density[37] -= 100;
    update(102 + argc, entropy, density, weight);
    printf("entropy = %f\n", entropy[37]);
    MPI_Finalize(); // END
}
