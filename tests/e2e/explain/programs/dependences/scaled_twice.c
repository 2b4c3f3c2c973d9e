/* A restart converts a length again that it has saved in the new units. */
#include <mpi.h>
#include <stdio.h>

struct { double length, height; int step; } state;

int main(int argc, char **argv) {
  int rank;
  MPI_Init(&argc, &argv);
  MPI_Comm_rank(MPI_COMM_WORLD, &rank);
  state.length = 3;
  state.height = 1;
  if (argc > 1) fread(&state, sizeof state, 1, fopen("state", "r"));
  state.length = state.length * 0.5; /* UNITS */
  while (state.step < 8) {
    double part = state.height * 0.25 + state.length;
    MPI_Allreduce(&part, &state.height, 1, MPI_DOUBLE, MPI_SUM, MPI_COMM_WORLD);
    if (++state.step == 4 && rank == 0) fwrite(&state, sizeof state, 1, fopen("state", "w"));
  }
  if (rank == 0) printf("height %.9f\n", state.height);
  MPI_Finalize();
}
