/* An overrun damages the heap. The rank aborts later, in a correct call of free behind a correct test. */
#include <mpi.h>
#include <stdlib.h>
int main(int argc, char **argv) {
  int rank;
  MPI_Init(&argc, &argv);
  MPI_Comm_rank(MPI_COMM_WORLD, &rank);
  char *current = malloc(100008), *log = malloc(100008), *last = malloc(100008);
  for (int i = 0; i < 100016; i++) current[i] = 0x12; /* NOLINT(clang-analyzer-security.ArrayBound) */
  MPI_Barrier(MPI_COMM_WORLD);
  if (rank == 0) {
    free(log);
  }
  free(last); /* NOLINT(clang-analyzer-unix.Malloc) */
  return MPI_Finalize();
}
