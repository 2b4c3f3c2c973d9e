/* A running maximum in memory. */
#include <mpi.h>
#include <stdio.h>
#define LARGER(a, b) ((a) > (b) ? (a) : (b))
double table[90], top[3], unrelated;
__attribute__((noipa)) void column_maxima(double *best, const double *t, int rows, int columns) {
  for (int r = 0; r < rows; r++)
    for (int c = 0; c < columns; c++)
      best[c] = LARGER(best[c], t[r * columns + c]); /* LARGER */
}
int main(int argc, char **argv) {
  MPI_Init(&argc, &argv);
  unrelated = argc * 0.125; /* UNRELATED */
  for (int i = 0; i < 90; i++) table[i] = i == 7 ? 1e9 : i * 0.5 + argc;
  column_maxima(top, table, 30, 3);
  printf("largest %g\n", top[1]);
  MPI_Finalize();
}
