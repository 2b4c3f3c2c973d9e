#include <mpi.h>
#include <stdlib.h>
double *from, *to;
int map[64];
__attribute__((noinline)) void pack(int n, double *restrict to, const double *restrict from, const int *restrict map) {
    for (int i = 0; i < n; i++) to[i] = 2 * from[map[i]];
}
int main(int argc, char **argv) {
    MPI_Init(&argc, &argv);
    from = calloc(64, 8), to = calloc(64, 8);
    for (int i = 0; i < 64; i++) from[i] = 100 + i, map[i] = 7 * i % 64;
    if (argc > 1) map[21] = atoi(argv[1]);
    pack(64 + argc / 9, to, from, map);
    MPI_Barrier(MPI_COMM_WORLD); // END
    MPI_Finalize();
}
