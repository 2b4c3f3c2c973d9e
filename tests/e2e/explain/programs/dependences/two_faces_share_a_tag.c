/* With two ranks, two messages of one peer and tag land in each other's buffers. */
#include <math.h>
#include <mpi.h>
#include <stdio.h>
#include <stdlib.h>
enum { CELLS = 40, G = 2 };
int me, ranks, n;
__attribute__((noipa)) void ghosts(double *u) {
  if (ranks == 1) {
    for (int g = 0; g < G; g++) u[g] = u[n + g], u[n + G + g] = u[G + g];
    return;
  }
  double out[2][G], in[2][G];
  int west = (me + ranks - 1) % ranks, east = (me + 1) % ranks;
  MPI_Request r[4];
  for (int g = 0; g < G; g++) out[0][g] = u[G + g];
  for (int g = 0; g < G; g++) out[1][g] = u[n + g];
  /* BUG: one tag for both directions; with 2 ranks, west == east */
  MPI_Irecv(in[0], G, MPI_DOUBLE, west, 5, MPI_COMM_WORLD, r);
  MPI_Irecv(in[1], G, MPI_DOUBLE, east, 5, MPI_COMM_WORLD, r + 1);
  MPI_Isend(out[0], G, MPI_DOUBLE, west, 5, MPI_COMM_WORLD, r + 2);
  MPI_Isend(out[1], G, MPI_DOUBLE, east, 5, MPI_COMM_WORLD, r + 3);
  MPI_Waitall(4, r, MPI_STATUSES_IGNORE);
  for (int g = 0; g < G; g++) u[g] = in[0][g];
  for (int g = 0; g < G; g++) u[n + G + g] = in[1][g];
}
int main(int argc, char **argv) {
  MPI_Init(&argc, &argv);
  MPI_Comm_rank(MPI_COMM_WORLD, &me);
  MPI_Comm_size(MPI_COMM_WORLD, &ranks);
  n = CELLS / ranks;
  double *u = calloc(n + 2 * G, 8), *v = calloc(n + 2 * G, 8);
  for (int i = 0; i < n; i++) u[G + i] = sqrt(2.0 + me * n + i);
  for (int step = 0; step < 3; step++) {
    double mine = 0, all;
    ghosts(u);
    for (int i = G; i < n + G; i++) v[i] = 0.7 * u[i] + 0.2 * u[i - 1] + 0.1 * u[i + 2];
    for (int i = G; i < n + G; i++) u[i] = v[i], mine += v[i] * v[i];
    MPI_Allreduce(&mine, &all, 1, MPI_DOUBLE, MPI_SUM, MPI_COMM_WORLD);
    if (me == 0) printf("norm %.8f\n", all);
  }
  MPI_Finalize(); /* NOLINT(clang-analyzer-unix.Malloc) */
}
