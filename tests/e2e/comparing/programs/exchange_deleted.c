// A predictor and a corrector, which share one function for their exchange.
#include <mpi.h>
#include <stdio.h>
static int rank;
static double u[4];
static void exchange(void) {
  MPI_Sendrecv(&u[2], 1, MPI_DOUBLE, 1 - rank, 0, &u[0], 1, MPI_DOUBLE, 1 - rank, 0, MPI_COMM_WORLD, MPI_STATUS_IGNORE);
}
static void predict(void) {
  exchange();
  u[1] += 0.1 * u[0], u[2] += 0.1 * u[1];
}
static void correct(void) {
  exchange(); // second exchange
  u[1] -= 0.05 * u[0];
}
int main(int argc, char **argv) {
  double total;
  MPI_Init(&argc, &argv);
  MPI_Comm_rank(MPI_COMM_WORLD, &rank);
  u[1] = u[2] = 1 + rank;
  for (int step = 0; step < 3; step++) {
    predict();
    correct();
  }
  MPI_Allreduce(&u[1], &total, 1, MPI_DOUBLE, MPI_SUM, MPI_COMM_WORLD);
  if (rank == 0) printf("total %g\n", total);
  MPI_Finalize();
}
