/* Two lines without loops or calls, but with many instructions. With the argument 0, the second one crashes. */
#include <mpi.h>
#include <stdlib.h>

double u[8] = {1, 2, 3, 4, 5, 6, 7, 8}, v[8];

int main(int argc, char **argv) {
    MPI_Init(&argc, &argv);
    double *w = atoi(argv[1]) ? v : NULL;
    for (int i = 1; i < 4; i++) {
        v[i] = i % 2 ? u[i - 1] + 2 * u[i] + u[i + 1] : u[i - 1] * u[i] * u[i + 1]; /* FIRST */
        w[i + 4] = v[i - 1] + v[i] * u[i + 1] - u[i - 1] * u[i + 2]; /* NOLINT(clang-analyzer-core.NullDereference) */
    }
    return MPI_Finalize(); /* LAST */
}
