// Rank 1 spins, because a list walk only advances at the members of a group.
#include <mpi.h>
#include <stdio.h>
int member[8], next[8];
double angle[8];
__attribute__((noinline)) void sweep(int i) {
  while (i >= 0) {
    if (member[i]) {
      angle[i] += 0.5;
      i = next[i];
    }
  }
}
int main(int argc, char **argv) {
  int rank;
  MPI_Init(&argc, &argv);
  MPI_Comm_rank(MPI_COMM_WORLD, &rank);
  for (int i = 0; i < 8; i++) {
    member[i] = rank * 8 + i < 14;
    next[i] = i < 7 ? i + 1 : -1;
  }
  MPI_Barrier(MPI_COMM_WORLD);
  sweep(0);
  MPI_Barrier(MPI_COMM_WORLD);
  printf("%g\n", angle[0]);
  return MPI_Finalize();
}
