/* It aborts after its loop, because of a sum that has grown in every step. */
#include <mpi.h>
#include <stdlib.h>
#include <unistd.h>

int main(int argc, char **argv) {
  int rank, extra = 0, sum;
  MPI_Init(&argc, &argv);
  MPI_Comm_rank(MPI_COMM_WORLD, &rank);
  for (int step = 0; step < 100; step++) {
    if (rank == 1)
      extra++;
    MPI_Allreduce(&extra, &sum, 1, MPI_INT, MPI_SUM, MPI_COMM_WORLD);
    usleep(15000);
  }
  if (rank == 0 && sum > 99)
    abort();
  MPI_Finalize();
}
