/* A pointer is reduced in place of the double that it points to. */
#include <mpi.h>
#include <stdio.h>
__attribute__((noipa)) void add_up(double *x) {
  double all = 0;
  MPI_Allreduce(&x, &all, 1, MPI_DOUBLE, MPI_SUM, MPI_COMM_WORLD); /* BUG: &x */
  *x = all;
}
int main(int argc, char **argv) {
  int me;
  MPI_Init(&argc, &argv);
  MPI_Comm_rank(MPI_COMM_WORLD, &me);
  double mass = 0.25 + me, cost, total;
  add_up(&mass);
  cost = 100 * (mass - 1) * (mass - 1);
  MPI_Reduce(&cost, &total, 1, MPI_DOUBLE, MPI_SUM, 0, MPI_COMM_WORLD);
  if (me == 0) printf("cost = %f\n", total);
  MPI_Finalize();
}
