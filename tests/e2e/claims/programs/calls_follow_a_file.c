/* A file outside the job's folder decides which call the ranks make. */
#include <mpi.h>
#include <unistd.h>
int main(int argc, char **argv) {
  int value = 0;
  MPI_Init(&argc, &argv);
  if (access(argv[1], F_OK) == 0) MPI_Bcast(&value, 1, MPI_INT, 0, MPI_COMM_WORLD);
  MPI_Barrier(MPI_COMM_WORLD);
  return MPI_Finalize();
}
