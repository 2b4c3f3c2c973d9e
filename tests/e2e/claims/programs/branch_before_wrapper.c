/* Only rank 0 keeps the clock that decides about a dump. The other ranks go on to their next exchange. */
#include <mpi.h>
int rank;
double age;
static void open_dump(void) {
  MPI_Comm copy;
  MPI_Comm_dup(MPI_COMM_WORLD, &copy);
  MPI_Comm_free(&copy);
}
static void (*volatile opener)(void) = open_dump;
static void test_dump(int *wanted) {
  *wanted = 0;
  for (int block = 0; block < 1; block++) {
    if (age < 5) continue;
    *wanted = 1;
  }
}
static void dump(void) {
  int wanted;
  test_dump(&wanted);
  if (!wanted) return;
  opener();
}
int main(int argc, char **argv) {
  double edge = 0, ghost;
  MPI_Init(&argc, &argv);
  MPI_Comm_rank(MPI_COMM_WORLD, &rank);
  for (int step = 0; step < 9; step++) {
    MPI_Sendrecv(&edge, 1, MPI_DOUBLE, 1 - rank, 0, &ghost, 1, MPI_DOUBLE, 1 - rank, 0, MPI_COMM_WORLD, MPI_STATUS_IGNORE);
    if (rank == 0) age = step;
    dump();
  }
  return MPI_Finalize();
}
