/* Rank 1 waits for rank 0 without having taken the message that tells it to stop. */
#include <mpi.h>

int main(int argc, char **argv) {
  int rank, word = 0;
  MPI_Init(&argc, &argv);
  MPI_Comm_rank(MPI_COMM_WORLD, &rank);
  MPI_Send(&word, 1, MPI_INT, (int[]){1, MPI_PROC_NULL}[rank], 9, MPI_COMM_WORLD); /* STOP */
  MPI_Ssend(&word, 1, MPI_INT, (int[]){MPI_PROC_NULL, 0}[rank], 1, MPI_COMM_WORLD);
  MPI_Finalize();
}
