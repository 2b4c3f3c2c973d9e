/* The optimiser copies the head of the loop for the pass that calls retune(). */
#include <mpi.h>

double gain = 1;

__attribute__((noinline)) void retune(void) {
  gain = 2;
}
int main(int argc, char **argv) {
  MPI_Init(&argc, &argv);
  for (int step = 1; step <= 8; step++) {
    if (step == 3)
      retune();
    double mine = gain * step, sum;
    MPI_Allreduce(&mine, &sum, 1, MPI_DOUBLE, MPI_SUM, MPI_COMM_WORLD);
  }
  MPI_Finalize();
}
