// The assignments of the parallel loop have no code in main.
#include <mpi.h>
double u[64];
int main(int argc, char **argv) {
  MPI_Init(&argc, &argv);
  for (int step = 0; step < 2; step++) {
    double sum = 0, all;
    int n = 60 + argc;
#pragma omp parallel for reduction(+ : sum)
    for (int i = 0; i < n; i++) {
      u[i] += i * 0.5 + step;
      sum += u[i];
    }
    MPI_Allreduce(&sum, &all, 1, MPI_DOUBLE, MPI_SUM, MPI_COMM_WORLD);
  }
  MPI_Finalize();
}
