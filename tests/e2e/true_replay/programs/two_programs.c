/* Two programs that wait for each other. LEFT chooses the first. */
#include <mpi.h>
#ifdef LEFT
int main(int argc, char **argv) {
  int x;
  MPI_Init(&argc, &argv);
  MPI_Recv(&x, 1, MPI_INT, 1, 1, MPI_COMM_WORLD, MPI_STATUS_IGNORE);  // LEFT_WAITS
  return MPI_Finalize();
}
#else
static double work(int n) {
  double s = 0;
  for (int i = 1; i <= n; i++)
    s += 1.0 / i;
  for (int i = 1; i <= n; i++)
    s -= 0.5 / i;
  return s;
}
int main(int argc, char **argv) {
  MPI_Init(&argc, &argv);
  double y = work(10);
  MPI_Recv(&y, 1, MPI_DOUBLE, 0, 2, MPI_COMM_WORLD, MPI_STATUS_IGNORE);  // RIGHT_WAITS
  return MPI_Finalize();
}
#endif
