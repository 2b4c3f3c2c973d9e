// A sum in which only rank 0 has a special part.
#include <mpi.h>
#include <stdio.h>
static double share(int rank, double width) {
  double part = width * (rank + 1);
  if (rank == 0) part = part + width / 4;
  return part;
}
int main(int argc, char **argv) {
  int rank;
  MPI_Init(&argc, &argv);
  MPI_Comm_rank(MPI_COMM_WORLD, &rank);
  double mine = share(rank, 1.5 * argc), total;
  MPI_Allreduce(&mine, &total, 1, MPI_DOUBLE, MPI_SUM, MPI_COMM_WORLD);
  if (rank == 0) printf("total %g\n", total);
  MPI_Finalize();
}
