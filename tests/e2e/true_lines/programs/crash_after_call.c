// A null pointer is used directly after an MPI call, which has left its values in the registers.
#include <mpi.h>
#include <stdlib.h>
struct { int *group; double in[64], out[64]; } state;
__attribute__((noinline)) void release(int *group) { group[8] = 0; }
int main(int argc, char **argv) {
  int rank;
  MPI_Init(&argc, &argv);
  MPI_Comm_rank(MPI_COMM_WORLD, &rank);
  state.group = rank ? NULL : malloc(64);
  MPI_Sendrecv(state.in, 64, MPI_DOUBLE, 0, 0, state.out, 64, MPI_DOUBLE, 0, 0, MPI_COMM_SELF, MPI_STATUS_IGNORE);
  release(state.group);
  return MPI_Finalize();
}
