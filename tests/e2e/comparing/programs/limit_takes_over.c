// A time step that a stability limit can replace.
#include <mpi.h>
#include <stdio.h>
__attribute__((noinline)) static double stable_step(double width, double speed) {
  return 0.5 * width / speed;
}
int main(int argc, char **argv) {
  int rank;
  MPI_Init(&argc, &argv);
  MPI_Comm_rank(MPI_COMM_WORLD, &rank);
  double stable = stable_step(1.0 * argc, 2.0 + rank), step, all;
  step = 0.01 * argc;
  if (stable < step)
    step = stable;
  MPI_Allreduce(&step, &all, 1, MPI_DOUBLE, MPI_MIN, MPI_COMM_WORLD);
  if (rank == 0) printf("step %g\n", all);
  MPI_Finalize();
}
