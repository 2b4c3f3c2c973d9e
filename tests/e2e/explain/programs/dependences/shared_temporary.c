/* The threads share a temporary. The barrier makes them all use the same value. */
#include <mpi.h>
#include <omp.h>
#include <stdio.h>

double weight, cell[4];

int main(int argc, char **argv) {
  int provided;
  MPI_Init_thread(&argc, &argv, MPI_THREAD_FUNNELED, &provided);
#pragma omp parallel
  for (int i = omp_get_thread_num(); i < 4; i += omp_get_num_threads()) {
    weight = 1.0 / (i + 3);
#pragma omp barrier
    cell[i] = 2.5 * weight;
  }
  double part = cell[0] + cell[1] + cell[2] + cell[3], mass;
  MPI_Allreduce(&part, &mass, 1, MPI_DOUBLE, MPI_SUM, MPI_COMM_WORLD);
  printf("mass %.9f\n", mass);
  MPI_Finalize();
}
