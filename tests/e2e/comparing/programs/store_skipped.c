// Ghost cells in the middle of a large block, which is unset before.
#include <mpi.h>
#include <stdio.h>
#include <stdlib.h>
enum { N = 8 };
__attribute__((noinline)) static void fill_ghosts(double *ghost, const double *message) {
  for (int i = 0; i < N; i++) // fill the ghosts
    ghost[i] = message[i];
}
__attribute__((noinline)) static void smooth(double *u, const double *ghost) {
  for (int i = 0; i < N; i++)
    u[i] = 0.5 * (u[i] + ghost[i]);
}
int main(int argc, char **argv) {
  int rank;
  MPI_Init(&argc, &argv);
  MPI_Comm_rank(MPI_COMM_WORLD, &rank);
  double *u = malloc(N * sizeof *u), *ghost = (double *)malloc(8192 * sizeof *ghost) + 4096, message[N], sum = 0, total; /* NOLINT(bugprone-misplaced-pointer-arithmetic-in-alloc) */
  for (int i = 0; i < N; i++)
    u[i] = 1 + rank + 0.25 * i;
  MPI_Sendrecv(u, N, MPI_DOUBLE, 1 - rank, 0, message, N, MPI_DOUBLE, 1 - rank, 0, MPI_COMM_WORLD, MPI_STATUS_IGNORE);
  fill_ghosts(ghost, message);
  smooth(u, ghost);
  for (int i = 0; i < N; i++)
    sum += u[i];
  MPI_Allreduce(&sum, &total, 1, MPI_DOUBLE, MPI_SUM, MPI_COMM_WORLD);
  if (rank == 0) printf("total %g\n", total);
  MPI_Finalize();
}
