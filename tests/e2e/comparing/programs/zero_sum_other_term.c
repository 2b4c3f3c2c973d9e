// A sum with one term that is not zero.
#include <mpi.h>
#include <stdio.h>
enum { N = 4 };
double energy[N];
static void heat(double amount) {
  for (int i = 0; i < 1; i++) {
    energy[i] = amount;
  }
}
int main(int argc, char **argv) {
  double sum = 0, total;
  MPI_Init(&argc, &argv);
  for (int i = 0; i < N; i++) energy[i] = 0;
  heat(2.5 * argc);
  for (int i = 0; i < N; i++) {
    double part = 2 * energy[i];
    sum += part;
  }
  MPI_Allreduce(&sum, &total, 1, MPI_DOUBLE, MPI_SUM, MPI_COMM_WORLD);
  printf("total %g\n", total);
  MPI_Finalize();
}
