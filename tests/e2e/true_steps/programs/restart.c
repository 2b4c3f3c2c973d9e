/* With an argument, it restarts after step 3. Its set-up makes the same exchange as its time steps. */
#include <mpi.h>
#include <stdio.h>
double u[8], ghost[8], top;
int rank, step;
void exchange(void) {
  MPI_Sendrecv(u, 8, MPI_DOUBLE, 1 - rank, 0, ghost, 8, MPI_DOUBLE, 1 - rank, 0, MPI_COMM_WORLD, MPI_STATUS_IGNORE);
}
double largest(void) {
  double most;
  MPI_Allreduce(&u[7], &most, 1, MPI_DOUBLE, MPI_MAX, MPI_COMM_WORLD);
  return most;
}
int main(int argc, char **argv) {
  char name[16];
  MPI_Init(&argc, &argv);
  MPI_Comm_rank(MPI_COMM_WORLD, &rank);
  sprintf(name, "state%d", rank);
  if (argc > 1) {
    FILE *file = fopen(name, "r");
    fread(&step, sizeof step, 1, file), fread(u, sizeof u, 1, file), fclose(file);
  } else {
    top = 6; /* the planted fault: a restart leaves it 0 */
    for (int i = 0; i < 8; i++) u[i] = 1.37 * i + 0.11 * rank;
  }
  exchange();
  if (argc == 1) largest();
  MPI_Barrier(MPI_COMM_WORLD);
  while (step < 10) {
    for (int i = 0; i < 8; i++) u[i] = 0.9 * u[i] + 0.05 * ghost[i] + 0.01 * top;
    step++;
    exchange();
    double most = largest();
    if (rank == 0) printf("step %d largest %.6f\n", step, most);
    if (step == 3) {
      FILE *file = fopen(name, "w");
      fwrite(&step, sizeof step, 1, file), fwrite(u, sizeof u, 1, file), fclose(file);
    }
  }
  MPI_Finalize();
}
