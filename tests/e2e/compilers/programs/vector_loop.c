// The vector version of the loop has an offset in place of the counter.
#include <mpi.h>
double from[103], to[103];
__attribute__((noinline)) void scale(int n, double* restrict o, const double* restrict x) {
    for (int i = 0; i < n; i++)
        o[i] = 3 * x[i]; // BODY
}
int main(int argc, char** argv) {
    MPI_Init(&argc, &argv);
    scale(102 + argc, to, from);
    MPI_Finalize();
}
