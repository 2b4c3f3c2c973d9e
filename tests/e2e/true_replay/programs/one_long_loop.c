/* The barrier has one visit, which takes long to find. */
#include <mpi.h>

int main(int argc, char **argv) {
  double sum = 0;
  MPI_Init(&argc, &argv);
  for (int i = 0; i < 200000000; i++)
    sum += 1e-9;
  MPI_Barrier(MPI_COMM_WORLD);
  MPI_Finalize();
}
