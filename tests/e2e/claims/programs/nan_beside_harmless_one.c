/* A harmless statement makes the run's only NaN. The printed one is a constant. */
#include <math.h>
#include <mpi.h>
#include <stdio.h>
int main(int argc, char **argv) {
  volatile double zero = 0, unused, missing = NAN;
  double sum = 1, all;
  MPI_Init(&argc, &argv);
  unused = zero / zero;
  MPI_Barrier(MPI_COMM_WORLD);
  sum += missing;
  for (int step = 0; step < 3; step++) {
    MPI_Allreduce(&sum, &all, 1, MPI_DOUBLE, MPI_SUM, MPI_COMM_WORLD);
    sum = all / 2;
  }
  printf("sum %g\n", sum);
  return MPI_Finalize();
}
