/* A restart reads the wrong rate that the first run has saved. */
#include <math.h>
#include <mpi.h>
#include <stdio.h>
int main(int argc, char **argv) {
  int rank, first = 0;
  double u[4] = {1.1, 2.3, 3.7, 4.9}, rate = 0.25, all[8];
  MPI_Init(&argc, &argv);
  MPI_Comm_rank(MPI_COMM_WORLD, &rank);
  FILE *f = fopen("run.in", "r");
  fscanf(f, "first=%d", &first);
  fclose(f);
  if (first) {
    f = fopen("state.bin", "rb");
    fread(u, 8, 4, f);
    fread(&rate, 8, 1, f);
    fclose(f);
  }
  for (int step = first; step < 20; step++) {
    if (!first && step == 10 && rank == 0) {
      double saved = -3 * rate; /* the fault */
      f = fopen("state.bin", "wb");
      fwrite(u, 8, 4, f);
      fwrite(&saved, 8, 1, f);
      fclose(f);
    }
    MPI_Allgather(u, 4, MPI_DOUBLE, all, 4, MPI_DOUBLE, MPI_COMM_WORLD);
    for (int i = 0; i < 4; i++) u[i] += rate * sqrt(all[i]);
  }
  MPI_Finalize();
  return isnan(u[0]) ? 1 : 0;
}
