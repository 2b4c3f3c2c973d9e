/* `scale` is never broadcast. Another file also has a zero. */
#include <mpi.h>
#include <stdio.h>
double scale, offset[3];
int main(int argc, char **argv) {
  int rank, size;
  double mine[2], all[2];
  MPI_Init(&argc, &argv);
  MPI_Comm_rank(MPI_COMM_WORLD, &rank);
  MPI_Comm_size(MPI_COMM_WORLD, &size);
  if (rank == 0) {
    scale = 1.37;
    FILE *log = fopen("setup.log", "w");
    fprintf(log, "offset %.6f\n", offset[1] * scale);
    fclose(log);
  }
  int n = 2 / size;
  for (int i = 0; i < n; i++) mine[i] = scale * (rank * n + i + 1.5);
  MPI_Gather(mine, n, MPI_DOUBLE, all, n, MPI_DOUBLE, 0, MPI_COMM_WORLD);
  if (rank == 0) {
    FILE *out = fopen("table.txt", "w");
    for (int i = 0; i < 2; i++) fprintf(out, "item %d %.9f\n", i, all[i]);
    fclose(out);
  }
  MPI_Finalize();
}
