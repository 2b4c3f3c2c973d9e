// The preprocessor removes an assignment.
#include <mpi.h>
#include <stdio.h>

int main(int argc, char **argv) {
  int mine = argc, all;
  MPI_Init(&argc, &argv);
#ifndef SERIAL
  MPI_Allreduce(&mine, &all, 1, MPI_INT, MPI_SUM, MPI_COMM_WORLD);
#else
  all = mine;
#endif
  printf("%d\n", all);
  MPI_Finalize();
}
